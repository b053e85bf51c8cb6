//! Summarises a state as a list of fields whose length does not grow with the data that the node stores.

use sim_core::internal::debug_tree::DebugTree;
use sim_text::words::clipped;

use super::{MAX_VALUE_LENGTH, SPLIT_ABOVE, child_path};

/// A collection shows its last item, and as many earlier ones as fit in this many characters.
const COLLECTION_LENGTH: usize = 120;

/// Lists the fields of a state as (path, value), given its `{:#?}` output. Long structs are split into their fields,
/// and long collections are abbreviated to their last items.
pub fn outline(printed: &str) -> Vec<(String, String)> {
    let mut fields = Vec::new();
    add("", &DebugTree::parse(printed), &mut fields);
    fields
}

fn add(path: &str, value: &DebugTree<'_>, fields: &mut Vec<(String, String)>) {
    let is_short = !path.is_empty() && value.short_within(SPLIT_ABOVE).is_some();
    if is_short || value.children.is_empty() {
        fields.push((path.into(), clipped(&value.short(), MAX_VALUE_LENGTH)));
    } else if let Some(inner) = value.wrapped() {
        add(path, inner, fields);
    } else if matches!(value.head, "[" | "{") && !path.is_empty() {
        fields.push((path.into(), last_items(value)));
    } else {
        for (index, item) in value.children.iter().enumerate() {
            add(&child_path(path, item, index), item, fields);
        }
    }
}

fn last_items(collection: &DebugTree<'_>) -> String {
    let (mut shown, mut length) = (Vec::new(), 0);
    for item in collection.children.iter().rev() {
        let text = clipped(&item.short_with_name(), MAX_VALUE_LENGTH);
        length += text.len();
        if length > COLLECTION_LENGTH && !shown.is_empty() {
            shown.push(format!("… {} more", collection.children.len() - shown.len()));
            break;
        }
        shown.push(text);
    }
    shown.reverse();
    collection.around(shown.join(", "))
}
