//! SWIM under its name.

use sim_core::client::NoClient;
use sim_core::subject::{self, Check, Law, Point, Property, Quantity, Subject};

use super::checks::NewsIsBounded;
use super::flaw::Flaw;
use super::laws::LAWS;
use super::quantities::QUANTITIES;
use super::wire::{Timer, What};
use super::{
    Accuracy, Completeness, HelpersAreAlive, OwnIncarnation, Swim, TimeToRefute, ViewsNeverRegress,
};
use sim_protocol_parts::tables::point;

/// Which members of a group are up.
#[derive(Clone, Copy, Debug)]
pub struct Membership;

impl Subject for Membership {
    type Protocol = Swim;
    type Client = NoClient;

    const NAME: &'static str = "swim";
    const PROMISE: &'static str =
        "a member that crashes is declared dead by all others, and one that is up refutes that";
    const MESSAGES: &'static [&'static str] = What::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const POINTS: &'static [Point] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [Quantity<Self>] = QUANTITIES;
    const LAWS: &'static [Law<Self>] = LAWS;
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
}

const POINTS: &[Point] = &[
    point("helped", "a member answered a helper, and not the one that asks"),
    point("late_ack", "an acknowledgement came when its probe was over"),
    point("declared_dead", "a suspected member did not refute that in time"),
    point("refuted", "a member that was suspected or declared dead turned out to be alive"),
    point("outdated", "a member was told what it knew to be outdated"),
];

const PROPERTIES: &[Property<Membership>] = &[
    Property::always::<OwnIncarnation>(
        "own_incarnation",
        "no member is said to be in an incarnation that it has not begun",
    ),
    Property::always::<ViewsNeverRegress>(
        "views_never_regress",
        "what a member says of another is never older than what it has said before",
    ),
    Property {
        name: "time_to_refute",
        about: "a member is declared dead only after it had the time to refute a suspicion",
        check: Check::Invariant(|cluster| Box::new(TimeToRefute::new(cluster))),
    },
    Property::always::<HelpersAreAlive>(
        "helpers_are_alive",
        "a member asks only those to ping another one that it does not believe to be dead",
    ),
    Property {
        name: "news_is_bounded",
        about: "a message has a few items of news, and a member tells each O(log n) times",
        check: Check::Invariant(|cluster| Box::new(NewsIsBounded::new(cluster))),
    },
    Property {
        name: "completeness",
        about: "all members that are up believe all that are down to be dead",
        check: Check::Goal(|cluster| Box::new(Completeness::new(cluster))),
    },
    Property {
        name: "accuracy",
        about: "no member that is up is believed to be dead",
        check: Check::Goal(|cluster| Box::new(Accuracy::new(cluster))),
    },
];
