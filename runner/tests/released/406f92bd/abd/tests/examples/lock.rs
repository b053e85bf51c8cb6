//! The lock service that `docs/guides/own-protocol.md` quotes.

use serde::Deserialize;
use sim_runner::prelude::*;

const SERVER: NodeId = NodeId(0);

/// A lock with one holder at a time.
#[derive(Debug, Subject)]
#[subject(name = "lock", always = [one_holder])]
#[subject(messages = Message, roles = Role, points = Point, flaws = Flaw)]
struct LockNode {
    config: Config,
    /// The nodes that are waiting for the lock. This field and `lent_to` are only used on the server.
    queue: VecDeque<NodeId>,
    lent_to: Option<NodeId>,
    /// Whether this node holds the lock. Always false on the server.
    holds: bool,
}

#[derive(Clone, Hash, Debug, Named)]
enum Message {
    Ask,
    Lent,
    Back,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
enum Timer {
    Wish,
    Work,
    Lease,
}

impl Protocol for LockNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = cluster.config(me).clone();
        Self { config, queue: VecDeque::new(), lent_to: None, holds: false }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.me() != SERVER {
            cx.set_timer(Timer::Wish, ms(10)..=ms(100));
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Ask => self.queue.push_back(from),
            Message::Lent => {
                self.holds = true;
                cx.set_timer(Timer::Work, self.config.work);
            }
            Message::Back if self.lent_to == Some(from) => self.lent_to = None,
            Message::Back => {}
        }
        self.lend(cx);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Wish => cx.send(SERVER, Message::Ask),
            Timer::Work => {
                self.holds = false;
                cx.send(SERVER, Message::Back);
                cx.set_timer(Timer::Wish, ms(10)..=ms(100));
            }
            Timer::Lease => {
                self.lent_to = None;
                self.lend(cx);
            }
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        if self.holds { Role::Holder.name() } else { Role::Node.name() }
    }
}

impl LockNode {
    fn lend(&mut self, cx: &mut Context<Self>) {
        if self.lent_to.is_none()
            && let Some(next) = self.queue.pop_front()
        {
            self.lent_to = Some(next);
            cx.reached(Point::Lent.name());
            cx.send(next, Message::Lent);
            if self.config.flaw == Some(Flaw::Lease) {
                cx.set_timer(Timer::Lease, ms(100));
            }
        }
    }
}

/// The settings under `config:` in a scenario.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Config {
    /// How long a node holds the lock.
    work: Duration,
    flaw: Option<Flaw>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
enum Flaw {
    /// The lock is granted again when its lease expires, without a fencing token.
    #[breaks(one_holder)]
    #[flaw(trigger = "lent", scenario = "lock")]
    Lease,
}

impl Default for Config {
    fn default() -> Self {
        Self { work: ms(20), flaw: None }
    }
}

const fn ms(length: u64) -> Duration {
    Duration::from_millis(length)
}

fn one_holder(nodes: &RunningNodes<'_, LockNode>) -> Result<(), String> {
    let mut holders = nodes.iter().filter(|(_, node)| node.holds);
    match (holders.next(), holders.next()) {
        (Some((one, _)), Some((other, _))) => Err(format!("{one} and {other} both hold the lock")),
        _ => Ok(()),
    }
}

#[derive(Roles)]
enum Role {
    Node,
    Holder,
}

#[derive(Points)]
enum Point {
    /// A node got the lock.
    Lent,
}

#[test]
fn only_the_lease_gives_the_lock_two_holders() {
    let test = || Test::of::<LockNode>().file("lock").seeds(20);
    test().run();
    test().set("config.flaw=lease").assert_violates("one_holder");
}
