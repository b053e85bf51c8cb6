//! Selects what the HTML view shows: who each node believes to hold the lease of each shard, and its copies of the
//! rows.

use sim_protocol_parts::highlight::{MAX_KEYS, ShortList, StateSummaryWriter, show_keys};
use sim_protocol_parts::kv::StoredValue;

use super::Server;

pub(super) fn highlight(node: &Server, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("requests served", node.served);
    let shards = || node.replicas.iter().take(MAX_KEYS / 2);
    let led = shards().filter(|(_, replica)| replica.leaseholder_state.is_some());
    highlights.field("leaseholder of", &ShortList::of(led.map(|(shard, _)| shard)));
    for (shard, replica) in shards() {
        highlights.key(&format_args!("leaseholder of {shard:?}"), &replica.leaseholder);
    }
    show_keys(
        highlights,
        shards()
            .flat_map(|(_, replica)| &replica.rows.values)
            .take(MAX_KEYS / 2)
            .map(|(key, value)| (key, StoredValue::of(*value))),
    );
}
