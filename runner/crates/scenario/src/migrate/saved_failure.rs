//! Migrates a saved failure.

use serde_json::{Value, json};
use sim_core::subject::NameKind;

use super::document::Document;
use super::{RenamesOf, defaults, finish, names, recording, schema_of};

/// The schema of the saved failures that this build writes.
pub const FAILURE_SCHEMA: u64 = 9;

/// Migrates the JSON of a saved failure. A key that is missing or has the wrong type is left for the reader to report.
///
/// # Errors
/// Says why the file does not have a schema that this build can read.
pub fn saved_failure(mut file: Value, renames_of: RenamesOf<'_>) -> Result<Value, String> {
    let schema = schema_of(&file, FAILURE_SCHEMA)?;
    // The first schema had only a seed and its scenario.
    if let (1, Some(text)) = (schema, file["text"].as_str()) {
        let lines = Value::from_iter(text.lines());
        (file["text"], file["plan"]) = (lines.clone(), lines);
        file["recording"] = json!({
            "is_complete": false, "decisions": {}, "trail": { "labels": [], "events": [] },
        });
    }
    for key in ["text", "plan"] {
        let lines = file[key].as_array().and_then(|it| it.iter().map(Value::as_str).collect());
        let Some::<Vec<&str>>(lines) = lines else { continue };
        let mut document = Document::new(lines.join("\n") + "\n");
        defaults::restore(&mut document, schema);
        // The key was added without a new schema. Since then, a plan names the other order.
        if key == "plan" && schema < 9 {
            defaults::resume_in_arrival_order(&mut document);
            defaults::accept_as_it_ran(&mut document);
        }
        file[key] = finish(document, defaults::kernel(schema), renames_of).lines().collect();
    }
    let renames = renames_of(file["scenario"]["protocol"].as_str().unwrap_or_default());
    names::in_json(file.get_mut("property"), renames, NameKind::Property);
    if schema < 9 {
        recording::migrate(&mut file);
    }
    file["schema"] = FAILURE_SCHEMA.into();
    Ok(file)
}
