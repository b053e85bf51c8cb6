//! Translates each client operation in a scenario into an HTTP request to the service.

use reqwest::Client;
use sim_runner::prelude::{ClientId, RequestId};
use sim_runner::workloads::transactions::{Key, List, Reply, Request};

/// Sends a request. Returns `None` if the outcome is unknown: the request may have taken effect, or
/// may still do so.
pub(crate) async fn send(http: Client, id: RequestId, request: Request) -> Option<Reply> {
    // The placeholder has no transactions, so they all go into one list, whose order is theirs.
    let url = "http://service/lists/transactions";
    let own: Entry = (id.client.0, id.number, request.appends.iter().map(|key| key.0).collect());
    let sent = if request.appends.is_empty() { http.get(url) } else { http.post(url).json(&own) };
    let mut earlier: Vec<Entry> = sent.send().await.ok()?.json().await.ok()?;
    earlier.pop_if(|last| *last == own);
    let list = |key: Key| {
        let writers = earlier.iter().filter(|(.., keys)| keys.contains(&key.0));
        let ids =
            writers.map(|&(client, number, _)| RequestId { client: ClientId(client), number });
        (key, List(ids.collect()))
    };
    Some(Reply(request.read().map(list).collect()))
}

/// The client and the number of a transaction, and the keys to which it appends.
type Entry = (u32, u32, Vec<u32>);
