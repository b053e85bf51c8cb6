//! Splits `command` and `entrypoint` into words.
//!
//! Compose's rules differ from a shell's, so `shlex` does not fit: `#` starts no comment, a backslash escapes any
//! character within double quotes, and an operator such as `&&` ends the command.

use std::str::Chars;

use crate::Diagnostic;
use crate::context::Context;
use crate::definition::Definition;

pub(crate) fn read(
    cx: &mut Context,
    definition: &Definition,
    key: &str,
) -> Result<Option<Vec<String>>, Diagnostic> {
    let Some(item) = definition.get(key) else { return Ok(None) };
    if item.is_list() {
        return item.texts().map(Some);
    }
    let (words, operator) = split(item.text()?).ok_or_else(|| {
        item.expected("a list of words, or close each quote and put parentheses in quotes")
    })?;
    if let Some(operator) = operator {
        let what =
            format!("`{key}` ends before `{operator}`, as in Compose, because no shell runs it");
        cx.warn(&item.at, what, "write `[sh, -c, 'COMMAND']` to use a shell");
    }
    Ok(Some(words))
}

/// Returns the words and the operator that ended them, or `None` if the syntax is invalid.
fn split(text: &str) -> Option<(Vec<String>, Option<char>)> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut chars = text.chars();
    let operator = loop {
        let Some(c) = chars.next() else { break None };
        match c {
            ' ' | '\t' | '\r' | '\n' => words.extend(word.take()),
            ';' | '&' | '|' | '<' | '>' => {
                // The descriptor in `2>file` belongs to the operator.
                word.take_if(|word| c == '>' && word.parse::<u32>().is_ok());
                break Some(c);
            }
            '\\' => word.get_or_insert_default().push(escaped(&mut chars)?),
            '\'' | '"' => *word.get_or_insert_default() += &until(&mut chars, c)?,
            '`' => *word.get_or_insert_default() += &format!("`{}`", until(&mut chars, c)?),
            '(' => {
                let word = word.as_mut().filter(|word| word.ends_with('$'))?;
                *word += &format!("({})", until(&mut chars, ')')?);
            }
            ')' => return None,
            _ => word.get_or_insert_default().push(c),
        }
    };
    words.extend(word);
    Some((words, operator))
}

fn until(chars: &mut Chars<'_>, end: char) -> Option<String> {
    let mut text = String::new();
    loop {
        match chars.next()? {
            c if c == end => return Some(text),
            '\\' if end != '\'' => text.push(escaped(chars)?),
            c => text.push(c),
        }
    }
}

fn escaped(chars: &mut Chars<'_>) -> Option<char> {
    Some(match chars.next()? {
        'n' => '\n',
        't' => '\t',
        c => c,
    })
}
