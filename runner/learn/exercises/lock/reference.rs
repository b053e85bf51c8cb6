use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::{Client, Context, Node};

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Request {
    Acquire { lease_ms: u64 },
    Release { token: u64 },
}

pub struct Solution {
    // BEGIN SOLUTION: the state of the server
    grant: Grant,
    /// When the lease ends, on this process's monotonic clock.
    expiry: u64,
}

#[derive(Default, Serialize, Deserialize)]
struct Grant {
    holder: Option<String>,
    token: u64,
    lease_ms: u64,
    // END SOLUTION
}

impl Node for Solution {
    type Request = Request;
    type Message = ();

    fn start(cx: &mut Context) -> Self {
        // BEGIN SOLUTION: load the state that was saved before a crash
        let grant: Grant = cx.load().unwrap_or_default();
        // We cannot know how long we were down, so assume that the whole lease remains.
        let expiry = cx.now() + grant.lease_ms;
        // END SOLUTION
        Self {
            // BEGIN SOLUTION
            grant,
            expiry,
            // END SOLUTION
        }
    }

    fn on_request(&mut self, cx: &mut Context, client: Client, request: Request) {
        match request {
            Request::Acquire { lease_ms } => {
                // BEGIN SOLUTION: grant the lock with `cx.reply(&client, json!({ "token": … }))`
                let now = cx.now();
                let holder = self.grant.holder.as_ref().filter(|_| now < self.expiry);
                if holder.is_none_or(|holder| holder == client.name()) {
                    let token = self.grant.token + 1;
                    self.grant = Grant { holder: Some(client.name().into()), token, lease_ms };
                    self.expiry = now + lease_ms;
                    cx.save(&self.grant);
                    return cx.reply(&client, json!({ "token": token }));
                }
                // END SOLUTION
                cx.refuse(&client);
            }
            Request::Release { token } => {
                // BEGIN SOLUTION
                // A delayed release refers to an earlier grant, even if it comes from the holder.
                if token == self.grant.token {
                    self.grant.holder = None;
                }
                // END SOLUTION
                cx.reply(&client, json!({}));
            }
        }
    }
}
