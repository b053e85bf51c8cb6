//! Combines a service's `env_file` and `environment`.

use std::collections::BTreeMap;

use crate::context::Context;
use crate::definition::Definition;
use crate::env_file::{self, Format};
use crate::item::Item;
use crate::source::Decoding;
use crate::{Diagnostic, keys};

pub(crate) fn read(
    cx: &mut Context,
    definition: &Definition,
) -> Result<BTreeMap<String, String>, Diagnostic> {
    let mut listed = BTreeMap::new();
    for entry in definition.named("environment")? {
        let (name, value) = assignment(cx, &entry)?;
        cx.charge(name.len() + value.as_ref().map_or(0, String::len), &entry.at)?;
        listed.insert(name.to_owned(), value);
    }
    let explicit =
        listed.iter().filter_map(|(name, value)| Some((name.clone(), value.clone()?))).collect();
    let mut values = BTreeMap::new();
    for item in definition.items("env_file")? {
        let mut path = item;
        if item.is_map() {
            keys::ENV_FILE.check(cx, item)?;
            path = item.require("path")?;
        }
        let path = cx.host_path(path.text()?, &item.at)?;
        let format = match item.get_text("format")? {
            None => Format::Interpolated,
            Some("raw") => Format::Raw,
            Some(_) => return Err(item.expected("`format: raw`, or no format")),
        };
        if item.get("required").map_or(Ok(true), Item::boolean)? || path.exists() {
            let file = cx.open(&path, &item.at, Decoding::MarkInvalid);
            if let Some(file) = cx.or_refuse(file) {
                env_file::parse(cx, &file, format, &explicit, &mut values)?;
            }
        }
    }
    // A name without a value also overrides the files.
    values.retain(|name, _| !listed.contains_key(name));
    values.extend(explicit);
    Ok(values)
}

fn assignment<'a>(
    cx: &mut Context,
    entry: &'a Item,
) -> Result<(&'a str, Option<String>), Diagnostic> {
    if entry.key.is_empty() || entry.key.starts_with('=') {
        return Err(entry.at.diagnostic("this variable has no name", "write `NAME=value`"));
    }
    if !entry.is_null() {
        return Ok((&entry.key, Some(value(entry)?)));
    }
    Ok(match entry.key.split_once('=') {
        Some((name, value)) => (name, Some(value.into())),
        None => (&entry.key, cx.variable(&entry.key, &entry.at)?),
    })
}

/// Returns the text that a variable gets from a value of a map.
pub(crate) fn value(item: &Item) -> Result<String, Diagnostic> {
    let text = item.text()?;
    let canonical = if item.is_plain() { canonical(text) } else { None };
    Ok(canonical.unwrap_or_else(|| text.into()))
}

/// Formats an unquoted boolean or number as Compose does, which turns `True` into `true` and `1.10` into `1.1`.
fn canonical(text: &str) -> Option<String> {
    if matches!(text, "True" | "TRUE" | "False" | "FALSE") {
        return Some(text.to_ascii_lowercase());
    }
    let unsigned = text.strip_prefix(['-', '+']).unwrap_or(text);
    if !unsigned.starts_with(|c: char| c.is_ascii_digit() || c == '.') {
        return None;
    }
    let sign = if text.starts_with('-') { "-" } else { "" };
    let unsigned = unsigned.replace('_', "").to_ascii_lowercase();
    let (digits, radix) = [("0x", 16), ("0o", 8), ("0b", 2), ("0", 8)]
        .into_iter()
        .find_map(|(prefix, radix)| Some((unsigned.strip_prefix(prefix)?, radix)))
        .unwrap_or((&unsigned, 10));
    if !digits.starts_with('+')
        && let Ok(number) = u64::from_str_radix(digits, radix)
    {
        return Some(format!("{sign}{number}"));
    }
    let number: f64 = unsigned.parse().ok()?;
    let scientific = format!("{number:e}");
    let (mantissa, exponent) = scientific.split_once('e')?;
    Some(match exponent.parse::<i32>().ok()? {
        -4..6 => format!("{sign}{number}"),
        exponent => format!("{sign}{mantissa}e{exponent:+03}"),
    })
}
