//! Derives coverage points and roles from enums.

use proc_macro2::TokenStream;
use quote::quote;
use syn::{Data, DeriveInput, Error, Result, Variant};

use crate::attributes::{first_paragraph, snake_case};

pub(super) fn points(input: &DeriveInput) -> Result<TokenStream> {
    let row = |variant: &Variant| {
        let missing = "add a doc comment (`/// …`) that says when a run reaches this point";
        let about = first_paragraph(&variant.attrs)
            .ok_or_else(|| Error::new_spanned(&variant.ident, missing))?;
        let name = name_of(variant);
        Ok(quote!(sim_core::subject::CoveragePoint { name: #name, about: #about }))
    };
    let variants = variants(input, "coverage points")?;
    let rows = variants.iter().copied().map(row).collect::<Result<Vec<_>>>()?;
    let vis = &input.vis;
    let table = quote! {
        /// The name and description of each point.
        #vis const TABLE: &'static [sim_core::subject::CoveragePoint] = &[#(#rows),*];
    };
    Ok(with_names(input, &variants, &table))
}

pub(super) fn roles(input: &DeriveInput) -> Result<TokenStream> {
    let variants = variants(input, "roles")?;
    let (vis, names) = (&input.vis, variants.iter().copied().map(name_of));
    let table = quote! {
        /// The names of all roles.
        #vis const NAMES: &'static [&'static str] = &[#(#names),*];
    };
    Ok(with_names(input, &variants, &table))
}

fn variants<'a>(input: &'a DeriveInput, what: &str) -> Result<Vec<&'a Variant>> {
    let Data::Enum(data) = &input.data else {
        let message = format!("{what} must be declared as the variants of an enum");
        return Err(Error::new_spanned(&input.ident, message));
    };
    Ok(data.variants.iter().collect())
}

fn name_of(variant: &Variant) -> String {
    snake_case(&variant.ident.to_string())
}

/// Generates an `impl` block that contains `table` and a `name` method.
fn with_names(input: &DeriveInput, variants: &[&Variant], table: &TokenStream) -> TokenStream {
    let DeriveInput { vis, ident, generics, .. } = input;
    let (of, arguments, bounds) = generics.split_for_impl();
    let names = variants.iter().copied().map(name_of);
    let variants = variants.iter().map(|variant| &variant.ident);
    quote! {
        #[automatically_derived]
        impl #of #ident #arguments #bounds {
            #table

            /// Returns the name used in scenarios and traces.
            #[must_use]
            #vis const fn name(&self) -> &'static str {
                match *self {
                    #(Self::#variants { .. } => #names,)*
                }
            }
        }
    }
}
