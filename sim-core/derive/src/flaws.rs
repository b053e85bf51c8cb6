//! Derives a protocol's table of flaws from an enum.

use proc_macro2::TokenStream;
use quote::quote;
use syn::meta::ParseNestedMeta;
use syn::punctuated::Punctuated;
use syn::{Data, DeriveInput, Error, Expr, Ident, LitStr, Result, Token, Variant};

use crate::attributes::{first_paragraph, of_name, snake_case};

pub(super) fn derive(input: &DeriveInput) -> Result<TokenStream> {
    let DeriveInput { vis, ident, data, .. } = input;
    let Data::Enum(data) = data else {
        return Err(Error::new_spanned(ident, "flaws must be declared as the variants of an enum"));
    };
    let mut swarm: Option<String> = None;
    for attribute in of_name(&input.attrs, "flaw") {
        attribute.parse_nested_meta(|key| {
            if !key.path.is_ident("swarm") {
                return Err(key.error("expected `swarm = \"…\"`"));
            }
            swarm = Some(text(&key)?);
            Ok(())
        })?;
    }
    let rows = data.variants.iter().map(|variant| row(variant, swarm.clone()));
    let (names, rows): (Vec<_>, Vec<_>) = rows.collect::<Result<Vec<_>>>()?.into_iter().unzip();
    let flaws: Vec<_> = data.variants.iter().map(|variant| &variant.ident).collect();
    Ok(quote! {
        #[automatically_derived]
        impl #ident {
            /// Lists each flaw with its description, the properties it violates and a scenario that exposes it.
            #vis const TABLE: &'static [sim_core::subject::Flaw] = &[#(#rows),*];

            /// Returns the flaw's name in scenarios.
            #[must_use]
            #vis const fn name(&self) -> &'static str {
                match self {
                    #(Self::#flaws => #names,)*
                }
            }

            /// Looks up a flaw by name.
            #[must_use]
            #vis fn named(name: &str) -> ::core::option::Option<Self> {
                match name {
                    #(#names => ::core::option::Option::Some(Self::#flaws),)*
                    _ => ::core::option::Option::None,
                }
            }
        }
    })
}

/// Returns a flaw's name and the code for its entry in the table of flaws. `swarm` is the value of the `swarm` option
/// on the enum, which applies unless the variant sets its own.
fn row(variant: &Variant, mut swarm: Option<String>) -> Result<(String, TokenStream)> {
    let missing = |what: &str| Error::new_spanned(&variant.ident, what);
    let mut name = snake_case(&variant.ident.to_string());
    let mut about = first_paragraph(&variant.attrs);
    let (mut trigger, mut scenario) = (None, None);
    for attribute in of_name(&variant.attrs, "flaw") {
        attribute.parse_nested_meta(|key| {
            match &*key.path.require_ident()?.to_string() {
                "name" => name = text(&key)?,
                "about" => about = Some(text(&key)?),
                "trigger" => trigger = Some(key.value()?.parse::<Expr>()?),
                "scenario" => scenario = Some(text(&key)?),
                "swarm" => swarm = Some(text(&key)?),
                "no_swarm" => swarm = None,
                _ => {
                    let keys = "`trigger`, `scenario`, `swarm`, `no_swarm`, `name` or `about`";
                    return Err(key.error(format!("expected {keys}")));
                }
            }
            Ok(())
        })?;
    }
    let mut broken = Vec::new();
    for attribute in of_name(&variant.attrs, "breaks") {
        let names = attribute.parse_args_with(Punctuated::<Ident, Token![,]>::parse_terminated)?;
        broken.extend(names.iter().map(ToString::to_string));
    }
    let [breaks, or_breaks @ ..] = &broken[..] else {
        return Err(missing("list the properties that this flaw violates in `#[breaks(…)]`"));
    };
    let about =
        about.ok_or_else(|| missing("add a doc comment (`/// …`) that describes the flaw"))?;
    let trigger = trigger.ok_or_else(|| missing("`#[flaw(trigger = \"…\")]` is missing"))?;
    let scenario = scenario.ok_or_else(|| missing("`#[flaw(scenario = \"…\")]` is missing"))?;
    let swarm = match swarm {
        Some(swarm) => quote!(::core::option::Option::Some(#swarm)),
        None => quote!(::core::option::Option::None),
    };
    let row = quote! {
        sim_core::subject::Flaw {
            name: #name,
            about: #about,
            breaks: #breaks,
            or_breaks: &[#(#or_breaks),*],
            trigger: #trigger,
            scenario: #scenario,
            swarm: #swarm,
            is_embedded: false,
        }
    };
    Ok((name, row))
}

/// Parses the string in `key = "…"`.
fn text(key: &ParseNestedMeta<'_>) -> Result<String> {
    Ok(key.value()?.parse::<LitStr>()?.value())
}
