//! Compiles the regular expressions for log lines.

use std::collections::BTreeMap;

use regex_lite::Regex;
use sim_text::intern::intern;

use super::{ConfigError, LaunchPlanBuilder};
use crate::linux::{EXITED, READY};

/// A pattern such as `/error/i`, whose slashes may be delimiters, as in JavaScript, or a part of a path.
#[derive(Debug)]
pub(crate) struct SlashedPattern {
    pub(crate) written: String,
    /// What the pattern means if the slashes are delimiters.
    pub(crate) inner: Regex,
}

impl SlashedPattern {
    pub(super) fn of(pattern: &Regex) -> Option<Self> {
        let (inner, flags) = pattern.as_str().strip_prefix('/')?.rsplit_once('/')?;
        if inner.is_empty() || !flags.chars().all(|flag| "gimsu".contains(flag)) {
            return None;
        }
        let prefix = if flags.contains('i') { "(?i)" } else { "" };
        Some(Self {
            written: pattern.to_string(),
            inner: Regex::new(&format!("{prefix}{inner}")).ok()?,
        })
    }
}

impl LaunchPlanBuilder<'_> {
    pub(super) fn pattern(&self, key: &'static str, template: &str) -> Result<Regex, ConfigError> {
        let pattern = self.pattern_text(key, template)?;
        Regex::new(&pattern).map_err(|error| {
            let what = format!("`{template}` is not a regular expression: {error}");
            self.error(
                key,
                what,
                "put a backslash before a bracket or other symbol to match it literally",
            )
        })
    }

    fn pattern_text(&self, key: &'static str, template: &str) -> Result<String, ConfigError> {
        // Within double quotes, YAML turns the word boundary `\b` into a backspace, which would never match.
        let pattern = self.render(key, template)?.replace('\x08', r"\b");
        // Strip the trailing newline of a YAML block scalar, which would stop the pattern from matching any log line.
        Ok(pattern.trim_end_matches('\n').into())
    }

    /// Compiles `known_failures`. An entry excuses failures, so it must not match more than its author can have meant.
    pub(super) fn known_failures(&self) -> Result<Vec<Regex>, ConfigError> {
        const KEY: &str = "known_failures";
        let compile = |template: &String| {
            let entry = self.pattern_text(KEY, template)?;
            if entry.starts_with('^') {
                return self.pattern(KEY, template);
            }
            let refuse = |what| {
                self.error(KEY, what, "write the message of an assertion, or the name of a test")
            };
            if entry.is_empty() {
                return Err(refuse(format!("`{template}` is empty, so it names no failure")));
            }
            whole_match(&entry).map_err(|error| refuse(format!("`{template}` is invalid: {error}")))
        };
        self.config.known_failures.iter().map(compile).collect()
    }

    /// Compiles the pattern of a line that a run needs in order to pass.
    pub(super) fn awaited_line(
        &self,
        key: &'static str,
        template: &str,
    ) -> Result<Regex, ConfigError> {
        let pattern = self.pattern(key, template)?;
        if pattern.is_match("") {
            let what = format!("`{key}` matches an empty line, so it shows nothing");
            return Err(self.error(key, what, "write a part of the line that the program logs"));
        }
        Ok(pattern)
    }

    pub(super) fn progress(&self, has_server: bool) -> Result<Option<Regex>, ConfigError> {
        let Some(pattern) = &self.config.progress else { return Ok(None) };
        let refuse = |what, fix| Err(self.error("progress", what, fix));
        if self.config.workload.is_some() {
            refuse(
                "`progress` does not apply to a crash test",
                "remove it; each line that the `workload` prints counts as progress",
            )
        } else if !has_server {
            refuse(
                "`progress` only applies to a `command`",
                "set it only for the nodes that have one",
            )
        } else {
            self.awaited_line("progress", pattern).map(Some)
        }
    }

    pub(super) fn patterns(
        &self,
        key: &'static str,
        written: &BTreeMap<String, String>,
        names: &[&'static str],
    ) -> Result<Vec<(&'static str, Regex)>, ConfigError> {
        let compile = |(name, pattern): (&String, &String)| {
            let known = names.iter().find(|known| *known == name).ok_or_else(|| {
                self.error(
                    key,
                    format!("`{name}` cannot be set under `{key}`"),
                    format!("use one of {}", names.join(", ")),
                )
            })?;
            Ok((*known, self.pattern(key, pattern)?))
        };
        written.iter().map(compile).collect()
    }

    pub(super) fn points(&self) -> Result<Vec<(&'static str, Regex)>, ConfigError> {
        let points = &self.config.points;
        if let Some(name) = [READY, EXITED].into_iter().find(|name| points.contains_key(*name)) {
            return Err(self.error(
                "points",
                format!("`{name}` is a built-in coverage point"),
                "choose another name",
            ));
        }
        let patterns = points.iter().filter_map(|(name, pattern)| Some((name, pattern.as_ref()?)));
        patterns
            .map(|(name, pattern)| Ok((intern(name), self.pattern("points", pattern)?)))
            .collect()
    }
}

/// Returns a pattern for the texts that equal `entry`, or that it matches as a whole if it is a regular expression.
fn whole_match(entry: &str) -> Result<Regex, regex_lite::Error> {
    let literal = regex_lite::escape(entry);
    // An entry such as `a)|(b` is only an expression once it is in parentheses.
    Regex::new(entry)
        .and_then(|_| Regex::new(&format!("^(?:{literal}|(?:{entry}))$")))
        .or_else(|_| Regex::new(&format!("^{literal}$")))
}

#[cfg(test)]
mod tests {
    use super::whole_match;

    #[test]
    fn a_known_failure_matches_a_whole_message() {
        for (entry, message, other) in [
            ("anytime_read", "anytime_read", "anytime_read_own_write"),
            ("read|write", "write", "read_own_write"),
            ("(?i)READ.*", "read_own_write", "anytime_read"),
            ("a || b", "a || b", "c"),
            ("size(queue <= 10", "size(queue <= 10", "size(queue <= 100"),
            ("*ptr is valid", "*ptr is valid", "ptr is valid"),
            ("len(x) > 0", "len(x) > 0", "len(x) > 0\nand more"),
            ("a)|(b", "a)|(b", "a"),
        ] {
            let pattern = whole_match(entry).unwrap();
            assert!(pattern.is_match(message) && !pattern.is_match(other), "{entry}");
        }
    }
}
