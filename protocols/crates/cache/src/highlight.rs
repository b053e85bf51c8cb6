//! Selects what the HTML view shows: the cached rows beside those of the database, so that stale copies are marked.

use sim_protocol_parts::highlight::{MAX_KEYS, StateSummaryWriter, show_keys};

use super::CacheClusterNode;

pub(super) fn highlight(node: &CacheClusterNode, highlights: &mut dyn StateSummaryWriter) {
    match node {
        CacheClusterNode::Database(database) => {
            highlights.field("rows", &database.rows.len());
            show_keys(highlights, &database.rows);
        }
        CacheClusterNode::Node(cache) => {
            highlights.number("cache entries", cache.entries.len() as u64);
            highlights.field(
                "hits",
                &format_args!("{} of {} reads", cache.statistics.hits, cache.statistics.reads),
            );
            highlights.field("evictions", &cache.statistics.evicted);
            let entries = cache.entries.iter().take(MAX_KEYS);
            show_keys(
                highlights,
                entries.filter_map(|(key, entry)| Some((key, entry.row.as_ref()?))),
            );
        }
    }
}
