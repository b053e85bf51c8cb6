//! Reads the TCP ports that a service publishes.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use crate::Diagnostic;
use crate::context::Context;
use crate::definition::Definition;
use crate::item::Item;

/// Returns the container's port for each port of the host.
pub(crate) fn read(
    cx: &mut Context,
    definition: &Definition,
) -> Result<BTreeMap<u16, u16>, Diagnostic> {
    let mut published = BTreeMap::new();
    for item in definition.items("ports")? {
        let (host, container, protocol) = parts(item);
        if !protocol.eq_ignore_ascii_case("tcp") {
            cx.ignore(&item.at, "`ports` other than TCP");
        } else if let Some((host, container)) = range(host).zip(range(container)) {
            cx.charge(container.len() * size_of::<(u16, u16)>(), &item.at)?;
            published.extend(host.zip(container));
        // Without a port of the host, Docker chooses one, which a script cannot know.
        } else if !host.is_empty() {
            cx.warn(&item.at, "an invalid entry of `ports` is ignored", "write `HOST:CONTAINER`");
        }
    }
    Ok(published)
}

/// Splits `[[ADDRESS:]HOST:]CONTAINER[/PROTOCOL]`, or the long syntax, into the two ports and the protocol.
fn parts(item: &Item) -> (&str, &str, &str) {
    if item.is_map() {
        let text = |key| item.get(key).and_then(|it| it.text().ok());
        let port = |key| text(key).unwrap_or_default();
        return (port("published"), port("target"), text("protocol").unwrap_or("tcp"));
    }
    let text = item.text().unwrap_or_default();
    let (ports, protocol) = text.split_once('/').unwrap_or((text, "tcp"));
    let mut ports = ports.rsplit(':');
    let container = ports.next().unwrap_or_default();
    (ports.next().unwrap_or_default(), container, protocol)
}

fn range(text: &str) -> Option<RangeInclusive<u16>> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    Some(first.parse().ok()?..=last.parse().ok()?)
}
