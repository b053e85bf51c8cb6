//! Tells the runner what a server takes from its config, and which settings are probably mistakes.

use regex_lite::Regex;
use sim_core::NodeId;
use sim_core::internal::hash;
use sim_core::internal::subject::MachinePrograms;
use sim_core::subject::{ConfigDiagnosticKind, ConfigDiagnostics};
use sim_probe::test_kind::TestKind;
use sim_text::secrets;

use super::LaunchPlan;
use super::plan::directories_of;
use crate::linux::Config;

pub(super) fn report(review: &mut ConfigDiagnostics<'_, Config>, node: NodeId, plan: &LaunchPlan) {
    let config = review.cluster().config(node);
    let names =
        |patterns: &[(&'static str, Regex)]| patterns.iter().map(|(name, _)| *name).collect();
    let server = plan.server.as_ref().map(|server| server.executable.path());
    // A script is named as written, because the file that is executed is its interpreter.
    let script = config.command.as_deref().filter(|_| server == Some("/usr/bin/env"));
    let program = plan
        .image_name
        .as_deref()
        .or(script)
        .or(server)
        .or(config.client.as_deref())
        .or(config.workload.as_deref())
        .or_else(|| {
            config.test.iter().chain(config.tests.values()).next().map(|test| test.run.as_str())
        })
        .unwrap_or_default()
        .trim();
    for fact in [
        ConfigDiagnosticKind::Machine(programs_of(config, plan)),
        ConfigDiagnosticKind::UsedVariables { key: "vars", names: plan.used_variables.clone() },
        ConfigDiagnosticKind::LogPatterns {
            roles: names(&plan.roles),
            points: names(&plan.points),
        },
        ConfigDiagnosticKind::NativeProgram { path: secrets::masked(program).into_owned() },
    ] {
        review.remark(node, fact, "");
    }
    if let Some(period) = plan.stop_grace_period() {
        review.remark(node, ConfigDiagnosticKind::StopGracePeriod(period), "");
    }
    if plan.service.is_none() {
        review.remark(
            node,
            ConfigDiagnosticKind::SetOnce { key: "address", hash: hash::content(&config.address) },
            "only a service of a compose file can return with a new address; remove this key",
        );
    }

    review.remark(
        node,
        ConfigDiagnosticKind::Ignored { key: "allowed_lock_waits" },
        "a thread that waits for a lock only fails a run if it is in a proven deadlock",
    );
    for upgrade in plan.actions.values().filter_map(|action| action.upgrade.as_ref()) {
        review.remark(
            node,
            ConfigDiagnosticKind::NativeProgram { path: upgrade.executable.path().into() },
            "",
        );
    }

    let exists = |pattern: &str| {
        directories_of(&config.folders, pattern)
            .is_ok_and(|found| found.iter().any(|it| it.is_dir()))
    };
    for missing in config.path.iter().filter(|pattern| !exists(pattern)) {
        let what = format!("`{missing}`, which `config.path` lists, is not a directory");
        let fix = "correct or remove it".to_owned();
        // A pattern only says where some hosts keep the server. A plain path chooses the version to test.
        let kind = match server {
            _ if !missing.contains('*') => ConfigDiagnosticKind::Unusable { key: "path", fix },
            Some(server) => {
                let fix = format!("{fix}; the program that runs is {server}");
                ConfigDiagnosticKind::Suspicious { key: "path", fix }
            }
            None => continue,
        };
        review.remark(node, kind, &what);
    }

    let cluster = review.cluster();
    let has_sdk = (0..cluster.size()).any(|node| cluster.config(NodeId(node)).listens_to_sdks());
    let mut warn = |key, what: String, fix| {
        review.remark(node, ConfigDiagnosticKind::Suspicious { key, fix }, &what);
    };
    for (key, patterns) in [
        ("optional_assertions", &config.optional_assertions),
        ("known_failures", &config.known_failures),
    ] {
        if !has_sdk && !plan.cluster.has_startup() && !patterns.is_empty() {
            let what = format!("`{key}` has no effect, because no node listens to an SDK");
            warn(key, what, "set `config.antithesis: true`".into());
        }
    }
    if config.reuse_first_start && !plan.cluster.is_project {
        let what = "`reuse_first_start` has no effect, because there is no compose project";
        warn(
            "reuse_first_start",
            what.into(),
            "remove it; the first start of a server is always reused".into(),
        );
    }
    if !config.from_environment.is_empty() && !plan.cluster.is_project {
        let what = "`from_environment` has no effect, because there is no compose project";
        warn("from_environment", what.into(), "remove it".into());
    }
    if config.start_delay.is_some() && !plan.cluster.is_project {
        let what = "`start_delay` has no effect, because there is no compose project";
        warn("start_delay", what.into(), "remove it".into());
    }
    for (key, is_set, applies) in [
        ("test_interval", config.test_interval.is_some(), plan.cluster.has_scheduled_tests),
        ("test_timeout", config.test_timeout.is_some(), plan.cluster.has_test_commands),
        ("setup_complete", config.setup_complete.is_some(), plan.cluster.has_startup()),
    ] {
        if is_set && !applies {
            warn(
                key,
                format!("`{key}` has no effect, because there are no test commands"),
                "remove it".into(),
            );
        }
    }
    if let Some(word) = shell_syntax(config, plan) {
        let what =
            format!("`{word}` is passed to the server literally, because no shell runs `command`");
        warn("command", what, "run the command with `sh -c`, or quote this argument".into());
    }
}

fn programs_of(config: &Config, plan: &LaunchPlan) -> MachinePrograms {
    let mut programs = MachinePrograms::default();
    programs.has_command = plan.server.is_some();
    programs.has_client = plan.client.is_some();
    programs.has_crash_test = plan.crash_test.is_some();
    programs.awaits_line = config.done.is_some() || config.progress.is_some();
    programs.has_scheduled_tests = plan.cluster.has_scheduled_tests;
    programs.has_awaited_test = plan.has_smoke_test()
        || plan.tests.iter().any(|it| it.kind == TestKind::Plain || it.kind.is_final());
    programs
}

/// Finds an unquoted argument of the server that a shell would have interpreted.
fn shell_syntax<'a>(config: &'a Config, plan: &LaunchPlan) -> Option<&'a str> {
    const OPERATORS: [&str; 8] = [">", ">>", "<", "|", "||", "&", "&&", ";"];
    // A word that merely starts with `>` may be intended: Redis writes passwords that way.
    const PREFIXES: [&str; 4] = ["2>", "&>", ">/", "~/"];
    let is_syntax = |word: &&str| {
        OPERATORS.contains(word)
            || PREFIXES.iter().any(|prefix| word.starts_with(prefix))
            || word.trim_end_matches('$').contains('$')
    };
    let arguments = &plan.server.as_ref()?.arguments;
    let mut words = config.command.as_ref()?.split_whitespace().filter(is_syntax);
    words.find(|word| arguments.iter().any(|argument| argument == word))
}
