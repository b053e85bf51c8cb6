//! Reads measured quantities from a finished run.

use sim_core::Duration;
use sim_core::internal::engine::{MetricMetadata, MetricValue, ProtocolMetadata, Simulator};
use sim_scenario::vocabulary::{
    ANSWERED, LATENCY, LONGEST_OUTAGE, MESSAGES, RECOVERY, ROUND_TRIPS, STALENESS, SUCCEEDED,
    is_fact,
};

use crate::measures::measure::MeasuredValue;
use crate::measures::operations::OperationStats;
use crate::measures::service::Recovery;
use crate::measures::staleness::staleness;
use crate::report::RunReport;
use crate::report::service::notable_outage;

/// The measurements of a finished run that are collected outside the engine.
pub(crate) struct RunMeasurements<'a> {
    /// The results of the clients' operations.
    pub(crate) operations: &'a OperationStats,
    /// The mean number of round trips, as a `(numerator, denominator)` pair. Only meaningful if the scenario measures
    /// round trips.
    pub(crate) round_trips: (u64, u64),
}

/// Specifies how a quantity is measured.
pub(crate) enum QuantitySource {
    Point(&'static str),
    Latency,
    Messages,
    RoundTrips,
    Answered,
    Fact(Fact),
    Staleness,
    Own(MetricMetadata),
}

/// A quantity that is only known after the ending, in which smoke tests go on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fact {
    Succeeded,
    LongestOutage,
    Recovery,
}

impl Fact {
    /// Reads the quantity from the report of a run. In a row of a table, it is what the column shows.
    pub(crate) fn read(self, report: &RunReport, is_row: bool) -> MeasuredValue {
        let service = &report.service;
        let has_requests = report.operations.count() + service.requests.total() > 0;
        let notable = notable_outage(report);
        let length = match self {
            Self::Succeeded => {
                let requests = service.during_fault.filter(|_| is_row).unwrap_or(service.requests);
                return MeasuredValue::Ratio(requests.succeeded, requests.total());
            }
            Self::LongestOutage if is_row => Some(notable.unwrap_or_default().length()),
            Self::LongestOutage => Some(service.outages.longest().length()),
            Self::Recovery => service.recovery.map(|recovery| match recovery {
                // Without an outage, this is only the time until some client's next request.
                Recovery::After(_) if notable.is_none() => Duration::ZERO,
                _ => recovery.length(),
            }),
        };
        MeasuredValue::Lengths(Vec::from_iter(length.filter(|_| has_requests)))
    }
}

impl QuantitySource {
    /// Determines how to measure the coverage point or quantity with this name.
    pub(crate) fn of(name: &'static str, metadata: &ProtocolMetadata) -> Self {
        match (metadata.quantities.iter().find(|quantity| quantity.name == name), name) {
            (Some(quantity), _) => Self::Own(*quantity),
            (None, LATENCY) => Self::Latency,
            (None, MESSAGES) => Self::Messages,
            (None, ROUND_TRIPS) => Self::RoundTrips,
            (None, ANSWERED) => Self::Answered,
            (None, STALENESS) => Self::Staleness,
            (None, SUCCEEDED) if is_fact(name, metadata) => Self::Fact(Fact::Succeeded),
            (None, LONGEST_OUTAGE) if is_fact(name, metadata) => Self::Fact(Fact::LongestOutage),
            (None, RECOVERY) if is_fact(name, metadata) => Self::Fact(Fact::Recovery),
            (None, point) => Self::Point(point),
        }
    }

    /// Reads the quantity at the scheduled end of a run. A [`Fact`] has no value yet.
    pub(crate) fn read(&self, run: &dyn Simulator, known: &RunMeasurements<'_>) -> MeasuredValue {
        let latencies = &known.operations.latencies;
        match self {
            Self::Point(point) => {
                let mut reached = run.counters().reached.iter().zip(run.first_reached());
                MeasuredValue::Reached(
                    reached.find(|((name, _), _)| name == point).map(|entry| *entry.1),
                )
            }
            Self::Latency => MeasuredValue::Lengths(latencies.clone()),
            Self::Messages => MeasuredValue::Ratio(run.counters().sent, latencies.len() as u64),
            Self::RoundTrips => MeasuredValue::Ratio(known.round_trips.0, known.round_trips.1),
            Self::Answered => {
                MeasuredValue::Ratio(latencies.len() as u64, known.operations.count())
            }
            Self::Fact(_) => MeasuredValue::Ratio(0, 0),
            Self::Staleness => MeasuredValue::Lengths(staleness(run)),
            Self::Own(quantity) => match run.quantity(quantity.name) {
                Some(MetricValue::Share(part, whole)) => MeasuredValue::Ratio(part, whole),
                // Shards store every sample in nanoseconds, and histograms only count durations.
                Some(MetricValue::Numbers(numbers)) => {
                    MeasuredValue::Lengths(numbers.into_iter().map(Duration::from_secs).collect())
                }
                Some(MetricValue::Lengths(lengths)) => MeasuredValue::Lengths(lengths),
                None => unreachable!("a protocol can measure every quantity that it declares"),
            },
        }
    }
}
