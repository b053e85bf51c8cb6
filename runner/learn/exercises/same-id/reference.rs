use serde::Deserialize;
use serde_json::{Value, json};

use crate::{Client, Context, Node};

const BLOCK: u64 = 4;

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Request {
    Generate,
}

pub struct Solution {
    /// The counter value of the next ID, and the first value after the reserved block.
    next: u64,
    limit: u64,
}

impl Node for Solution {
    type Request = Request;
    type Message = ();

    fn start(cx: &mut Context) -> Self {
        let limit = cx.load().unwrap_or(0);
        Self { next: limit, limit }
    }

    fn on_request(&mut self, cx: &mut Context, client: Client, _: Request) {
        if self.next == self.limit {
            self.limit += BLOCK;
            cx.save(&self.limit);
        }
        cx.reply(&client, json!({ "id": [cx.me, self.next] }));
        self.next += 1;
    }

    fn state(&self, _: &Context) -> Value {
        json!({ "next": self.next, "limit": self.limit })
    }
}
