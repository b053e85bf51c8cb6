//! Generates the methods of `Subject` that the ending of a run calls.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::Path;

/// A method that `#[subject(NAME = function)]` implements.
pub(super) struct EndingMethod {
    pub(super) name: &'static str,
    parameters: Vec<TokenStream>,
    output: TokenStream,
    /// For a method that workloads supply, the function to use if the module has none.
    fallback: Option<TokenStream>,
}

impl EndingMethod {
    pub(super) fn all() -> [Self; 4] {
        let (subject, option) = (quote!(sim_core::subject), quote!(::core::option::Option));
        [
            Self {
                name: "is_failure",
                parameters: vec![quote!(&#subject::ResultOf<Self>)],
                output: quote!(bool),
                fallback: None,
            },
            Self {
                name: "readiness",
                parameters: vec![quote!(&<Self as #subject::Subject>::Protocol)],
                output: quote!(#subject::Readiness),
                fallback: None,
            },
            Self {
                name: "data_accesses",
                parameters: vec![
                    quote!(sim_core::RequestId),
                    quote!(&#subject::InvocationOf<Self>),
                    quote!(#option<&#subject::ResultOf<Self>>),
                ],
                output: quote!(::std::vec::Vec<#subject::DataAccess>),
                fallback: Some(quote! {
                    |id, operation, result| {
                        (<Self as #subject::Subject>::OPERATIONS.reading)(id, operation, result)
                            .map(#subject::DataAccess::all_of)
                            .unwrap_or_default()
                    }
                }),
            },
            Self {
                name: "read_request",
                parameters: vec![quote!(&sim_core::history::Value)],
                output: quote!(#option<#subject::TaskOf<Self>>),
                fallback: Some(quote!(|_| #option::None)),
            },
        ]
    }

    /// Implements the method by calling `function`.
    pub(super) fn calling(&self, function: &TokenStream) -> TokenStream {
        let Self { name, parameters, output, .. } = self;
        let name = format_ident!("{name}");
        let arguments: Vec<_> =
            (0..parameters.len()).map(|index| format_ident!("argument{index}")).collect();
        quote! {
            fn #name(#(#arguments: #parameters),*) -> #output {
                // With this annotation, a closure needs no types of its own.
                let function: fn(#(#parameters),*) -> #output = #function;
                function(#(#arguments),*)
            }
        }
    }

    /// Implements the method with the workload's function of the same name. Returns `None` if workloads do not supply it.
    pub(super) fn of_workload(&self, workload: &Path) -> Option<TokenStream> {
        let Self { name, parameters, output, fallback } = self;
        let (name, fallback) = (format_ident!("{name}"), fallback.as_ref()?);
        // A macro cannot see what a module contains. The glob import shadows the fallback if the function exists.
        Some(self.calling(&quote! {{
            #[allow(unused_variables)]
            let #name: fn(#(#parameters),*) -> #output = #fallback;
            {
                #[allow(unused_imports)]
                use #workload::*;
                #name
            }
        }}))
    }
}
