//! The beginning of `sim list PROTOCOL`: what the author of a scenario needs to know.

use sim_core::internal::engine::ProtocolMetadata;
use sim_run::scenario::usage::ProtocolUsage;
use sim_text::words::{WIDTH, wrapped};

use super::{HEADING, readme};

const OUTCOMES: &str = "`expect` takes a reply, `ok` (any reply but a failure), `answered` (any reply), \
    `refused` (certainly no effect), `no_reply` (it may still take effect) or `not_ok` (either of the last two). \
    A client gives up after `clients.timeout`, which is 1s by default. To send from a client instead of \
    `through` a node, write `by: c1`, and `clients: { count: 1 }`.";

/// Formats the requests, settings, roles, example and README of a protocol.
#[must_use]
pub fn lines(mut protocol: ProtocolUsage<'_>, width: usize) -> Vec<String> {
    let (metadata, mut page) =
        (protocol.metadata, Page { lines: Vec::new(), width: width.clamp(40, WIDTH) });
    page.text(0, &format!("{}: {}", metadata.name, metadata.guarantee));
    page.requests(&mut protocol);
    page.settings(&mut protocol);
    page.roles(metadata);
    if !metadata.usage.example.is_empty() {
        page.heading("Example (save it as my.yaml, and run `sim run my.yaml`)");
        page.lines.extend(metadata.usage.example.lines().map(String::from));
    }
    if let Some(text) = protocol.readme {
        page.lines.extend(readme::lines(text, page.width));
    }
    page.lines
}

struct Page {
    lines: Vec<String>,
    width: usize,
}

impl Page {
    fn heading(&mut self, title: &str) {
        self.lines.extend([String::new(), format!("{HEADING}{title}{HEADING:#}")]);
    }

    fn text(&mut self, indent: usize, text: &str) {
        let rows = wrapped(text, self.width - indent).into_iter().filter(|row| !row.is_empty());
        self.lines.extend(rows.map(|row| format!("{:indent$}{row}", "")));
    }

    fn names(&mut self, label: &str, names: &[&str]) {
        if !names.is_empty() {
            self.text(2, &format!("{label}: {}", names.join(", ")));
        }
    }

    fn requests(&mut self, protocol: &mut ProtocolUsage<'_>) {
        let metadata = protocol.metadata;
        if metadata.operations.is_empty() && metadata.usage.requests.is_empty() {
            return;
        }
        self.heading(
            "Requests (use `script: [{ at: 1s, through: A, do: REQUEST, expect: REPLY }]`)",
        );
        for usage in metadata.usage.requests {
            let replies = usage.replies.iter().map(|reply| match protocol.is_failure(reply) {
                Some(true) => format!("{} (a failure)", quoted(reply)),
                _ => quoted(reply),
            });
            let replies = replies.collect::<Vec<_>>().join(" | ");
            let replies = if replies.is_empty() { "ok" } else { &replies };
            self.text(2, &format!("{} -> {replies}", quoted(usage.request)));
            self.text(6, usage.about);
        }
        if metadata.usage.requests.is_empty() {
            for (key, syntax) in ["do", "expect"].into_iter().zip(protocol.syntax()) {
                self.text(
                    2,
                    &syntax.map(|syntax| format!("`{key}`: {syntax}")).unwrap_or_default(),
                );
            }
        }
        self.lines.push(String::new());
        self.text(2, OUTCOMES);
        let (usual, others) = metadata.operations.split_at(metadata.usual_operations);
        self.names("Random `clients` send", usual);
        self.names("Their `mix` can also name", others);
    }

    fn settings(&mut self, protocol: &mut ProtocolUsage<'_>) {
        let declared = protocol.metadata.usage.settings;
        let mut others = protocol.setting_names();
        others.retain(|name| declared.iter().all(|setting| setting.name != *name));
        if declared.is_empty() && others.is_empty() {
            return;
        }
        self.heading("Settings and their defaults (use `config: { NAME: VALUE }`)");
        for setting in declared {
            let scope = if setting.is_per_node { " (per node)" } else { "" };
            self.text(2, &format!("{}: {}{scope}", setting.name, setting.default));
            self.text(6, setting.about);
        }
        for name in others {
            let default = protocol.printed_default(name).map(|value| format!(": {value}"));
            self.text(2, &format!("{name}{}", default.unwrap_or_default()));
        }
        if declared.iter().any(|setting| setting.is_per_node) {
            self.text(2, "For one node, write `nodes: [A, { name: B, config: { NAME: VALUE } }]`.");
        }
    }

    fn roles(&mut self, metadata: &ProtocolMetadata) {
        self.heading("Nodes and roles (`nodes: 3` names the nodes A, B and C)");
        self.text(2, metadata.usage.nodes);
        self.names("Roles, as in `crash: ROLE`", metadata.roles);
        let embedded = metadata.embedded_messages.iter().map(String::as_str);
        let messages: Vec<&str> = metadata.messages.iter().copied().chain(embedded).collect();
        self.names("Messages, as in `when: { message: NAME }`", &messages);
        self.names("Timers, as in `when: { step: timer NAME }`", metadata.timers);
    }
}

/// Adds the quotes that YAML needs inside `{ }`.
fn quoted(text: &str) -> String {
    if text.contains([',', '#', '[', '{']) { format!("{text:?}") } else { text.to_owned() }
}
