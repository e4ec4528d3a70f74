//! The `view!` macro, which expands Leptos-style markup into calls to the web app's `ui` module.
//!
//! See that module for why the app doesn't use Leptos's own macro.

use proc_macro2::{Ident, TokenStream};
use quote::{ToTokens, quote, quote_spanned};
use rstml::node::{Infallible, KeyedAttribute, KeyedAttributeValue, Node, NodeAttribute, NodeElement};
use syn::spanned::Spanned;
use syn::{Error, Result};

type Element = NodeElement<Infallible>;

/// Elements that exist only in SVG. Their descendants are also created in the SVG namespace.
const SVG_ELEMENTS: &str =
    "circle clipPath defs ellipse g line marker path pattern polygon polyline rect svg text tspan use";

/// Builds a `View` from markup.
///
/// Text goes in quotes and Rust expressions go in braces. Closures are reactive and rerun when their signals
/// change.
///
/// Elements accept `name=value`, `class:name=bool`, `style:name=value`, `prop:name=value`,
/// `on:event[:capture]=handler` and `node_ref`. A capitalized tag is a component. Its attributes become
/// props, and its content becomes the `children` closure, whose parameters are declared with `let(…)`.
#[proc_macro]
pub fn view(markup: proc_macro::TokenStream) -> proc_macro::TokenStream {
    expand(markup.into()).unwrap_or_else(Error::into_compile_error).into()
}

fn expand(markup: TokenStream) -> Result<TokenStream> {
    expand_fragment(&rstml::parse2(markup)?, false)
}

fn expand_fragment(nodes: &[Node], in_svg: bool) -> Result<TokenStream> {
    Ok(match &expand_nodes(nodes, in_svg)?[..] {
        [child] => quote!(crate::ui::IntoView::into_view(#child)),
        children => {
            quote!(crate::ui::IntoView::into_view(vec![#(crate::ui::IntoView::into_view(#children)),*]))
        }
    })
}

fn expand_nodes(nodes: &[Node], in_svg: bool) -> Result<Vec<TokenStream>> {
    let expand_node = |node: &Node| match node {
        Node::Text(text) => Ok(text.to_token_stream()),
        Node::Block(block) => Ok(quote!(#[allow(unused_braces)] #block)),
        Node::Element(tag) if is_component(&tag.name().to_string()) => expand_component(tag, in_svg),
        Node::Element(tag) => expand_element(tag, in_svg),
        other => Err(Error::new(other.span(), "expected an element, a quoted string or a {block}")),
    };
    nodes.iter().map(expand_node).collect()
}

fn is_component(path: &str) -> bool {
    path.rsplit("::").next().is_some_and(|name| name.starts_with(char::is_uppercase))
}

fn keyed_attributes(tag: &Element) -> Result<Vec<&KeyedAttribute>> {
    let attributes = tag.attributes().iter().map(|attribute| match attribute {
        NodeAttribute::Attribute(keyed) => Ok(keyed),
        NodeAttribute::Block(block) => Err(Error::new(block.span(), "expected name=value")),
    });
    attributes.collect()
}

fn expand_element(tag: &Element, in_svg: bool) -> Result<TokenStream> {
    let name = tag.name().to_string();
    let in_svg = in_svg || SVG_ELEMENTS.split(' ').any(|svg_name| svg_name == name);
    let mut attributes = keyed_attributes(tag)?;
    // Set `class` and `style` first, or they would overwrite the `class:…` and `style:…` directives.
    attributes.sort_by_key(|attribute| !matches!(&*attribute.key.to_string(), "class" | "style"));
    let attributes = attributes.into_iter().map(expand_attribute).collect::<Result<Vec<_>>>()?;
    let children = expand_nodes(&tag.children, in_svg)?;
    Ok(quote!(crate::ui::Tag::new(#name, #in_svg) #(#attributes)* #(.child(#children))*))
}

fn expand_attribute(attribute: &KeyedAttribute) -> Result<TokenStream> {
    let (key, span) = (attribute.key.to_string(), attribute.key.span());
    let value = attribute.value().map_or(quote!(true), |value| match value {
        syn::Expr::Block(_) | syn::Expr::Paren(_) => quote!(#[allow(unused_braces, unused_parens)] #value),
        _ => quote!(#value),
    });
    Ok(match key.split_once(':') {
        None if key == "node_ref" => quote_spanned!(span=> .node_ref(#value)),
        None => quote_spanned!(span=> .attribute(#key, #value)),
        Some(("on", event)) => {
            let (event, captures) =
                event.strip_suffix(":capture").map_or((event, false), |event| (event, true));
            let event: Ident =
                syn::parse_str(event).map_err(|_| Error::new(span, "expected an event name"))?;
            quote!(.on(::leptos::ev::#event, #captures, #value))
        }
        Some((kind @ ("class" | "style" | "prop"), name)) => {
            let kind = Ident::new(kind, span);
            quote!(.#kind(#name, #value))
        }
        Some(_) => return Err(Error::new(span, "expected class:, style:, prop: or on:")),
    })
}

fn expand_component(tag: &Element, in_svg: bool) -> Result<TokenStream> {
    let (name, mut properties, mut parameters) = (tag.name(), vec![], quote!());
    for attribute in keyed_attributes(tag)? {
        let key = &attribute.key;
        match (&attribute.possible_value, attribute.value()) {
            (KeyedAttributeValue::Binding(binding), _) => parameters = binding.inputs.to_token_stream(),
            (_, Some(value)) => properties.push(quote!(.#key(#value))),
            (_, None) => properties.push(quote!(.#key(#key))),
        }
    }
    if !tag.children.is_empty() {
        let children = expand_fragment(&tag.children, in_svg)?;
        properties.push(quote!(.children(move |#parameters| #children)));
    }
    let properties = quote!(::leptos::component::component_props_builder(&#name) #(#properties)*.build());
    Ok(quote!(::leptos::component::component_view(#name, #properties)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn expand_to_string(markup: TokenStream) -> String {
        expand(markup).map_or_else(|error| error.to_string(), |tokens| tokens.to_string().replace(' ', ""))
    }

    #[test]
    fn sets_class_attribute_before_class_directives() {
        let code = expand_to_string(quote!(<p class:lit=lit class="note" hidden/>));
        assert!(code.contains(r#".attribute("class","note").class("lit",lit).attribute("hidden",true)"#));
    }

    #[test]
    fn ambiguous_element_inherits_parent_namespace() {
        assert!(expand_to_string(quote!(<g><a/></g>)).contains(r#"new("a",true)"#));
        assert!(expand_to_string(quote!(<p><a/></p>)).contains(r#"new("a",false)"#));
    }

    #[test]
    fn rejects_unsupported_syntax() {
        assert!(expand_to_string(quote!(<input bind:value=text/>)).starts_with("expected class:"));
        assert!(expand_to_string(quote!(<p>hello</p>)).starts_with("expected an element"));
    }
}
