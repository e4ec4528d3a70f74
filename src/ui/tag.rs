//! An element as `view!` describes it: a name, what is set on it, and children.

use std::any::Any;
use std::marker::PhantomData;

use leptos::ev::{Custom, EventDescriptor, on};
use leptos::html::ElementType;
use leptos::prelude::{Dom, Mountable, Render, RenderEffect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, Event};

use super::{Call, IntoView, Memo, RwSignal, Signal, View, ViewState};

/// An element that is yet to be built. Boxed, for every call in a chain hands it on.
pub struct Tag(Box<Parts>);

#[derive(Default)]
struct Parts {
    name: &'static str,
    svg: bool,
    places: Vec<Place>,
    /// One for each place.
    values: Vec<AttributeValue>,
    hooks: Vec<Hook>,
    children: Vec<View>,
}

/// Is given the element; what it gives back is kept until that is drawn anew.
type Hook = Box<dyn FnOnce(&Element) -> Kept>;
type Kept = Box<dyn Any>;

/// Where on an element a value goes.
#[derive(Clone, Copy, PartialEq)]
enum Place {
    Attribute(&'static str),
    Class(&'static str),
    Style(&'static str),
    Property(&'static str),
}

/// An element that has been built.
pub struct TagState {
    pub(super) element: Element,
    name: &'static str,
    places: Vec<Place>,
    /// What stands at each place, unless an effect sees to it.
    values: Vec<Option<Plain>>,
    kept: Vec<Kept>,
    children: Vec<ViewState>,
}

impl Tag {
    pub fn new(name: &'static str, svg: bool) -> Tag {
        Tag(Box::new(Parts { name, svg, ..Parts::default() }))
    }

    pub fn attribute(self, name: &'static str, value: impl IntoAttributeValue) -> Tag {
        self.with(Place::Attribute(name), value.into_value())
    }

    pub fn class(self, name: &'static str, on: impl IntoAttributeValue) -> Tag {
        self.with(Place::Class(name), on.into_value())
    }

    pub fn style(self, name: &'static str, value: impl IntoAttributeValue) -> Tag {
        self.with(Place::Style(name), value.into_value())
    }

    pub fn prop(self, name: &'static str, value: impl IntoAttributeValue) -> Tag {
        self.with(Place::Property(name), value.into_value())
    }

    fn with(mut self, place: Place, value: AttributeValue) -> Tag {
        self.0.places.push(place);
        self.0.values.push(value);
        self
    }

    pub fn on<E: EventDescriptor<EventType: JsCast>>(
        self,
        event: E,
        captures: bool,
        handle: impl Fn(E::EventType) + 'static,
    ) -> Tag {
        self.listen(&event.name(), captures, Box::new(move |event: Event| handle(event.unchecked_into())))
    }

    fn listen(mut self, name: &str, captures: bool, handle: Box<dyn Call<Event>>) -> Tag {
        let listener = on(Custom::<Event>::new(name.to_owned()), move |event| handle.call(event));
        self.0.hooks.push(Box::new(move |element| {
            Box::new(if captures { listener.attach_capture(element) } else { listener.attach(element) })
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
        let Parts { name, svg, .. } = *self.0;
        let places = std::mem::take(&mut self.0.places);
        let mut state = TagState {
            element: Dom::create_element(name, svg.then_some("http://www.w3.org/2000/svg")),
            name,
            values: vec![Some(Plain::Flag(false)); places.len()],
            places,
            kept: vec![],
            children: vec![],
        };
        self.rebuild(&mut state);
        state
    }

    /// Whether it differs from that element in values only.
    pub(super) fn fits(&self, state: &TagState) -> bool {
        self.0.name == state.name
            && self.0.places == state.places
            && self.0.children.len() == state.children.len()
    }

    pub(super) fn rebuild(self, state: &mut TagState) {
        let (Parts { values, hooks, children, .. }, element) = (*self.0, &state.element);
        state.kept.clear();
        // A new `class` or `style` wipes out its parts, which follow it.
        let mut wiped = false;
        for ((&place, old), new) in state.places.iter().zip(&mut state.values).zip(values) {
            let known = old.take().filter(|_| !wiped);
            match new.0 {
                Given::Once(new) => *old = Some(place.write(element, known.as_ref(), new)),
                Given::Live(read) => {
                    let element = element.clone();
                    let write =
                        move |old: Option<Plain>| place.write(&element, old.as_ref(), read.call(()).now());
                    state.kept.push(Box::new(RenderEffect::new_with_value(write, known.clone())));
                }
            }
            wiped |= matches!(place, Place::Attribute("class" | "style")) && (old.is_none() || *old != known);
        }
        for hook in hooks {
            state.kept.push(hook(element));
        }
        for (number, child) in children.into_iter().enumerate() {
            match state.children.get_mut(number) {
                Some(built) => child.rebuild(built),
                None => state.children.push_mut(child.build()).mount(element, None),
            }
        }
    }
}

impl Place {
    /// Gives `new` back.
    fn write(self, element: &Element, old: Option<&Plain>, new: Plain) -> Plain {
        match (self, &new) {
            // The user changes properties, too.
            (Place::Property(name), Plain::Text(text)) => {
                Dom::set_property_or_value(element, name, &text.into())
            }
            (Place::Property(name), Plain::Flag(on)) => Dom::set_property(element, name, &JsValue::from(*on)),
            _ if old == Some(&new) => {}
            (Place::Attribute(name), Plain::Text(text)) => Dom::set_attribute(element, name, text),
            (Place::Attribute(name), Plain::Flag(true)) => Dom::set_attribute(element, name, ""),
            (Place::Attribute(name), Plain::Flag(false)) => Dom::remove_attribute(element, name),
            (Place::Class(name), Plain::Flag(false)) => Dom::remove_class(&Dom::class_list(element), name),
            (Place::Class(name), _) => Dom::add_class(&Dom::class_list(element), name),
            (Place::Style(name), Plain::Text(text)) => {
                Dom::set_css_property(&Dom::style(element), name, text)
            }
            (Place::Style(name), Plain::Flag(_)) => Dom::remove_css_property(&Dom::style(element), name),
        }
        new
    }
}

/// A text, that something is there or not, or a closure that gives either.
pub struct AttributeValue(Given);

enum Given {
    Once(Plain),
    Live(Box<dyn Call<(), AttributeValue>>),
}

#[derive(Clone, PartialEq)]
enum Plain {
    Flag(bool),
    Text(String),
}

impl AttributeValue {
    fn now(self) -> Plain {
        match self.0 {
            Given::Once(value) => value,
            Given::Live(read) => read.call(()).now(),
        }
    }
}

/// What can stand behind `=` in an element. `false` and `None` take the attribute away.
pub trait IntoAttributeValue {
    fn into_value(self) -> AttributeValue;
}

impl IntoAttributeValue for bool {
    fn into_value(self) -> AttributeValue {
        AttributeValue(Given::Once(Plain::Flag(self)))
    }
}

impl IntoAttributeValue for String {
    fn into_value(self) -> AttributeValue {
        AttributeValue(Given::Once(Plain::Text(self)))
    }
}

impl<V: IntoAttributeValue> IntoAttributeValue for Option<V> {
    fn into_value(self) -> AttributeValue {
        self.map_or_else(|| false.into_value(), V::into_value)
    }
}

impl<V: IntoAttributeValue, F: Fn() -> V + 'static> IntoAttributeValue for F {
    fn into_value(self) -> AttributeValue {
        AttributeValue(Given::Live(Box::new(move |()| self().into_value())))
    }
}

macro_rules! written_as_text {
    ($($type:ty),+) => {$(
        impl IntoAttributeValue for $type {
            fn into_value(self) -> AttributeValue {
                self.to_string().into_value()
            }
        }
    )+};
}
written_as_text!(&str, f64, i32, u8, u16, u32, u64, usize);

macro_rules! followed {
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
followed!(Signal, RwSignal, Memo);

/// The element that names it as its `node_ref`, once that is built.
#[derive(Clone, Copy)]
pub struct NodeRef<E>(RwSignal<Option<Element>>, PhantomData<E>);

impl<E: ElementType<Output: JsCast>> NodeRef<E> {
    pub fn new() -> NodeRef<E> {
        NodeRef(RwSignal::new(None), PhantomData)
    }

    pub fn track(&self) {
        self.0.track();
    }

    pub fn get(&self) -> Option<E::Output> {
        self.0.get().map(JsCast::unchecked_into)
    }

    pub fn get_untracked(&self) -> Option<E::Output> {
        self.0.try_get_untracked()?.map(JsCast::unchecked_into)
    }
}
