//! Messages that a traitor can forge. A traitor can withhold an order that another general signed, but cannot alter it.

use sim_protocol_parts::prelude::*;

use super::subject::ByzantineGeneralsSubject;
use super::{General, Message};

/// The kinds of message forgery that a scenario can assign to traitors.
pub(super) const FORGERIES: &[MessageForgery<ByzantineGeneralsSubject>] = &[
    MessageForgery {
        name: "another_order",
        about: "gives or relays the opposite order",
        forge: another_order,
    },
    MessageForgery {
        name: "in_anothers_name",
        about: "relays the opposite order under the name of another general",
        forge: in_anothers_name,
    },
    MessageForgery {
        name: "unsigned",
        about: "relays a signed order without signing it",
        forge: unsigned,
    },
    MessageForgery {
        name: "false_path",
        about: "relays an order with an impossible path or an invalid signature",
        forge: false_path,
    },
];

fn another_order(cx: &mut Context<General>, message: &Message) -> Option<Message> {
    match message {
        Message::Oral { path, order } => {
            Some(Message::Oral { path: path.clone(), order: order.other() })
        }
        Message::Written(signatures) => match &signatures[..] {
            [own] => Some(Message::Written(vec![cx.sign(own.other())])),
            _ => None,
        },
    }
}

fn in_anothers_name(cx: &mut Context<General>, message: &Message) -> Option<Message> {
    let Message::Oral { path, order } = message else { return None };
    let (_, before) = path.split_last().filter(|(_, before)| !before.is_empty())?;
    let others: Vec<_> = cx.peers().into_iter().filter(|node| !before.contains(node)).collect();
    let picked = cx.choose(others.len() as u64);
    let path = [before, &[others[usize::try_from(picked).ok()?]]].concat();
    Some(Message::Oral { path, order: order.other() })
}

fn unsigned(_: &mut Context<General>, message: &Message) -> Option<Message> {
    let Message::Written(signatures) = message else { return None };
    let (_, before) = signatures.split_last().filter(|(_, before)| !before.is_empty())?;
    Some(Message::Written(before.to_vec()))
}

/// Forges the list of generals who relayed a message. In an oral message, one general in the list is replaced at
/// random. In a signed message, the traitor either adds its signature twice or signs the opposite order.
fn false_path(cx: &mut Context<General>, message: &Message) -> Option<Message> {
    let mut forged = message.clone();
    match &mut forged {
        Message::Oral { path, .. } => {
            let at = usize::try_from(cx.choose(path.len() as u64)).ok()?;
            path[at] = cx.sample(1).iter().next()?;
        }
        Message::Written(signatures) => {
            let own = signatures.pop()?;
            let twice = cx.choose(2) == 0;
            signatures.extend(if twice { vec![own, own] } else { vec![cx.sign(own.other())] });
        }
    }
    Some(forged)
}

#[cfg(test)]
mod tests {
    use sim_core::NodeId;

    use super::super::BattleOrder;
    use super::super::testing::signed;
    use super::*;

    #[test]
    fn an_order_that_another_general_signed_cannot_be_changed() {
        let mut cx = Context::bare(NodeId(0), 4);
        let gives = another_order(&mut cx, &Message::Written(signed(&[0], BattleOrder::Attack)));
        assert_eq!(gives, Some(Message::Written(signed(&[0], BattleOrder::Retreat))));
        let relayed = Message::Written(signed(&[0, 2], BattleOrder::Attack));
        assert_eq!(another_order(&mut cx, &relayed), None);
        assert_eq!(
            unsigned(&mut cx, &relayed),
            Some(Message::Written(signed(&[0], BattleOrder::Attack)))
        );
    }
}
