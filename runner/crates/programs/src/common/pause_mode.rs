//! Parses the key `pauses`.

use std::fmt;

use serde::de::{Deserializer, Error, Unexpected, Visitor};
use sim_os::PauseMode;

pub(crate) fn parse<'de, D: Deserializer<'de>>(deserializer: D) -> Result<PauseMode, D::Error> {
    deserializer.deserialize_any(ModeVisitor)
}

struct ModeVisitor;

impl Visitor<'_> for ModeVisitor {
    type Value = PauseMode;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("`true`, `false`, `atomics` or `memory`")
    }

    fn visit_bool<E: Error>(self, is_on: bool) -> Result<PauseMode, E> {
        Ok(if is_on { PauseMode::Drawn } else { PauseMode::Off })
    }

    fn visit_str<E: Error>(self, word: &str) -> Result<PauseMode, E> {
        match word {
            "atomics" => Ok(PauseMode::Atomics),
            "memory" => Ok(PauseMode::Memory),
            _ => match sim_yaml::boolean(word) {
                Some(is_on) => self.visit_bool(is_on),
                None => Err(E::invalid_value(Unexpected::Str(word), &self)),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{PauseMode, parse};

    #[test]
    fn every_spelling_of_a_boolean_is_a_mode() {
        let modes = ["False", "off", "TRUE", "Memory"].map(|word| parse(json!(word)).ok());
        assert_eq!(
            modes,
            [Some(PauseMode::Off), Some(PauseMode::Off), Some(PauseMode::Drawn), None]
        );
    }
}
