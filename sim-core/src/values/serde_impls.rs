//! Serde for the values that cannot derive it. A quantity is a string with its unit in every format, and a bare number
//! is rejected with an error that shows the correct syntax.

use std::fmt;
use std::marker::PhantomData;
use std::str::FromStr;

use serde::de::{Deserialize, Deserializer, Error, MapAccess, Visitor};
use serde::{Serialize, Serializer};

use crate::values::chance::{DelayDistribution, Probability};
use crate::values::id::{NodeId, NodeSet};
use crate::values::time::Duration;
use crate::values::units::{
    Bandwidth, ClockDrift, ClockJump, DelayParameters, InclusiveRange, ParseQuantityError,
    PartsPerMillion, Rate,
};

/// Implements `Deserialize` for each type using its `FromStr` implementation. The string after each type describes the
/// expected syntax, for use in error messages.
macro_rules! deserialize_from_str {
    ($($of:ty: $expecting:literal,)*) => {$(
        impl<'de> Deserialize<'de> for $of {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                deserialize_quantity(deserializer, FromStrVisitor::new($expecting))
            }
        }
    )*};
}

deserialize_from_str! {
    Duration: "a duration with a unit, such as `50ms`",
    Probability: "a probability with a unit, such as `2%` or `20ppm`",
    Rate: "a rate, such as `50/s`",
    Bandwidth: "a bandwidth, such as `10Mbit/s`",
    PartsPerMillion: "a clock drift, such as `200ppm`",
    ClockJump: "a clock jump, such as `+2s` or `-500ms`",
    ClockDrift: "a clock drift, such as `+50ppm` or `-50ppm`",
    InclusiveRange<Duration>: "a range of durations, such as `1ms..10ms`",
    InclusiveRange<Probability>: "a range of probabilities, such as `0%..20%`",
    InclusiveRange<PartsPerMillion>: "a range of clock drifts, such as `0ppm..200ppm`",
}

impl<'de> Deserialize<'de> for DelayDistribution {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserialize_quantity(deserializer, DelayVisitor)
    }
}

/// A binary format may not record the types of its values, so it has to be asked for a string.
fn deserialize_quantity<'de, D: Deserializer<'de>, V: Visitor<'de>>(
    deserializer: D,
    visitor: V,
) -> Result<V::Value, D::Error> {
    if deserializer.is_human_readable() {
        deserializer.deserialize_any(visitor)
    } else {
        deserializer.deserialize_str(visitor)
    }
}

/// Implements `Serialize` for each type using its `Display` implementation.
macro_rules! serialize_as_str {
    ($($of:ty),*) => {$(
        impl Serialize for $of {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }
    )*};
}

serialize_as_str!(Duration, Probability, DelayDistribution);

impl Serialize for NodeSet {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        // A binary format needs the length first, which the iterator does not know.
        Vec::from_iter(self.iter()).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for NodeSet {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        /// A set has a bit for each ID up to its largest, so five bytes of input could otherwise allocate 512 MiB.
        const LIMIT: u32 = 1 << 20;
        let nodes = Vec::<NodeId>::deserialize(deserializer)?;
        if nodes.iter().any(|node| node.0 >= LIMIT) {
            return Err(D::Error::custom(format_args!("a node's ID must be less than {LIMIT}")));
        }
        Ok(nodes.into_iter().collect())
    }
}

/// A visitor that parses strings with [`FromStr`]. Numbers are converted to strings first, so that the error mentions
/// the missing unit.
struct FromStrVisitor<T> {
    expecting: &'static str,
    of: PhantomData<T>,
}

impl<T> FromStrVisitor<T> {
    const fn new(expecting: &'static str) -> Self {
        Self { expecting, of: PhantomData }
    }
}

impl<T: FromStr<Err = ParseQuantityError>> Visitor<'_> for FromStrVisitor<T> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.expecting)
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<T, E> {
        text.parse().map_err(E::custom)
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<T, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<T, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<T, E> {
        self.visit_str(&number.to_string())
    }
}

struct DelayVisitor;

impl<'de> Visitor<'de> for DelayVisitor {
    type Value = DelayDistribution;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a delay, such as `5ms`, `1ms..10ms` or `{ mean: 5ms, max: 100ms }`")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<DelayDistribution, E> {
        FromStrVisitor::new("a delay").visit_str(text)
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<DelayDistribution, E> {
        FromStrVisitor::new("a delay").visit_u64(number)
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<DelayDistribution, E> {
        FromStrVisitor::new("a delay").visit_i64(number)
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<DelayDistribution, E> {
        FromStrVisitor::new("a delay").visit_f64(number)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<DelayDistribution, A::Error> {
        let mut shape = DelayParameters::default();
        while let Some(ParameterName(part)) = map.next_key()? {
            let length = Some(map.next_value()?);
            if let Some(slot) = shape.slot(&part) {
                *slot = length;
            }
        }
        shape.delay().map_err(A::Error::custom)
    }
}

/// The name of a parameter of a delay distribution. Unknown names are rejected while the map key is being deserialized,
/// so that the error points at the key.
struct ParameterName(String);

impl<'de> Deserialize<'de> for ParameterName {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let part = String::deserialize(deserializer)?;
        if DelayParameters::PARTS.contains(&part.as_str()) {
            Ok(Self(part))
        } else {
            Err(D::Error::unknown_field(&part, DelayParameters::PARTS))
        }
    }
}
