//! Derives `Subject` from the `#[subject(…)]` attribute.

use std::collections::BTreeSet;

use proc_macro2::{TokenStream, TokenTree};
use quote::{ToTokens as _, quote, quote_spanned};
use syn::meta::ParseNestedMeta;
use syn::parse::{Parse, ParseStream};
use syn::{DeriveInput, Error, Ident, LitStr, Path, Result, Token, Type, bracketed};

use crate::attributes::{first_paragraph, of_name, snake_case};
use crate::durable;
use crate::ending::EndingMethod;

const KEYS: &str = "`name`, `workload`, `guarantees`, `operations`, `always`, `eventually`, \
    `sometimes`, `invariants`, `liveness`, `properties`, `messages`, `timers`, `roles`, `points`, `sites`, \
    `flaws`, `forgeries`, `fault_model`, `fault_model_for`, `is_failure`, `readiness`, `data_accesses`, \
    `read_request`, `usage`, `protocol`, `client` or `explore`";

pub(super) fn derive(input: &DeriveInput) -> Result<TokenStream> {
    let DeriveInput { attrs, ident, generics, .. } = input;
    let mut keys = Options::default();
    for attribute in of_name(attrs, "subject") {
        attribute.parse_nested_meta(|key| keys.read(&key))?;
    }
    keys.resolve_workload()?;
    keys.resolve_points();
    let durable = durable::implementation(input)?;
    if durable.is_some() {
        keys.check_durable_fields()?;
    }
    let Options { name, protocol, client, properties, constants, .. } = keys;
    let protocol = protocol.map_or_else(|| quote!(Self), |it| it.to_token_stream());
    let name = name.unwrap_or_else(|| snake_case(&ident.to_string()));
    let guarantee = first_paragraph(attrs).unwrap_or_default();
    let client = client.map_or_else(
        || quote!(sim_core::client::SingleReplyClient<#protocol>),
        |it| it.to_token_stream(),
    );
    let (of, arguments, bounds) = generics.split_for_impl();
    Ok(quote! {
        #durable
        #[automatically_derived]
        impl #of sim_core::subject::Subject for #ident #arguments #bounds {
            type Protocol = #protocol;
            type Client = #client;

            const NAME: &'static str = #name;
            const GUARANTEE: &'static str = #guarantee;
            const PROPERTIES: &'static [sim_core::subject::Property<Self>] = &[#(#properties),*];
            #(#constants)*
        }
    })
}

/// The options in `#[subject(…)]` that have been parsed so far.
#[derive(Default)]
struct Options {
    seen: BTreeSet<String>,
    name: Option<String>,
    protocol: Option<Type>,
    client: Option<Type>,
    workload: Option<Path>,
    guarantees: Vec<Ident>,
    points: Option<Type>,
    sometimes: Vec<Path>,
    properties: Vec<TokenStream>,
    /// Associated constants that override the trait's defaults.
    constants: Vec<TokenStream>,
}

impl Options {
    fn read(&mut self, key: &ParseNestedMeta<'_>) -> Result<()> {
        let ident = key.path.require_ident()?;
        let word = ident.to_string();
        if !self.seen.insert(word.clone()) {
            return Err(key.error(format!("`{word}` is given twice")));
        }
        let (subject, explore) = (quote!(sim_core::subject), quote!(sim_core::explore));
        let table = |constant, item, from| {
            let declared: Type = key.value()?.parse()?;
            Ok::<_, Error>(quote!(const #constant: &'static [#item] = <#declared>::#from;))
        };
        let names = |constant| table(constant, quote!(&'static str), quote!(NAMES));
        let rows = |constant, row| table(constant, quote!(#subject::#row), quote!(TABLE));
        match &*word {
            "name" => self.name = Some(key.value()?.parse::<LitStr>()?.value()),
            "protocol" => self.protocol = Some(key.value()?.parse()?),
            "client" => self.client = Some(key.value()?.parse()?),
            "workload" => self.workload = Some(key.value()?.parse()?),
            "guarantees" => self.guarantees = list(key, Ident::parse)?,
            "properties" => self.properties.extend(list(key, expression)?),
            "always" | "eventually" => {
                let functions = list(key, Path::parse)?;
                self.properties.extend(functions.iter().map(|it| cluster_property(ident, it)));
            }
            "invariants" => {
                let property = |checker| quote!(#subject::Property::invariant::<#checker>());
                self.properties.extend(list(key, Type::parse)?.into_iter().map(property));
            }
            "liveness" => {
                let property = |checker| quote!(#subject::Property::liveness::<#checker>());
                self.properties.extend(list(key, Type::parse)?.into_iter().map(property));
            }
            "messages" => self.constants.push(messages(&key.value()?.parse()?)),
            "timers" => self.constants.push(names(quote!(TIMERS))?),
            "roles" => {
                self.constants.push(names(quote!(ROLES))?);
                self.constants.push(quote! { const HAS_DERIVED_ROLES: bool = true; });
            }
            "points" => self.points = Some(key.value()?.parse()?),
            "sometimes" => self.sometimes = list(key, Path::parse)?,
            "sites" => self.constants.push(rows(quote!(SITES), quote!(CoveragePoint))?),
            "flaws" => self.constants.push(rows(quote!(FLAWS), quote!(Flaw))?),
            "forgeries" => self.constants.push(forgeries(&list(key, Path::parse)?)),
            "operations" => self.constants.push(operations(&expression(key.value()?)?)),
            "usage" => {
                let usage = expression(key.value()?)?;
                self.constants.push(quote!(const USAGE: #subject::Usage = #usage;));
            }
            "fault_model" => {
                let model = expression(key.value()?)?;
                self.constants.push(quote!(const FAULT_MODEL: #subject::FaultModel = #model;));
            }
            "fault_model_for" => {
                let function = expression(key.value()?)?;
                self.constants.push(quote! {
                    fn fault_model_for(
                        cluster: &sim_core::protocol::Cluster<#subject::ConfigOf<Self>>,
                    ) -> #subject::FaultModel {
                        (#function)(cluster)
                    }
                });
            }
            // Use the span of `explore`, so that a compiler error about a missing derive points at that option.
            "explore" => self.constants.push(quote_spanned! {ident.span()=>
                const EXPLORE: ::core::option::Option<#subject::ExploreOf<Self>> =
                    ::core::option::Option::Some(#explore::Exploration::of);
            }),
            _ => match EndingMethod::all().iter().find(|method| method.name == word) {
                Some(method) => self.constants.push(method.calling(&expression(key.value()?)?)),
                None => return Err(key.error(format!("unknown key `{word}`; expected {KEYS}"))),
            },
        }
        Ok(())
    }

    /// Adds the invariant `state_is_durable`.
    fn check_durable_fields(&mut self) -> Result<()> {
        if let Some(protocol) = &self.protocol {
            let message = "`#[durable]` only applies to a type that implements `Protocol`: \
                           derive `Subject` for that type, and remove the key `protocol`";
            return Err(Error::new_spanned(protocol, message));
        }
        let checker = quote!(sim_core::check::DurabilityChecker<Self>);
        self.properties.push(quote!(sim_core::subject::Property::invariant::<#checker>()));
        Ok(())
    }

    /// Declares the variants of `points` and the functions under `sometimes` as one list of coverage points.
    fn resolve_points(&mut self) {
        let point = quote!(sim_core::subject::CoveragePoint);
        let declared = self.points.as_ref().map_or_else(|| quote!(&[]), |it| quote!(<#it>::TABLE));
        if self.sometimes.is_empty() {
            self.constants.push(quote!(const POINTS: &'static [#point] = #declared;));
            return;
        }
        let (functions, count) = (&self.sometimes, self.sometimes.len());
        let names: Vec<String> = functions.iter().map(function_name).collect();
        self.constants.push(quote! {
            const SOMETIMES: &'static [(
                &'static str,
                fn(&sim_core::check::RunningNodes<'_, Self::Protocol>) -> bool,
            )] = &[#((#names, #functions)),*];
            const POINTS: &'static [#point] = &{
                const DECLARED: &[#point] = #declared;
                let about = "the running nodes satisfy this function";
                let mut points = [#point { name: "", about }; DECLARED.len() + #count];
                let (declared, functions) = points.split_at_mut(DECLARED.len());
                declared.copy_from_slice(DECLARED);
                functions.copy_from_slice(&[#(#point { name: #names, about }),*]);
                points
            };
        });
    }

    /// Adds the operations and properties of the workload, and the methods that read its data back.
    fn resolve_workload(&mut self) -> Result<()> {
        let Some(workload) = &self.workload else {
            let message = "`guarantees` needs a workload, such as `workload = register`";
            return self
                .guarantees
                .first()
                .map_or(Ok(()), |it| Err(Error::new_spanned(it, message)));
        };
        if self.seen.contains("operations") {
            let message = "a workload has its own operations: remove `workload` or `operations`";
            return Err(Error::new_spanned(workload, message));
        }
        if !self.seen.contains("guarantees") {
            let message = "list what the protocol guarantees about its replies, such as \
                           `guarantees = [linearizable]`";
            return Err(Error::new_spanned(workload, message));
        }
        self.constants.push(operations(&quote!(#workload::OPERATIONS)));
        for method in EndingMethod::all().iter().filter(|it| !self.seen.contains(it.name)) {
            self.constants.extend(method.of_workload(workload));
        }
        self.properties.splice(..0, self.guarantees.iter().map(|it| quote!(#workload::#it())));
        Ok(())
    }
}

fn function_name(function: &Path) -> String {
    function.segments.last().map(|it| it.ident.to_string()).unwrap_or_default()
}

/// Declares a property that is named after `function`. `key` is `always` or `eventually`.
fn cluster_property(key: &Ident, function: &Path) -> TokenStream {
    let name = function_name(function);
    let (factory, when) = match key == "always" {
        true => (quote!(Invariant), "after every step"),
        false => (quote!(Liveness), "once faults and requests end"),
    };
    let about = format!("the running nodes satisfy this function {when}");
    quote! {
        sim_core::subject::Property {
            name: #name,
            about: #about,
            check: sim_core::subject::CheckerFactory::#factory(|_| {
                sim_core::check::RunningNodes::#key(#function)
            }),
        }
    }
}

/// Declares a Byzantine behaviour that is named after each function.
fn forgeries(functions: &[Path]) -> TokenStream {
    let forgery = quote!(sim_core::subject::MessageForgery);
    let names = functions.iter().map(function_name);
    let about = "replaces its messages with the results of this function";
    quote! {
        const FORGERIES: &'static [#forgery<Self>] =
            &[#(#forgery { name: #names, about: #about, forge: #functions }),*];
    }
}

fn messages(declared: &Type) -> TokenStream {
    let option = quote!(::core::option::Option);
    quote! {
        const MESSAGES: &'static [&'static str] = <#declared>::NAMES;
        const DERIVED_KIND: #option<
            fn(&dyn ::core::any::Any) -> #option<sim_core::protocol::MessageKindId>,
        > = #option::Some(|message| message.downcast_ref::<#declared>().map(|it| it.kind()));
    }
}

fn operations(value: &TokenStream) -> TokenStream {
    quote!(const OPERATIONS: sim_core::subject::OperationsOf<Self> = #value;)
}

/// Parses the list in `key = [a, b]`.
fn list<T>(key: &ParseNestedMeta<'_>, item: fn(ParseStream<'_>) -> Result<T>) -> Result<Vec<T>> {
    let items;
    let value = key.value()?;
    bracketed!(items in value);
    Ok(items.parse_terminated(item, Token![,])?.into_iter().collect())
}

/// Collects the tokens up to the next top-level comma. Parsing them as an expression would need syn's `full` feature.
fn expression(input: ParseStream<'_>) -> Result<TokenStream> {
    let mut tokens = TokenStream::new();
    while !input.is_empty() && !input.peek(Token![,]) {
        tokens.extend([input.parse::<TokenTree>()?]);
    }
    if tokens.is_empty() { Err(input.error("expected a value")) } else { Ok(tokens) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn derived(keys: &str) -> std::result::Result<String, String> {
        let input = syn::parse_str(&format!("#[subject({keys})] struct Node;")).expect("a struct");
        let text = |tokens: TokenStream| tokens.to_string().replace(' ', "");
        derive(&input).map(text).map_err(|error| error.to_string())
    }

    #[test]
    fn every_key_sets_its_constant() {
        let keys = "invariants = [A], workload = kv, guarantees = [linearizable], liveness = [B], \
                    properties = [f(1, 2)], messages = M, timers = T, roles = R, points = P, \
                    sites = S, flaws = F, forgeries = [m::g], client = C<X, Y>, name = \"mine\"";
        let code = derived(keys).expect("valid keys");
        for part in [
            "&[kv::linearizable(),sim_core::subject::Property::invariant::<A>(),",
            "liveness::<B>(),f(1,2)]",
            "=kv::OPERATIONS;",
            "MESSAGES:&'static[&'staticstr]=<M>::NAMES;",
            "TIMERS:&'static[&'staticstr]=<T>::NAMES;",
            "ROLES:&'static[&'staticstr]=<R>::NAMES;",
            "POINTS:&'static[sim_core::subject::CoveragePoint]=<P>::TABLE;",
            "SITES:&'static[sim_core::subject::CoveragePoint]=<S>::TABLE;",
            "FLAWS:&'static[sim_core::subject::Flaw]=<F>::TABLE;",
            "MessageForgery{name:\"g\",",
            "forge:m::g}]",
            "Client=C<X,Y>;",
            "NAME:&'staticstr=\"mine\";",
        ] {
            assert!(code.contains(part), "{part} is not in {code}");
        }
    }

    #[test]
    fn errors_say_what_to_write() {
        for (keys, message) in [
            ("workload = kv", "such as `guarantees = [linearizable]`"),
            ("guarantees = [linearizable]", "needs a workload"),
            ("workload = kv, guarantees = [], operations = X", "remove `workload` or `operations`"),
            ("explore, explore", "`explore` is given twice"),
            ("exlpore", "unknown key `exlpore`; expected `name`"),
        ] {
            let error = derived(keys).expect_err(keys);
            assert!(error.contains(message), "{keys}: {error}");
        }
    }
}
