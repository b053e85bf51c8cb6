//! Tests that what each protocol declares for `sim list` agrees with its parsers, its defaults and its page.

use sim_run::scenario::usage::ProtocolUsage;
use sim_runner::Catalogue;

use crate::read;

/// Calls `test` with each protocol and its page. The requests and settings of programs have pages of another form.
fn for_each_protocol(test: impl Fn(&str, ProtocolUsage<'_>, &str)) {
    let catalogue = Catalogue::standard();
    for name in catalogue.entries().map(|entry| entry.metadata.name) {
        let protocol = catalogue.usage_of(name).expect("the protocol is in the catalogue");
        if !protocol.metadata.runs_programs {
            test(name, protocol, &read(&format!("docs/reference/protocols/{name}.md")));
        }
    }
}

#[test]
fn every_request_is_declared_and_can_be_written_as_it_is_listed() {
    for_each_protocol(|name, mut protocol, page| {
        let requests = protocol.metadata.usage.requests;
        for operation in protocol.metadata.operations {
            let verb = operation.split([' ', '_']).next();
            assert!(
                requests.iter().any(|it| it.request.split(' ').next() == verb),
                "{name}: {operation}"
            );
        }
        for usage in requests {
            assert!(protocol.accepts(usage.request), "{name}: {}", usage.request);
            let replies = if usage.replies.is_empty() { &["ok"] } else { usage.replies };
            let replies = replies.iter().map(|reply| match protocol.is_failure(reply) {
                Some(true) => format!("`{reply}` (a failure)"),
                Some(false) => format!("`{reply}`"),
                None => panic!("{name} does not accept the reply `{reply}`"),
            });
            let replies = replies.collect::<Vec<_>>().join(", ");
            let row = format!("| `{}` | {replies} | {} |", usage.request, usage.about);
            assert!(page.contains(&row), "the page of {name} lacks this row:\n{row}");
        }
    });
}

#[test]
fn every_setting_is_declared_with_its_default() {
    for_each_protocol(|name, mut protocol, page| {
        let settings = protocol.metadata.usage.settings;
        let mut declared: Vec<&str> = settings.iter().map(|setting| setting.name).collect();
        let mut accepted = protocol.setting_names();
        declared.sort_unstable();
        accepted.sort_unstable();
        assert_eq!(declared, accepted, "{name}");
        for setting in settings {
            let (key, default) = (setting.name, setting.default);
            // Only a setting that is unset by default may describe its default in words.
            let is_unset = protocol.printed_default(key).is_none_or(|value| value == "not set");
            assert!(protocol.is_default(key, default).unwrap_or(is_unset), "{name}: {key}");
            let scope = if setting.is_per_node { " (per node)" } else { "" };
            let row = format!("| {key}{scope} | {default} |");
            assert!(page.replace('`', "").contains(&row), "the page of {name} lacks {row}");
        }
    });
}

#[test]
fn every_page_shows_the_example() {
    for_each_protocol(|name, protocol, page| {
        assert!(
            page.contains(&format!("```yaml\n{}```", protocol.metadata.usage.example)),
            "{name}"
        );
    });
}
