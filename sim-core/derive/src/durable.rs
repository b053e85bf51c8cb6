//! Implements `DurableProtocol` from the fields that are marked `#[durable]`.

use proc_macro2::{Span, TokenStream};
use quote::{ToTokens as _, format_ident, quote};
use syn::spanned::Spanned as _;
use syn::{Data, DeriveInput, Error, Fields, Result};

use crate::attributes::of_name;

/// Returns the implementation, or `None` if no field is marked.
pub(super) fn implementation(input: &DeriveInput) -> Result<Option<TokenStream>> {
    let DeriveInput { attrs, ident, generics, data, .. } = input;
    let mut misplaced = Vec::from_iter(of_name(attrs, "durable"));
    let mut variants = Vec::new();
    match data {
        Data::Struct(data) => variants.push((quote!(Self), &data.fields)),
        Data::Enum(data) => {
            for variant in &data.variants {
                let name = &variant.ident;
                misplaced.extend(of_name(&variant.attrs, "durable"));
                variants.push((quote!(Self::#name), &variant.fields));
            }
        }
        Data::Union(_) => {}
    }
    if let Some(attribute) = misplaced.first() {
        return Err(Error::new_spanned(
            attribute,
            "put `#[durable]` on each field that must survive a crash",
        ));
    }
    let mut arms = Vec::new();
    for (path, fields) in variants {
        arms.extend(arm(&path, fields)?);
    }
    let (of, arguments, bounds) = generics.split_for_impl();
    Ok((!arms.is_empty()).then(|| {
        quote! {
            #[automatically_derived]
            impl #of sim_core::check::DurableProtocol for #ident #arguments #bounds {
                const WRITES_FIRST: bool = true;

                fn must_survive(&self, state: &mut sim_core::check::DurableStateCollector) {
                    #[allow(unreachable_patterns)]
                    match self {
                        #(#arms)*
                        _ => {}
                    }
                }
            }
        }
    }))
}

/// Returns the match arm that collects the marked fields of a struct or a variant, if it has any.
fn arm(path: &TokenStream, fields: &Fields) -> Result<Option<TokenStream>> {
    let (mut bindings, mut parts) = (Vec::new(), Vec::new());
    for (field, member) in fields.iter().zip(fields.members()) {
        let Some(attribute) = of_name(&field.attrs, "durable").next() else { continue };
        attribute.meta.require_path_only()?;
        // With this location, the error about a missing `Hash` points at the field.
        let span = Span::call_site().located_at(field.ty.span());
        let value = format_ident!("field{}", parts.len(), span = span);
        let name = member.to_token_stream();
        let name = match field.ident {
            Some(_) => format!("`{name}`"),
            None => format!("field {name}"),
        };
        bindings.push(quote!(#member: #value));
        parts.push(quote!(state.part(#name, #value);));
    }
    Ok((!parts.is_empty()).then(|| quote!(#path { #(#bindings,)* .. } => { #(#parts)* })))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn derived(item: &str) -> std::result::Result<Option<String>, String> {
        let text = |tokens: TokenStream| tokens.to_string().replace(' ', "");
        let code = implementation(&syn::parse_str(item).expect("an item"));
        code.map(|code| code.map(text)).map_err(|error| error.to_string())
    }

    #[test]
    fn only_marked_fields_must_survive() {
        assert_eq!(derived("struct Node { term: u64 }"), Ok(None));
        for (item, arm) in [
            (
                "struct Node { role: Role, #[durable] term: u64 }",
                "Self{term:field0,..}=>{state.part(\"`term`\",field0);}",
            ),
            (
                "enum Node { Client, Store(u8, #[durable] Rows) }",
                "Self::Store{1:field0,..}=>{state.part(\"field1\",field0);}",
            ),
        ] {
            let code = derived(item).expect("valid attributes").expect("a field is marked");
            assert!(code.contains(&format!("matchself{{{arm}_=>{{}}}}")), "{code}");
        }
    }

    #[test]
    fn an_attribute_that_would_have_no_effect_is_an_error() {
        for item in [
            "#[durable] struct Node(u64);",
            "enum Node { #[durable] Store(u64) }",
            "struct Node(#[durable(false)] u64);",
        ] {
            derived(item).expect_err(item);
        }
    }
}
