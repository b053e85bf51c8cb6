//! Replaces the arrows in an event's description, such as `->`, with verbs such as "sends to". Exported files and JSON
//! output still use arrows.

/// Rewrites the description of a step to use a verb instead of an arrow. For example, `<- A Vote(term 1)` becomes
/// `receives from A: Vote(term 1)`.
pub(super) fn with_verbs(step: &str) -> String {
    with_verb(step).or_else(|| of_a_timer_or_point(step)).unwrap_or_else(|| step.to_owned())
}

fn of_a_timer_or_point(step: &str) -> Option<String> {
    if let Some(point) = step.strip_prefix("reached ") {
        return Some(format!("reaches coverage point {point}"));
    }
    let timer = step.strip_prefix("timer ")?;
    if let Some((timer, rest)) = timer.split_once(" fires") {
        return Some(format!("fires its {timer} timer{rest}"));
    }
    timer.rsplit_once(" in ").map(|(timer, delay)| format!("sets its {timer} timer to {delay}"))
}

fn with_verb(step: &str) -> Option<String> {
    let (arrow, rest) = step.split_once(' ')?;
    // Find the end of the list of receivers, which is the first space that does not follow a comma.
    let (end, _) = rest.match_indices(' ').find(|(at, _)| !rest[..*at].ends_with(','))?;
    let (peers, message) = (&rest[..end], rest[end + 1..].replace(" (cut)", " (link cut)"));
    // A request ID, such as `c1#2`, already includes the client's name, so do not print the name separately.
    let of_client = message.split_once(' ').filter(|(id, _)| id.starts_with(&format!("{peers}#")));
    Some(match (arrow, of_client) {
        ("->", Some((id, reply))) => format!("replies to {id}: {reply}"),
        ("->", None) => format!("sends to {peers}: {message}"),
        ("<=", Some((id, request))) => format!("receives request {id}: {request}"),
        ("<=" | "<-", _) => format!("receives from {peers}: {message}"),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arrows_become_verbs() {
        for (step, expected) in [
            ("<- A Vote(term 1, granted)", "receives from A: Vote(term 1, granted)"),
            ("-> A, B Ping (cut)", "sends to A, B: Ping (link cut)"),
            ("<= c1 c1#2 put x 1", "receives request c1#2: put x 1"),
            ("-> c1 c1#2 done", "replies to c1#2: done"),
            ("<= A c1#2 done", "receives from A: c1#2 done"),
            ("timer Election fires", "fires its Election timer"),
            ("timer Election in 100ms", "sets its Election timer to 100ms"),
            ("reached split_vote", "reaches coverage point split_vote"),
            ("starts", "starts"),
        ] {
            assert_eq!(with_verbs(step), expected);
        }
    }
}
