//! Parses probabilities and clock drifts.

use std::str::FromStr;

use super::{ClockDrift, ParseNumberError, ParseQuantityError, PartsPerMillion, scaled, split};
use crate::values::chance::Probability;
use crate::values::time::Duration;

impl FromStr for Probability {
    type Err = ParseQuantityError;

    fn from_str(text: &str) -> Result<Self, ParseQuantityError> {
        let not_a_chance = || {
            let right = "write a number followed by % or ppm, such as `2%`, `0.5%` or `20ppm`";
            ParseQuantityError::new(format!("`{text}` is not a probability"), right)
        };
        let (number, unit) = split(text);
        let scale = match unit {
            "%" => 10_000,
            "ppm" => 1,
            "" if !number.is_empty() => return Err(bare_chance(number)),
            _ => return Err(not_a_chance()),
        };
        match scaled(number, scale) {
            Ok(ppm) => u32::try_from(ppm).ok().and_then(Self::from_ppm).ok_or_else(|| above(text)),
            Err(ParseNumberError::TooLarge) => Err(above(text)),
            Err(ParseNumberError::TooFine) => Err(ParseQuantityError::new(
                format!("`{text}` is not a whole number of parts per million"),
                "the resolution of probabilities is `1ppm`",
            )),
            Err(ParseNumberError::NotANumber) => Err(not_a_chance()),
        }
    }
}

fn bare_chance(number: &str) -> ParseQuantityError {
    // Assume that a number with a decimal point, such as 0.02, was meant as a fraction. Treat any other number as a
    // percentage.
    let percent = match scaled(number, Probability::CERTAIN_PPM) {
        Ok(ppm) if number.contains('.') && ppm <= Probability::CERTAIN_PPM => percentage(ppm),
        _ => format!("{number}%"),
    };
    ParseQuantityError::new(
        format!("`{number}` has no unit"),
        format!("add a unit, as in `{percent}`"),
    )
}

fn percentage(ppm: u64) -> String {
    let text = format!("{}.{:04}", ppm / 10_000, ppm % 10_000);
    format!("{}%", text.trim_end_matches('0').trim_end_matches('.'))
}

fn above(text: &str) -> ParseQuantityError {
    ParseQuantityError::new(format!("`{text}` is not a probability"), "the maximum is `100%`")
}

impl PartsPerMillion {
    /// Rounds up a time per period, such as `5ms/day`. Returns `None` for any other text, and if no rounding is needed.
    #[must_use]
    pub fn rounded_up(text: &str) -> Option<Self> {
        let (scaled, period) = time_per_period(text)?;
        let ppm = u32::try_from(scaled.div_ceil(period)).ok()?;
        (!scaled.is_multiple_of(period)).then_some(Self(ppm))
    }
}

/// Parses a drift such as `5ms/day`. Returns it in parts per million, as a numerator and a denominator.
fn time_per_period(text: &str) -> Option<(u128, u128)> {
    let (gained, period) = text.split_once('/')?;
    let gained: Duration = gained.replace(' ', "").parse().ok()?;
    let period: Duration = match period.trim() {
        "day" => Duration::from_secs(24 * 3_600),
        unit @ ("s" | "min" | "h") => format!("1{unit}").parse().ok()?,
        _ => return None,
    };
    Some((u128::from(gained.as_nanos()) * 1_000_000, period.as_nanos().into()))
}

impl FromStr for PartsPerMillion {
    type Err = ParseQuantityError;

    fn from_str(text: &str) -> Result<Self, ParseQuantityError> {
        const LIMIT: u64 = 1_000_000;
        let right = "write the drift in parts per million (less than 1_000_000), such as `200ppm`, \
                     or as a time per s, min, h or day, such as `1ms/s`";
        if let Some((scaled, period)) = time_per_period(text) {
            let ppm = u32::try_from(scaled.div_ceil(period)).ok();
            return match ppm.filter(|ppm| u64::from(*ppm) < LIMIT).map(Self) {
                Some(exact) if scaled.is_multiple_of(period) => Ok(exact),
                // Rounding down could remove the drift altogether.
                Some(rounded) => Err(ParseQuantityError::new(
                    format!("`{text}` is not a whole number of parts per million"),
                    format!(
                        "the resolution is 1ppm, which is 86.4ms/day; the next larger drift is {rounded}"
                    ),
                )),
                None => Err(ParseQuantityError::new(format!("`{text}` would stop a clock"), right)),
            };
        }
        match split(text) {
            (number, "ppm") => match scaled(number, 1) {
                Ok(ppm) if ppm < LIMIT => Ok(Self(
                    u32::try_from(ppm)
                        .map_err(|_| ParseQuantityError::new("the drift is too large", right))?,
                )),
                Ok(_) | Err(ParseNumberError::TooLarge) => {
                    Err(ParseQuantityError::new(format!("`{text}` would stop a clock"), right))
                }
                Err(_) => {
                    Err(ParseQuantityError::new(format!("`{text}` is not a clock drift"), right))
                }
            },
            (number, "") if !number.is_empty() => Err(ParseQuantityError::new(
                format!("`{text}` has no unit"),
                format!("add a unit, as in `{number}ppm`"),
            )),
            _ => Err(ParseQuantityError::new(format!("`{text}` is not a clock drift"), right)),
        }
    }
}

impl FromStr for ClockDrift {
    type Err = ParseQuantityError;

    fn from_str(text: &str) -> Result<Self, ParseQuantityError> {
        let (faster, size) = match text.as_bytes().first() {
            Some(b'+') => (true, &text[1..]),
            Some(b'-') => (false, &text[1..]),
            _ => {
                let size = if text.parse::<PartsPerMillion>().is_ok() { text } else { "50ppm" };
                return Err(ParseQuantityError::new(
                    format!("`{text}` has no sign"),
                    format!("write `+{size}` for a fast clock or `-{size}` for a slow one"),
                ));
            }
        };
        let size = i32::try_from(size.parse::<PartsPerMillion>()?.0)
            .expect("a parsed drift is less than a million");
        Ok(Self(if faster { size } else { -size }))
    }
}
