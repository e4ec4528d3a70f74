//! The macro `view!`: Leptos's markup, turned into calls of the web app's `ui` module, which says why.
//!
//! It must never know what a page shows.

use proc_macro2::{Ident, TokenStream};
use quote::{ToTokens, quote, quote_spanned};
use rstml::node::{Infallible, KeyedAttribute, KeyedAttributeValue, Node, NodeAttribute, NodeElement};
use syn::spanned::Spanned;
use syn::{Error, Result};

type Element = NodeElement<Infallible>;

/// Elements that only SVG has. What stands within one of them is SVG, too.
const SVG: &str =
    "circle clipPath defs ellipse g line marker path pattern polygon polyline rect svg text tspan use";

/// Markup as a `View`. Text stands in quotes, Rust in braces; a closure is followed as its signals change.
///
/// An element takes `name=value`, `class:name=bool`, `style:name=value`, `prop:name=value`, `on:event[:capture]=handler` and
/// `node_ref`. A name with a capital letter is a component: it takes its properties, and what stands within it as the
/// closure `children`, whose parameters `let(…)` names.
#[proc_macro]
pub fn view(markup: proc_macro::TokenStream) -> proc_macro::TokenStream {
    expand(markup.into()).unwrap_or_else(Error::into_compile_error).into()
}

fn expand(markup: TokenStream) -> Result<TokenStream> {
    siblings(&rstml::parse2(markup)?, false)
}

fn siblings(nodes: &[Node], in_svg: bool) -> Result<TokenStream> {
    Ok(match &each(nodes, in_svg)?[..] {
        [only] => quote!(crate::ui::IntoView::into_view(#only)),
        all => quote!(crate::ui::IntoView::into_view(vec![#(crate::ui::IntoView::into_view(#all)),*])),
    })
}

fn each(nodes: &[Node], in_svg: bool) -> Result<Vec<TokenStream>> {
    let one = |node: &Node| match node {
        Node::Text(text) => Ok(text.to_token_stream()),
        Node::Block(block) => Ok(quote!(#[allow(unused_braces)] #block)),
        Node::Element(tag) if is_component(&tag.name().to_string()) => component(tag, in_svg),
        Node::Element(tag) => element(tag, in_svg),
        other => Err(Error::new(other.span(), "expected an element, \"text\" in quotes or Rust in {braces}")),
    };
    nodes.iter().map(one).collect()
}

fn is_component(path: &str) -> bool {
    path.rsplit("::").next().is_some_and(|name| name.starts_with(char::is_uppercase))
}

fn attributes(tag: &Element) -> Result<Vec<&KeyedAttribute>> {
    let all = tag.attributes().iter().map(|attribute| match attribute {
        NodeAttribute::Attribute(named) => Ok(named),
        NodeAttribute::Block(block) => Err(Error::new(block.span(), "expected name=value")),
    });
    all.collect()
}

fn element(tag: &Element, in_svg: bool) -> Result<TokenStream> {
    let name = tag.name().to_string();
    let in_svg = in_svg || SVG.split(' ').any(|known| known == name);
    let mut attributes = attributes(tag)?;
    // These two would wipe out what `class:…` and `style:…` have set.
    attributes.sort_by_key(|attribute| !matches!(&*attribute.key.to_string(), "class" | "style"));
    let attributes = attributes.into_iter().map(attribute).collect::<Result<Vec<_>>>()?;
    let children = each(&tag.children, in_svg)?;
    Ok(quote!(crate::ui::Tag::new(#name, #in_svg) #(#attributes)* #(.child(#children))*))
}

fn attribute(attribute: &KeyedAttribute) -> Result<TokenStream> {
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
            let event: Ident = syn::parse_str(event).map_err(|_| Error::new(span, "expected an event"))?;
            quote!(.on(::leptos::ev::#event, #captures, #value))
        }
        Some((kind @ ("class" | "style" | "prop"), name)) => {
            let kind = Ident::new(kind, span);
            quote!(.#kind(#name, #value))
        }
        Some(_) => return Err(Error::new(span, "expected class:, style:, prop: or on:")),
    })
}

fn component(tag: &Element, in_svg: bool) -> Result<TokenStream> {
    let (name, mut properties, mut parameters) = (tag.name(), vec![], quote!());
    for attribute in attributes(tag)? {
        let key = &attribute.key;
        match (&attribute.possible_value, attribute.value()) {
            (KeyedAttributeValue::Binding(binding), _) => parameters = binding.inputs.to_token_stream(),
            (_, Some(value)) => properties.push(quote!(.#key(#value))),
            (_, None) => properties.push(quote!(.#key(#key))),
        }
    }
    if !tag.children.is_empty() {
        let children = siblings(&tag.children, in_svg)?;
        properties.push(quote!(.children(move |#parameters| #children)));
    }
    let properties = quote!(::leptos::component::component_props_builder(&#name) #(#properties)*.build());
    Ok(quote!(::leptos::component::component_view(#name, #properties)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn calls(markup: TokenStream) -> String {
        expand(markup).map_or_else(|error| error.to_string(), |calls| calls.to_string().replace(' ', ""))
    }

    #[test]
    fn a_class_is_set_before_its_parts() {
        let calls = calls(quote!(<p class:lit=lit class="note" hidden/>));
        assert!(calls.contains(r#".attribute("class","note").class("lit",lit).attribute("hidden",true)"#));
    }

    #[test]
    fn a_name_that_both_languages_have_follows_its_parent() {
        assert!(calls(quote!(<g><a/></g>)).contains(r#"new("a",true)"#));
        assert!(calls(quote!(<p><a/></p>)).contains(r#"new("a",false)"#));
    }

    #[test]
    fn what_is_not_understood_is_refused() {
        assert!(calls(quote!(<input bind:value=text/>)).starts_with("expected class:"));
        assert!(calls(quote!(<p>hello</p>)).starts_with("expected an element"));
    }
}
