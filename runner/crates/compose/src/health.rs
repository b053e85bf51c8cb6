//! Health checks and their durations.

use std::time::Duration;

use crate::context::Context;
use crate::definition::Definition;
use crate::item::Item;
use crate::{Diagnostic, keys};

/// A service's health check. `None` inherits the image's setting, and also stands for a zero in the file.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct HealthCheck {
    /// Whether no check runs, even if the image has one.
    pub is_disabled: bool,
    /// The program and its arguments, ready to execute.
    pub command: Option<Vec<String>>,
    /// The time between checks.
    pub interval: Option<Duration>,
    /// The time after which a running check has failed.
    pub timeout: Option<Duration>,
    /// The time after the start during which failures do not count.
    pub start_period: Option<Duration>,
    /// The time between checks during the start period.
    pub start_interval: Option<Duration>,
    /// The number of consecutive failures that make the service unhealthy.
    pub retries: Option<u32>,
}

impl HealthCheck {
    pub(crate) fn read(
        cx: &mut Context,
        definition: &Definition,
    ) -> Result<Option<Self>, Diagnostic> {
        let Some(map) = definition.get("healthcheck") else { return Ok(None) };
        keys::HEALTH_CHECK.check(cx, map)?;
        let duration = |path| definition.get(path).map_or(Ok(None), read_duration);
        let retries = definition.get("healthcheck.retries").map(Item::number).transpose()?;
        let mut check = Self {
            is_disabled: definition.flag("healthcheck.disable")?,
            command: None,
            interval: duration("healthcheck.interval")?,
            timeout: duration("healthcheck.timeout")?,
            start_period: duration("healthcheck.start_period")?,
            start_interval: duration("healthcheck.start_interval")?,
            retries: retries.filter(|&retries| retries > 0),
        };
        if let Some(test) = definition.get("healthcheck.test") {
            let words = test.texts()?;
            let shell = |words: &[String]| [&["/bin/sh".into(), "-c".into()], words].concat();
            match words.split_first().map(|(kind, rest)| (kind.as_str(), rest)) {
                None => {}
                Some(_) if !test.is_list() => check.command = Some(shell(&words)),
                Some(("NONE", _)) => check.is_disabled = true,
                Some(("CMD", rest @ [_, ..])) => check.command = Some(rest.to_vec()),
                Some(("CMD-SHELL", rest @ [_, ..])) => check.command = Some(shell(rest)),
                Some(_) => {
                    return Err(test.expected(
                        "a string, `[CMD, PROGRAM, ...]`, `[CMD-SHELL, COMMAND]` or `[NONE]`",
                    ));
                }
            }
        }
        Ok(Some(check))
    }
}

fn read_duration(item: &Item) -> Result<Option<Duration>, Diagnostic> {
    Ok(Some(duration(item)?).filter(|it| !it.is_zero()))
}

pub(crate) fn duration(item: &Item) -> Result<Duration, Diagnostic> {
    let duration = nanoseconds(item.text()?).map(Duration::from_nanos);
    duration.ok_or_else(|| item.expected("a duration such as `500ms` or `1m30s`"))
}

fn nanoseconds(mut text: &str) -> Option<u64> {
    if text == "0" {
        return Some(0);
    }
    let is_numeric = |c: char| c.is_ascii_digit() || c == '.';
    let mut total = 0_u128;
    loop {
        let (number, rest) = text.split_at(text.find(|c| !is_numeric(c))?);
        let (unit, rest) = rest.split_at(rest.find(is_numeric).unwrap_or(rest.len()));
        let unit = match unit {
            "ns" => 1,
            "us" | "\u{b5}s" | "\u{3bc}s" => 1_000,
            "ms" => 1_000_000,
            "s" => SECOND,
            "m" => 60 * SECOND,
            "h" => 3_600 * SECOND,
            "d" => 86_400 * SECOND,
            "w" => 604_800 * SECOND,
            _ => return None,
        };
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let digits: u128 = format!("{whole}{fraction}").parse().ok()?;
        let scale = 10_u128.checked_pow(fraction.len().try_into().ok()?)?;
        total = total.checked_add(digits.checked_mul(unit)? / scale)?;
        if rest.is_empty() {
            return i64::try_from(total).ok().map(i64::unsigned_abs);
        }
        text = rest;
    }
}

const SECOND: u128 = 1_000_000_000;
