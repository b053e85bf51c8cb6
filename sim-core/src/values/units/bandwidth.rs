//! Parses and formats bandwidths.

use std::fmt;
use std::str::FromStr;

use super::{ParseNumberError, ParseQuantityError, scaled, split};
use crate::values::time::Duration;

/// The bandwidth of a link, such as `1MB/s` or `10Mbit/s`. Prefixes are decimal, as is usual in networking.
///
/// ```
/// use sim_core::internal::units::Bandwidth;
/// use sim_core::Duration;
///
/// let bandwidth: Bandwidth = "8Mbit/s".parse()?;
/// assert_eq!("1MB/s".parse(), Ok(bandwidth));
/// assert_eq!(bandwidth.time_for(500), Duration::from_micros(500));
/// # Ok::<(), sim_core::ParseQuantityError>(())
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bandwidth(u64);

impl Bandwidth {
    /// Creates a bandwidth from a number of bytes per second.
    ///
    /// # Panics
    ///
    /// Panics if `bytes` is zero.
    #[must_use]
    pub const fn bytes_per_second(bytes: u64) -> Self {
        assert!(bytes > 0, "a bandwidth cannot be zero: cut the link instead");
        Self(bytes)
    }

    /// Returns the time needed to transmit `bytes`, rounded up.
    #[must_use]
    pub fn time_for(self, bytes: u64) -> Duration {
        let nanos = (u128::from(bytes) * 1_000_000_000).div_ceil(self.0.into());
        Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
    }
}

/// Each unit and its value in bits per second.
const UNITS: [(&str, u64); 8] = [
    ("B/s", 8),
    ("kB/s", 8_000),
    ("MB/s", 8_000_000),
    ("GB/s", 8_000_000_000),
    ("bit/s", 1),
    ("kbit/s", 1_000),
    ("Mbit/s", 1_000_000),
    ("Gbit/s", 1_000_000_000),
];

impl FromStr for Bandwidth {
    type Err = ParseQuantityError;

    fn from_str(text: &str) -> Result<Self, ParseQuantityError> {
        let right = "write a number followed by kB/s, MB/s, GB/s, kbit/s, Mbit/s or Gbit/s, such as `10Mbit/s`";
        let (number, unit) = split(text);
        let Some((_, bits)) = UNITS.iter().find(|(known, _)| *known == unit) else {
            return Err(match meant(unit) {
                _ if number.is_empty() => {
                    ParseQuantityError::new(format!("`{text}` is not a bandwidth"), right)
                }
                Some(meant) => ParseQuantityError::new(
                    format!("`{unit}` is not a unit"),
                    format!("write `{number}{meant}`"),
                ),
                None if unit.is_empty() => {
                    ParseQuantityError::new(format!("`{text}` has no unit"), right)
                }
                None => ParseQuantityError::new(format!("`{text}` is not a bandwidth"), right),
            });
        };
        match scaled(number, *bits) {
            Ok(bits) if bits >= 8 => Ok(Self(bits / 8)),
            Ok(_) => Err(ParseQuantityError::new(
                format!("`{text}` is less than one byte per second"),
                right,
            )),
            Err(ParseNumberError::TooLarge) => Err(ParseQuantityError::new(
                format!("`{text}` is too large"),
                "omit the setting for unlimited bandwidth",
            )),
            Err(_) => Err(ParseQuantityError::new(format!("`{text}` is not a bandwidth"), right)),
        }
    }
}

/// Suggests the supported spelling of a unit, such as `Mbit/s` for `Mbps` or `mbit`.
fn meant(unit: &str) -> Option<&'static str> {
    let plain = |unit: &str| {
        let unit = unit.trim_end_matches("/s").trim_end_matches("/sec").trim_end_matches("ps");
        let is_bytes = unit.ends_with('B') || unit.to_lowercase().ends_with("yte");
        let prefix = unit.to_lowercase().chars().next().filter(|first| "kmg".contains(*first))?;
        Some((prefix, is_bytes))
    };
    let wanted = plain(unit)?;
    UNITS.iter().map(|(known, _)| *known).find(|known| plain(known) == Some(wanted))
}

impl fmt::Display for Bandwidth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let bits = u128::from(self.0) * 8;
        let whole =
            |unit: &&(&str, u64)| unit.0.ends_with("B/s") && bits.is_multiple_of(unit.1.into());
        let (unit, size) = UNITS.iter().rfind(whole).expect("a whole number of bytes");
        write!(f, "{}{unit}", bits / u128::from(*size))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bandwidths_round_trip() {
        for (text, bytes) in
            [("1B/s", 1), ("20kB/s", 20_000), ("1MB/s", 1_000_000), ("3GB/s", 3_000_000_000)]
        {
            assert_eq!(text.parse(), Ok(Bandwidth(bytes)));
            assert_eq!(Bandwidth(bytes).to_string(), text);
        }
        assert_eq!("1.5Mbit/s".parse(), Ok(Bandwidth(187_500)));
    }

    #[test]
    fn errors_suggest_a_fix() {
        let wrong = |text: &str| text.parse::<Bandwidth>().expect_err(text).to_string();
        assert_eq!(wrong("10Mbps"), "`Mbps` is not a unit; write `10Mbit/s`");
        assert_eq!(wrong("10mb/s"), "`mb/s` is not a unit; write `10Mbit/s`");
        assert_eq!(wrong("5MB"), "`MB` is not a unit; write `5MB/s`");
        assert!(wrong("100").starts_with("`100` has no unit; "));
        assert!(wrong("7bit/s").starts_with("`7bit/s` is less than one byte per second; "));
        for text in ["", "fast", "1ms", "-1MB/s", "99999999999999GB/s", "0MB/s"] {
            assert_ne!(wrong(text), "", "{text}");
        }
    }
}
