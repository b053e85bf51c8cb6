//! Shows how to add a custom model to `sim check`. The example is a counter, for which there is no built-in model.
//!
//! ```text
//! cargo run --release --example own_model -- check history.edn
//! ```
//!
//! A history whose operations are `add` and `read` is checked against this model automatically,
//! without `--model counter`.

use std::process::ExitCode;

use sim_runner::{Catalogue, Specification, Value};

fn main() -> ExitCode {
    sim_runner::main(Catalogue::standard().with_model::<CounterModel>())
}

struct CounterModel;

impl Specification for CounterModel {
    const NAME: &'static str = "counter";
    const FUNCTIONS: &'static [&'static str] = &["add", "read"];
    type State = u64;

    fn apply(count: &u64, function: &str, given: &Value) -> (u64, Value) {
        match (function, given) {
            ("add", Value::Number(more)) => (count + more, Value::Nil),
            _ => (*count, Value::Number(*count)),
        }
    }
}
