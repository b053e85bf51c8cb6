//! Parses `.env` and the files of `env_file`.

use std::collections::BTreeMap;

use crate::Diagnostic;
use crate::context::Context;
use crate::interpolation::interpolate;
use crate::source::{INVALID, Position};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Format {
    /// Values can have quotes, comments and variables.
    Interpolated,
    /// A value is the rest of its line.
    Raw,
}

/// Adds the file's assignments to `values`. They can refer to the project's variables, `explicit` and earlier values.
pub(crate) fn parse(
    cx: &mut Context,
    file: &Position,
    format: Format,
    explicit: &BTreeMap<String, String>,
    values: &mut BTreeMap<String, String>,
) -> Result<(), Diagnostic> {
    let mut rest = file.file_text();
    loop {
        rest = rest.trim_start();
        if rest.is_empty() {
            return Ok(());
        }
        if rest.starts_with('#') {
            rest = split_line(rest).1;
            continue;
        }
        let at = file.at(file.file_text().len() - rest.len());
        let (name, after) = split_name(rest, &at)?;
        let Some(after) = after.strip_prefix(['=', ':']) else {
            let value = cx.variable(name, &at)?;
            values.extend(value.map(|value| (name.into(), value)));
            rest = after;
            continue;
        };
        let (value, after) = if format == Format::Raw {
            let (line, after) = split_line(after);
            (line.into(), after)
        } else {
            let (template, after) = split_value(after).ok_or_else(|| {
                at.diagnostic(
                    format!("the value of `{name}` has no closing quote"),
                    "add the quote",
                )
            })?;
            (interpolate(cx, &template, &at, &[explicit, values])?, after)
        };
        if value.contains(INVALID) {
            let what = format!("the value of `{name}` is not UTF-8");
            return Err(at.diagnostic(what, "save the file in that encoding"));
        }
        values.insert(name.into(), value);
        rest = after;
    }
}

fn split_line(text: &str) -> (&str, &str) {
    text.split_once('\n').unwrap_or((text, ""))
}

fn split_name<'a>(text: &'a str, at: &Position) -> Result<(&'a str, &'a str), Diagnostic> {
    let text =
        text.strip_prefix("export").filter(|rest| rest.starts_with([' ', '\t'])).unwrap_or(text);
    let (name, rest) = text.split_at(text.find(['=', ':', '\n']).unwrap_or(text.len()));
    let name = name.trim();
    if name.is_empty() || !name.chars().all(|c| c.is_alphanumeric() || "_.-[]".contains(c)) {
        return Err(at.diagnostic(
            "invalid variable name",
            "write `NAME=value`, or start a comment with `#`",
        ));
    }
    Ok((name, rest))
}

/// Returns a value, with each literal dollar sign doubled, and the text after it.
fn split_value(text: &str) -> Option<(String, &str)> {
    let text = text.trim_start_matches([' ', '\t']);
    let mut chars = text.chars();
    let Some(quote @ ('"' | '\'')) = chars.next() else {
        let (line, rest) = split_line(text);
        return Some((line.split(" #").next()?.trim_end().into(), rest));
    };
    let mut value = String::new();
    loop {
        match chars.next()? {
            c if c == quote => break,
            '\\' => match chars.next()? {
                c if c == quote => value.push(c),
                c => match unescape(c).filter(|_| quote == '"') {
                    Some(replacement) => value += replacement,
                    None => value.extend(['\\', c]),
                },
            },
            c => value.push(c),
        }
    }
    Some((if quote == '"' { value } else { value.replace('$', "$$") }, chars.as_str()))
}

fn unescape(c: char) -> Option<&'static str> {
    Some(match c {
        'a' => "\x07",
        'b' => "\x08",
        'f' => "\x0c",
        'n' => "\n",
        'r' => "\r",
        't' => "\t",
        'v' => "\x0b",
        '\\' => "\\",
        '$' => "$$",
        _ => return None,
    })
}
