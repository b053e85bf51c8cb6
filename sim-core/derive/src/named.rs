//! Derives the names of an enum's variants.

use proc_macro2::TokenStream;
use quote::quote;
use syn::{Data, DeriveInput, Error, Result};

pub(super) fn derive(input: &DeriveInput) -> Result<TokenStream> {
    let DeriveInput { vis, ident, generics, data, .. } = input;
    let (names, kind) = match data {
        Data::Enum(data) => {
            let names: Vec<_> = data.variants.iter().map(|variant| &variant.ident).collect();
            let numbers = 0..names.len();
            let numbers = numbers.map(proc_macro2::Literal::usize_unsuffixed);
            let kind = quote!(match *self { #(Self::#names { .. } => #numbers,)* });
            (names, kind)
        }
        Data::Struct(_) => (vec![ident], quote!(0)),
        Data::Union(_) => {
            return Err(Error::new_spanned(ident, "`Named` cannot be derived for a union"));
        }
    };
    let names = names.into_iter().map(ToString::to_string);
    let (of, arguments, bounds) = generics.split_for_impl();
    Ok(quote! {
        #[automatically_derived]
        impl #of #ident #arguments #bounds {
            /// The names of all variants, in declaration order.
            #vis const NAMES: &'static [&'static str] = &[#(#names),*];

            /// Returns the index of this variant in [`NAMES`](Self::NAMES).
            #[must_use]
            #vis const fn kind(&self) -> sim_core::protocol::MessageKindId {
                sim_core::protocol::MessageKindId(#kind)
            }

            /// Returns the name of this variant.
            #[must_use]
            #vis const fn name(&self) -> &'static str {
                Self::NAMES[self.kind().0 as usize]
            }
        }
    })
}
