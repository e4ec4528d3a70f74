//! The element builder that `view!` expands to.

use std::any::Any;
use std::marker::PhantomData;

use leptos::ev::{Custom, EventDescriptor, on};
use leptos::html::ElementType;
use leptos::prelude::{Dom, Mountable, Render, RenderEffect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, Event};

use super::{DynFn, IntoView, Memo, RwSignal, Signal, View, ViewState};

/// A description of an element. It is boxed because every builder call moves it.
pub struct Tag(Box<TagData>);

#[derive(Default)]
struct TagData {
    name: &'static str,
    svg: bool,
    slots: Vec<Slot>,
    /// One value per slot.
    values: Vec<AttributeValue>,
    hooks: Vec<Hook>,
    children: Vec<View>,
}

/// Runs on the element and returns a guard that is held until the next render.
type Hook = Box<dyn FnOnce(&Element) -> Guard>;
type Guard = Box<dyn Any>;

/// The part of an element that a value is written to.
#[derive(Clone, Copy, PartialEq)]
enum Slot {
    Attribute(&'static str),
    Class(&'static str),
    Style(&'static str),
    Property(&'static str),
}

/// The state of a rendered element.
pub struct TagState {
    pub(super) element: Element,
    name: &'static str,
    slots: Vec<Slot>,
    /// The current value of each slot, or `None` if an effect manages it.
    values: Vec<Option<StaticValue>>,
    guards: Vec<Guard>,
    children: Vec<ViewState>,
}

impl Tag {
    pub fn new(name: &'static str, svg: bool) -> Tag {
        Tag(Box::new(TagData { name, svg, ..TagData::default() }))
    }

    pub fn attribute(self, name: &'static str, value: impl IntoAttributeValue) -> Tag {
        self.with(Slot::Attribute(name), value.into_value())
    }

    pub fn class(self, name: &'static str, on: impl IntoAttributeValue) -> Tag {
        self.with(Slot::Class(name), on.into_value())
    }

    pub fn style(self, name: &'static str, value: impl IntoAttributeValue) -> Tag {
        self.with(Slot::Style(name), value.into_value())
    }

    pub fn prop(self, name: &'static str, value: impl IntoAttributeValue) -> Tag {
        self.with(Slot::Property(name), value.into_value())
    }

    fn with(mut self, slot: Slot, value: AttributeValue) -> Tag {
        self.0.slots.push(slot);
        self.0.values.push(value);
        self
    }

    pub fn on<E: EventDescriptor<EventType: JsCast>>(
        self,
        event: E,
        capture: bool,
        handler: impl Fn(E::EventType) + 'static,
    ) -> Tag {
        self.listen(&event.name(), capture, Box::new(move |event: Event| handler(event.unchecked_into())))
    }

    fn listen(mut self, name: &str, capture: bool, handler: Box<dyn DynFn<Event>>) -> Tag {
        let listener = on(Custom::<Event>::new(name.to_owned()), move |event| handler.call(event));
        self.0.hooks.push(Box::new(move |element| {
            Box::new(if capture { listener.attach_capture(element) } else { listener.attach(element) })
        }));
        self
    }

    pub fn node_ref<E>(mut self, NodeRef(signal, _): NodeRef<E>) -> Tag
    where
        E: 'static,
    {
        self.0.hooks.push(Box::new(move |element| {
            signal.set(Some(element.clone()));
            Box::new(())
        }));
        self
    }

    pub fn child(self, child: impl IntoView) -> Tag {
        self.push(child.into_view())
    }

    fn push(mut self, child: View) -> Tag {
        self.0.children.push(child);
        self
    }

    pub(super) fn build(mut self) -> TagState {
        let TagData { name, svg, .. } = *self.0;
        let slots = std::mem::take(&mut self.0.slots);
        let mut state = TagState {
            element: Dom::create_element(name, svg.then_some("http://www.w3.org/2000/svg")),
            name,
            values: vec![Some(StaticValue::Bool(false)); slots.len()],
            slots,
            guards: vec![],
            children: vec![],
        };
        self.rebuild(&mut state);
        state
    }

    /// Returns `true` if the rendered element has the same structure and can be updated in place.
    pub(super) fn can_reuse(&self, state: &TagState) -> bool {
        self.0.name == state.name
            && self.0.slots == state.slots
            && self.0.children.len() == state.children.len()
    }

    pub(super) fn rebuild(self, state: &mut TagState) {
        let (TagData { values, hooks, children, .. }, element) = (*self.0, &state.element);
        state.guards.clear();
        // Setting `class` or `style` erases the individual classes and properties, whose slots come later.
        let mut erased = false;
        for ((&slot, old), new) in state.slots.iter().zip(&mut state.values).zip(values) {
            let current = old.take().filter(|_| !erased);
            match new.0 {
                ValueSource::Static(new) => *old = Some(slot.write(element, current.as_ref(), new)),
                ValueSource::Reactive(read) => {
                    let element = element.clone();
                    let write = move |old: Option<StaticValue>| {
                        slot.write(&element, old.as_ref(), read.call(()).evaluate())
                    };
                    state.guards.push(Box::new(RenderEffect::new_with_value(write, current.clone())));
                }
            }
            erased |=
                matches!(slot, Slot::Attribute("class" | "style")) && (old.is_none() || *old != current);
        }
        for hook in hooks {
            state.guards.push(hook(element));
        }
        for (index, child) in children.into_iter().enumerate() {
            match state.children.get_mut(index) {
                Some(built) => child.rebuild(built),
                None => state.children.push_mut(child.build()).mount(element, None),
            }
        }
    }
}

impl Slot {
    /// Writes `new` to the element and returns it.
    fn write(self, element: &Element, old: Option<&StaticValue>, new: StaticValue) -> StaticValue {
        match (self, &new) {
            // Always write properties, because the user may have changed them.
            (Slot::Property(name), StaticValue::Text(text)) => {
                Dom::set_property_or_value(element, name, &text.into())
            }
            (Slot::Property(name), StaticValue::Bool(on)) => {
                Dom::set_property(element, name, &JsValue::from(*on))
            }
            _ if old == Some(&new) => {}
            (Slot::Attribute(name), StaticValue::Text(text)) => Dom::set_attribute(element, name, text),
            (Slot::Attribute(name), StaticValue::Bool(true)) => Dom::set_attribute(element, name, ""),
            (Slot::Attribute(name), StaticValue::Bool(false)) => Dom::remove_attribute(element, name),
            (Slot::Class(name), StaticValue::Bool(false)) => {
                Dom::remove_class(&Dom::class_list(element), name)
            }
            (Slot::Class(name), _) => Dom::add_class(&Dom::class_list(element), name),
            (Slot::Style(name), StaticValue::Text(text)) => {
                Dom::set_css_property(&Dom::style(element), name, text)
            }
            (Slot::Style(name), StaticValue::Bool(_)) => Dom::remove_css_property(&Dom::style(element), name),
        }
        new
    }
}

/// A string, a boolean, or a closure that returns either.
pub struct AttributeValue(ValueSource);

enum ValueSource {
    Static(StaticValue),
    Reactive(Box<dyn DynFn<(), AttributeValue>>),
}

#[derive(Clone, PartialEq)]
enum StaticValue {
    Bool(bool),
    Text(String),
}

impl AttributeValue {
    fn evaluate(self) -> StaticValue {
        match self.0 {
            ValueSource::Static(value) => value,
            ValueSource::Reactive(read) => read.call(()).evaluate(),
        }
    }
}

/// A value that can be assigned to an attribute in `view!`. `false` and `None` remove the attribute.
pub trait IntoAttributeValue {
    fn into_value(self) -> AttributeValue;
}

impl IntoAttributeValue for bool {
    fn into_value(self) -> AttributeValue {
        AttributeValue(ValueSource::Static(StaticValue::Bool(self)))
    }
}

impl IntoAttributeValue for String {
    fn into_value(self) -> AttributeValue {
        AttributeValue(ValueSource::Static(StaticValue::Text(self)))
    }
}

impl<V: IntoAttributeValue> IntoAttributeValue for Option<V> {
    fn into_value(self) -> AttributeValue {
        self.map_or_else(|| false.into_value(), V::into_value)
    }
}

impl<V: IntoAttributeValue, F: Fn() -> V + 'static> IntoAttributeValue for F {
    fn into_value(self) -> AttributeValue {
        AttributeValue(ValueSource::Reactive(Box::new(move |()| self().into_value())))
    }
}

macro_rules! impl_attribute_via_to_string {
    ($($type:ty),+) => {$(
        impl IntoAttributeValue for $type {
            fn into_value(self) -> AttributeValue {
                self.to_string().into_value()
            }
        }
    )+};
}
impl_attribute_via_to_string!(&str, faultline_scene::Px, f64, i32, u8, u16, u32, u64, usize);

macro_rules! impl_for_signals {
    ($($handle:ident),+) => {$(
        impl<V: IntoAttributeValue + Clone + 'static> IntoAttributeValue for $handle<V> {
            fn into_value(self) -> AttributeValue {
                (move || self.get()).into_value()
            }
        }

        impl<V: IntoView + Clone + 'static> IntoView for $handle<V> {
            fn into_view(self) -> View {
                (move || self.get()).into_view()
            }
        }
    )+};
}
impl_for_signals!(Signal, RwSignal, Memo);

/// A reference to an element, set when the element with this `node_ref` is rendered.
#[derive(Clone, Copy)]
pub struct NodeRef<E>(RwSignal<Option<Element>>, PhantomData<E>);

impl<E: ElementType<Output: JsCast>> NodeRef<E> {
    pub fn new() -> NodeRef<E> {
        NodeRef(RwSignal::new(None), PhantomData)
    }

    pub fn get(&self) -> Option<E::Output> {
        self.0.get().map(JsCast::unchecked_into)
    }

    pub fn get_untracked(&self) -> Option<E::Output> {
        self.0.try_get_untracked()?.map(JsCast::unchecked_into)
    }
}
