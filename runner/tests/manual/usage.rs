//! Tests that what each protocol declares for `sim list` is complete, and agrees with its parsers and its defaults.

use sim_run::scenario::usage::ProtocolUsage;
use sim_runner::Catalogue;

/// Calls `test` with each protocol. The manual describes the requests and settings of programs.
fn for_each_protocol(test: impl Fn(&str, ProtocolUsage<'_>)) {
    let catalogue = Catalogue::standard();
    for name in catalogue.entries().map(|entry| entry.metadata.name) {
        let protocol = catalogue.usage_of(name).expect("the protocol is in the catalogue");
        if !protocol.metadata.runs_programs {
            test(name, protocol);
        }
    }
}

#[test]
fn every_request_is_declared_and_can_be_written_as_it_is_listed() {
    for_each_protocol(|name, mut protocol| {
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
            for reply in usage.replies {
                assert!(protocol.is_failure(reply).is_some(), "{name} does not accept `{reply}`");
            }
        }
    });
}

#[test]
fn every_setting_is_declared_with_its_default() {
    for_each_protocol(|name, mut protocol| {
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
        }
    });
}

#[test]
fn every_readme_has_assumptions_and_references_and_can_be_printed() {
    for_each_protocol(|name, protocol| {
        assert!(!protocol.metadata.usage.example.is_empty(), "{name} has no example");
        let readme = protocol.readme.unwrap_or_else(|| panic!("{name} has no README"));
        assert!(readme.starts_with(&format!("# {name}\n")), "{name} has another title");
        let text = sim_view::listing::protocol::lines(protocol, 80).join("\n");
        for heading in ["Assumptions", "References"] {
            assert!(readme.contains(&format!("\n## {heading}\n\n")), "{name} lacks {heading}");
            assert!(text.contains(heading), "`sim list {name}` lacks {heading}");
        }
        assert!(!text.contains("]("), "`sim list {name}` shows the markup of a link");
        for markup in ["\n|", "\n###", "**"] {
            assert!(!readme.contains(markup), "{name}: `sim list` cannot print {markup:?}");
        }
    });
}
