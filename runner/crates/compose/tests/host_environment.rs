//! Tests which variables a project takes from the environment.

use std::fs;

use sim_compose::{HostEnvironment, Inspection, MountSource, Project};

#[test]
fn only_a_reference_without_a_default_reads_the_environment() {
    for (template, expected, inherited) in [
        ("$A ${B} ${C:?} ${D:+x}", "a b c x", "A B C D"),
        ("${A:-x} ${B-y}", "x y", ""),
        ("${A:-x} ${A}", "a a", "A"),
        ("${A:-${B}}", "b", "B"),
        ("$GIVEN $DOT", "given dot", ""),
        ("x$COMPOSE_PROFILES", "x", ""),
    ] {
        let inspection = inspect(&format!("user: '{template}'"), "DOT=dot", &[]);
        assert_eq!(names(&inspection), inherited, "{template}");
        assert_eq!(inspection.project.unwrap().services[0].user.as_deref(), Some(expected));
    }
}

#[test]
fn names_without_values_and_secrets_are_inherited() {
    let inspection = inspect("environment: [A], secrets: [s], env_file: .env", "C\nD=x\nE=$D", &[]);
    assert_eq!(names(&inspection), "A B C");
    let service = &inspection.project.unwrap().services[0];
    assert_eq!(Vec::from_iter(service.environment.values()), ["a", "c", "x", "x"]);
    assert_eq!(service.mounts[0].source, MountSource::Text("b".into()));
}

#[test]
fn a_missing_variable_is_refused_with_advice_that_works() {
    for (keys, required, fix) in [
        ("user: '${NO:?}'", &[][..], "set it in the environment, or in `.env`"),
        ("user: $NO", &["NO"], "set it in the environment, or in `.env`"),
        ("user: '${COMPOSE_PROFILES:?}'", &[], "set it in `.env`"),
    ] {
        let refusals = inspect(keys, "", required).refusals;
        assert!(refusals.len() == 1 && refusals[0].fix.starts_with(fix), "{refusals:?}");
    }
    assert_eq!(inspect("user: $A$NO", "NO=1", &["A", "NO"]).refusals, []);
}

fn names(inspection: &Inspection) -> String {
    Vec::from_iter(inspection.inherited.keys().cloned()).join(" ")
}

fn inspect(keys: &str, dot_env: &str, required: &[&str]) -> Inspection {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let file = folder.path().join("compose.yaml");
    let text = format!("services: {{a: {{image: i, {keys}}}}}\nsecrets: {{s: {{environment: B}}}}");
    fs::write(&file, text).expect("a writable folder");
    fs::write(folder.path().join(".env"), dot_env).expect("a writable folder");
    let values = [("A", "a"), ("B", "b"), ("C", "c"), ("D", "d")];
    let others = ["GIVEN", "DOT", "COMPOSE_PROFILES"].map(|name| (name, "shell"));
    let environment = HostEnvironment {
        values: values.into_iter().chain(others).map(|(a, b)| (a.into(), b.into())).collect(),
        required: required.iter().map(|it| (*it).into()).collect(),
    };
    Project::inspect(&file, &[], &[("GIVEN".into(), "given".into())].into(), &environment)
}
