//! Reads a scenario: finds its text, applies overrides, and deserializes it into the types of [`schema`].

pub(crate) mod added_names;
pub(crate) mod bare_config;
pub(crate) mod built_in;
pub(crate) mod common_mistakes;
pub(crate) mod corrected;
pub(crate) mod de;
pub(crate) mod empty_keys;
pub(crate) mod fault_spec;
pub mod json_schema;
pub mod lines;
pub(crate) mod matrix;
pub(crate) mod overrides;
pub(crate) mod parsed;
pub mod paths;
pub mod quantities;
pub(crate) mod schema;
pub mod seeds;
pub(crate) mod shape;
pub(crate) mod source;
pub(crate) mod splice;
pub(crate) mod warnings;
pub(crate) mod written_text;
pub(crate) mod yaml;
