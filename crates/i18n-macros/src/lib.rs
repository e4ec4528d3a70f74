//! The `tr!` and `trn!` macros. Use them through `faultline_i18n`, which has the examples.

use proc_macro2::{Ident, TokenStream};
use quote::quote;
use syn::parse::{ParseStream, Parser};
use syn::{Error, Expr, LitStr, Result, Token};

/// Translates a message and fills in its named placeholders, like `format!`.
///
/// A placeholder is bound by a `name = value` argument or else captures the variable of that name. The
/// result is a `&'static str` if the message has no placeholders, and a `String` otherwise.
#[proc_macro]
pub fn tr(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    expand_tr.parse(input).unwrap_or_else(Error::into_compile_error).into()
}

/// Like [`tr!`], but picks the singular or plural form: `trn!("{n} node", "{n} nodes", count)`.
///
/// The count is an unsigned integer and is bound to the placeholder `{n}`. The result is a `String`.
#[proc_macro]
pub fn trn(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    expand_trn.parse(input).unwrap_or_else(Error::into_compile_error).into()
}

fn expand_tr(input: ParseStream<'_>) -> Result<TokenStream> {
    let message: LitStr = input.parse()?;
    let values = placeholder_values(&message, &named_arguments(input)?)?;
    Ok(if message.value().contains(['{', '}']) {
        quote!(::faultline_i18n::format(#message, &[#(#values),*]))
    } else {
        quote!(::faultline_i18n::translate(#message))
    })
}

fn expand_trn(input: ParseStream<'_>) -> Result<TokenStream> {
    let singular: LitStr = input.parse()?;
    input.parse::<Token![,]>()?;
    let plural: LitStr = input.parse()?;
    input.parse::<Token![,]>()?;
    let count: Expr = input.parse()?;
    let known = placeholders(&plural)?;
    if placeholders(&singular)?.iter().any(|used| known.iter().all(|known| known.name != used.name)) {
        return Err(Error::new(singular.span(), "the singular has a placeholder that the plural lacks"));
    }
    let values = placeholder_values(&plural, &named_arguments(input)?)?;
    let n = Ident::new("n", plural.span());
    Ok(quote!({
        let #n = #count;
        let message = ::faultline_i18n::format_plural(#singular, #plural, #n == 1, &[#(#values),*]);
        message
    }))
}

/// Parses the trailing `, name = value` arguments.
fn named_arguments(input: ParseStream<'_>) -> Result<Vec<(Ident, Expr)>> {
    let mut arguments = Vec::new();
    while !input.is_empty() {
        input.parse::<Token![,]>()?;
        if input.is_empty() {
            break;
        }
        let name = input.parse()?;
        input.parse::<Token![=]>()?;
        arguments.push((name, input.parse()?));
    }
    Ok(arguments)
}

struct Placeholder {
    name: String,
    /// The format specification after the colon, such as `.1`.
    spec: Option<String>,
}

/// Returns the distinct placeholders in order of first appearance, which is the order in which
/// `faultline_i18n::format` expects their values.
fn placeholders(message: &LitStr) -> Result<Vec<Placeholder>> {
    let text = message.value().replace("{{", "");
    let mut found: Vec<Placeholder> = Vec::new();
    for rest in text.split('{').skip(1) {
        let (inner, _) = rest.split_once('}').ok_or_else(|| Error::new(message.span(), "unclosed `{`"))?;
        let (name, spec) = inner.split_once(':').map_or((inner, None), |(name, spec)| (name, Some(spec)));
        if syn::parse_str::<Ident>(name).is_err() {
            return Err(Error::new(message.span(), "name each placeholder so that translators can move it"));
        }
        if found.iter().all(|known| known.name != name) {
            found.push(Placeholder { name: name.to_owned(), spec: spec.map(str::to_owned) });
        }
    }
    Ok(found)
}

/// Returns one `&dyn Display` expression per placeholder.
fn placeholder_values(message: &LitStr, arguments: &[(Ident, Expr)]) -> Result<Vec<TokenStream>> {
    let placeholders = placeholders(message)?;
    if let Some((unused, _)) = arguments.iter().find(|(name, _)| placeholders.iter().all(|p| *name != p.name))
    {
        return Err(Error::new(unused.span(), "the message has no placeholder with this name"));
    }
    let values = placeholders.iter().map(|Placeholder { name, spec }| {
        let captured = Ident::new(name, message.span());
        let argument = arguments.iter().find(|(argument, _)| argument == name);
        let value = argument.map_or(quote!(#captured), |(_, value)| quote!((#value)));
        match spec.as_ref().map(|spec| format!("{{:{spec}}}")) {
            Some(template) => quote!(&::std::format!(#template, #value)),
            None => quote!(&#value),
        }
    });
    Ok(values.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(input: TokenStream) -> String {
        expand_tr.parse2(input).expect_err("the input is invalid").to_string()
    }

    #[test]
    fn rejects_positional_placeholders() {
        assert!(error(quote!("{} crashes")).starts_with("name each placeholder"));
    }

    #[test]
    fn rejects_unused_arguments() {
        assert!(error(quote!("{node} crashes", peer = 1)).contains("no placeholder with this name"));
    }
}
