//! Selects what the HTML view shows: the step that each saga has reached, and what the services have booked and
//! compensated.

use sim_protocol_parts::highlight::{MAX_KEYS, ShortList, StateSummaryWriter};

use super::SagaNode;

pub(super) fn highlight(node: &SagaNode, highlights: &mut dyn StateSummaryWriter) {
    match node {
        SagaNode::Coordinator(coordinator) => {
            highlights.field("sagas in progress", &coordinator.trips.len());
            for (id, trip) in coordinator.trips.iter().take(MAX_KEYS) {
                match trip.failed {
                    Some(reason) => highlights.key(
                        &format_args!("saga {id}"),
                        &format_args!("{reason:?}, compensating at {}", trip.service),
                    ),
                    None => highlights.key(
                        &format_args!("saga {id}"),
                        &format_args!("booking at {}", trip.service),
                    ),
                }
            }
            let ended =
                coordinator.ended.iter().take(MAX_KEYS.saturating_sub(coordinator.trips.len()));
            for (id, outcome) in ended {
                highlights.key(&format_args!("saga {id}"), outcome);
            }
        }
        SagaNode::Service(service) => {
            highlights.number("bookings", service.seats.len() as u64);
            highlights.field("booked for", &ShortList::of(service.seats.keys()));
            highlights.field("compensated", &ShortList::of(&service.undone));
        }
    }
}
