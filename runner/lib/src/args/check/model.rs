//! Resolves `--model` to a built-in model or to a custom one from the catalogue.

use std::ffi::OsStr;

use clap::ValueEnum;
use clap::builder::{PossibleValue, TypedValueParser};
use sim_histories::{HistoryError, Model};
use sim_run::catalogue::Catalogue;
use sim_text::suggest::closest;

/// Looks up a model by name.
pub(crate) fn find(catalogue: &Catalogue, name: &str) -> Result<Model, HistoryError> {
    let own = || catalogue.models().iter().copied();
    let known = Model::from_str(name, false).ok();
    let known = known.or_else(|| own().find(|model| model.name() == name));
    known.or_else(|| Model::workload(name)).ok_or_else(|| {
        let all = Model::value_variants().iter().copied().chain(Model::workloads());
        let names: Vec<&str> = all.chain(own()).map(Model::name).collect();
        let help = match closest(name, names.iter().copied()) {
            Some(closest) => format!("did you mean {closest}?"),
            None => format!("the models are {}", names.join(", ")),
        };
        HistoryError::Whole { what: format!("unknown model `{name}`"), help }
    })
}

/// Parses the value of `--model`. It accepts any name, because custom models are not yet known when the arguments are
/// parsed. The help text lists the built-in models.
#[derive(Clone, Debug)]
pub(crate) struct ModelNameParser;

impl TypedValueParser for ModelNameParser {
    type Value = String;

    fn parse_ref(
        &self,
        _: &clap::Command,
        _: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<String, clap::Error> {
        Ok(value.to_string_lossy().into_owned())
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let objects = Model::value_variants().iter().filter_map(ValueEnum::to_possible_value);
        let workloads = Model::workloads().map(|workload| {
            let help = format!("Checks that {}", workload.promise().unwrap_or_default());
            PossibleValue::new(workload.name()).help(help)
        });
        Some(Box::new(objects.chain(workloads)))
    }
}
