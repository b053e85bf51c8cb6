//! Encodes individual decisions as tokens without whitespace.

use sim_core::Duration;
use sim_core::internal::DeliveryOutcome;
use sim_core::internal::decide::SurvivingWrites;
use sim_core::internal::rng::RngKey;

/// A decision that can be encoded as a single token.
pub(super) trait TokenEncodable: Sized {
    fn print(&self) -> String;
    fn parse(text: &str) -> Option<Self>;
}

impl TokenEncodable for u64 {
    fn print(&self) -> String {
        self.to_string()
    }

    fn parse(text: &str) -> Option<Self> {
        text.parse().ok()
    }
}

impl TokenEncodable for usize {
    fn print(&self) -> String {
        self.to_string()
    }

    fn parse(text: &str) -> Option<Self> {
        text.parse().ok()
    }
}

/// Encoded as a number of nanoseconds.
impl TokenEncodable for Duration {
    fn print(&self) -> String {
        self.as_nanos().to_string()
    }

    fn parse(text: &str) -> Option<Self> {
        text.parse().ok().map(Self::from_nanos)
    }
}

/// Encoded as `cut`, `lost`, a delay (`2341234`), or two delays for a duplicated message (`2341234+4545454`).
impl TokenEncodable for DeliveryOutcome {
    fn print(&self) -> String {
        match self {
            Self::Cut => "cut".into(),
            Self::Lost => "lost".into(),
            Self::Arrives { after, copy: None } => after.print(),
            Self::Arrives { after, copy: Some(copy) } => {
                format!("{}+{}", after.print(), copy.print())
            }
        }
    }

    fn parse(text: &str) -> Option<Self> {
        match text {
            "cut" => Some(Self::Cut),
            "lost" => Some(Self::Lost),
            _ => match text.split_once('+') {
                None => Some(Self::Arrives { after: Duration::parse(text)?, copy: None }),
                Some((after, copy)) => {
                    let (after, copy) = (Duration::parse(after)?, Duration::parse(copy)?);
                    Some(Self::Arrives { after, copy: Some(copy) })
                }
            },
        }
    }
}

/// Encoded as the number of writes that survived the crash, such as `2`. If the following write was torn, `torn` is
/// appended, as in `0torn`.
impl TokenEncodable for SurvivingWrites {
    fn print(&self) -> String {
        format!("{}{}", self.kept, if self.torn { "torn" } else { "" })
    }

    fn parse(text: &str) -> Option<Self> {
        let kept = text.strip_suffix("torn");
        let torn = kept.is_some();
        kept.unwrap_or(text).parse().ok().map(|kept| Self { kept, torn })
    }
}

/// Encoded in hexadecimal.
impl TokenEncodable for RngKey {
    fn print(&self) -> String {
        format!("{:x}", self.word())
    }

    fn parse(text: &str) -> Option<Self> {
        u64::from_str_radix(text, 16).ok().map(Self::new)
    }
}

/// Joins tokens with spaces, using run-length encoding for repeated tokens. For example, `5 7 7 7` becomes `5 7*3`.
pub(super) fn encode(tokens: &[String]) -> String {
    let mut text = String::new();
    let mut rest = tokens;
    while let Some(first) = rest.first() {
        let times = rest.iter().take_while(|token| *token == first).count();
        if !text.is_empty() {
            text.push(' ');
        }
        text.push_str(first);
        if times > 1 {
            text.push_str(&format!("*{times}"));
        }
        rest = &rest[times..];
    }
    text
}

/// Decodes the output of [`encode`]. The result's length is capped, because a corrupt file could claim any repeat
/// count.
pub(super) fn decode(text: &str) -> Vec<String> {
    let mut tokens = Vec::new();
    for word in text.split_ascii_whitespace() {
        let (token, times) = match word.split_once('*') {
            Some((token, times)) => (token, times.parse().unwrap_or(1)),
            None => (word, 1),
        };
        let room = MAX_TOKENS.saturating_sub(tokens.len());
        tokens.extend(std::iter::repeat_n(token.to_owned(), room.min(times)));
    }
    tokens
}

/// The maximum number of tokens to decode, which is far more than any real recording contains.
const MAX_TOKENS: usize = 10_000_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decisions_are_read_as_they_are_written() {
        let (after, copy) = (Duration::from_nanos(5), Some(Duration::from_nanos(7)));
        for delivery in [
            DeliveryOutcome::Cut,
            DeliveryOutcome::Lost,
            DeliveryOutcome::Arrives { after, copy: None },
        ] {
            assert_eq!(DeliveryOutcome::parse(&delivery.print()), Some(delivery));
        }
        assert_eq!(DeliveryOutcome::Arrives { after, copy }.print(), "5+7");
        assert_eq!(DeliveryOutcome::parse("5+7"), Some(DeliveryOutcome::Arrives { after, copy }));
        assert_eq!(DeliveryOutcome::parse("soon"), None);
        for left in
            [SurvivingWrites { kept: 0, torn: true }, SurvivingWrites { kept: 12, torn: false }]
        {
            assert_eq!(SurvivingWrites::parse(&left.print()), Some(left));
        }
        assert_eq!(RngKey::parse(&RngKey::new(u64::MAX).print()), Some(RngKey::new(u64::MAX)));
    }

    #[test]
    fn repeats_are_run_length_encoded() {
        let tokens = ["5", "7", "7", "7", "5"].map(String::from);
        assert_eq!(encode(&tokens), "5 7*3 5");
        assert_eq!(decode("5 7*3 5"), tokens);
        assert_eq!(decode(&encode(&[])), [""; 0]);
        assert!(decode("7*99999999999999").len() <= MAX_TOKENS);
    }
}
