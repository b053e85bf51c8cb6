//! Derives a property's name and description from its checker's doc comment.

use proc_macro2::TokenStream;
use quote::quote;
use syn::{DeriveInput, Error, Result};

use crate::attributes::first_paragraph;

pub(super) fn derive(input: &DeriveInput) -> Result<TokenStream> {
    let DeriveInput { attrs, ident, generics, .. } = input;
    let paragraph = first_paragraph(attrs).unwrap_or_default();
    let parts = paragraph.strip_prefix('`').and_then(|rest| rest.split_once("`: "));
    let Some((name, about)) = parts else {
        let what = "the doc comment must begin with the name of the property: /// `NAME`: what it guarantees.";
        return Err(Error::new_spanned(ident, what));
    };
    let (of, arguments, bounds) = generics.split_for_impl();
    Ok(quote! {
        #[automatically_derived]
        impl #of sim_core::subject::Described for #ident #arguments #bounds {
            const NAME: &'static str = #name;
            const ABOUT: &'static str = #about;
        }
    })
}
