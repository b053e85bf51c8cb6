//! Compiles the regular expressions for log lines.

use std::collections::BTreeMap;

use regex_lite::Regex;
use sim_os::Rule;
use sim_text::intern::intern;

use super::{ConfigError, LaunchPlanBuilder};
use crate::servers::{EXITED, READY};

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
        let mut pattern = self.render(key, template)?;
        // Within double quotes, YAML turns the word boundary `\b` into a backspace, which would never match.
        if self.config.kernel.has(Rule::LineBuffering) {
            pattern = pattern.replace('\x08', r"\b");
        }
        // Strip the trailing newline of a YAML block scalar, which would stop the pattern from matching any log line.
        Regex::new(pattern.trim_end_matches('\n')).map_err(|error| {
            let what = format!("`{template}` is not a regular expression: {error}");
            self.error(
                key,
                what,
                "put a backslash before a bracket or other symbol to match it literally",
            )
        })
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
