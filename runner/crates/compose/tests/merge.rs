//! Merges override files, base services and included projects. Each expectation is what Compose 5.5.1 prints for its `config`.

use std::fs;

use sim_compose::{Condition, MountSource, Project, Service};

const OVERRIDE: &str = "compose.override.yaml";
const WAITING: &str = "depends_on: {b: {condition: service_healthy}}";

#[test]
fn dependencies_are_merged_key_by_key() {
    for (later, expected) in [
        ("{b: {restart: true}}", Some(Condition::Healthy)),
        ("[b]", Some(Condition::Started)),
        ("!reset []", None),
        ("{b: !reset null}", None),
    ] {
        let service = overridden(WAITING, &format!("depends_on: {later}"));
        assert_eq!(service.dependencies.first().map(|it| it.1), expected, "{later}");
    }
    assert!(overridden("depends_on: [b]", "depends_on: {b: !reset null}").dependencies.is_empty());
}

#[test]
fn variables_are_merged_by_name() {
    for (earlier, later, expected) in [
        ("[X=1, Y=1]", "{Y: 2.10, Z: True}", "X=1 Y=2.1 Z=true"),
        ("{X: 1, Y: 1}", "{X: null}", "Y=1"),
        ("{X: 1, Y: 1}", "{X: !reset '${UNSET:?}'}", "Y=1"),
        ("{X: 1, Y: 1}", "!override [Z=1]", "Z=1"),
        ("{X: 1}", "null", "X=1"),
    ] {
        let [earlier, later] = [earlier, later].map(|it| format!("environment: {it}"));
        assert_eq!(variables(&overridden(&earlier, &later)), expected, "{later}");
    }
}

#[test]
fn commands_are_replaced_and_other_lists_are_joined() {
    let service = overridden(
        "command: [a], entrypoint: [b], healthcheck: {test: [CMD, c], retries: 2}, ports: ['1:1'], tmpfs: /a",
        "command: [d], entrypoint: null, healthcheck: {test: [CMD, e]}, ports: ['2:2'], tmpfs: /b",
    );
    assert_eq!((service.command.unwrap(), service.entrypoint), (vec!["d".to_owned()], None));
    let check = service.health_check.unwrap();
    assert_eq!((check.command.unwrap(), check.retries), (vec!["e".to_owned()], Some(2)));
    assert_eq!((service.published_ports.len(), service.mounts.len()), (2, 2));
    let hosts = overridden("extra_hosts: [h=10.0.0.1]", "extra_hosts: {h: [10.0.0.1, 10.0.0.2]}");
    assert_eq!(hosts.extra_hosts.len(), 2);
}

#[test]
fn a_replaced_value_is_not_refused() {
    let socket = "volumes: ['/var/run/docker.sock:/m', '/sys:/n']";
    let service = overridden(socket, "volumes: ['/dev/null:/m/', {type: tmpfs, target: /n}]");
    let sources = Vec::from_iter(service.mounts.into_iter().map(|it| it.source));
    assert_eq!(sources, [MountSource::Text(String::new()), MountSource::Memory]);
    assert!(overridden(socket, "volumes: !reset []").mounts.is_empty());
    assert_eq!(overridden(socket, "volumes: !override [/o]").mounts[0].target, "/o");
    let base = services("", "privileged: true");
    let project = read(&[("compose.yaml", &base), (OVERRIDE, "services: {b: !reset null}")]);
    assert_eq!(project.services.len(), 1);
}

#[test]
fn a_tag_also_discards_what_a_service_inherits() {
    let text = services("extends: b, ports: !override ['2:2']", "ports: ['1:1'], user: u");
    let a = read(&[("compose.yaml", &text)]).services.remove(0);
    assert_eq!((a.published_ports, a.user.as_deref()), ([(2, 2)].into(), Some("u")));
}

#[test]
fn override_files_are_found_as_in_compose() {
    let base = services("environment: [X=base]", "");
    let setting = |value| format!("services: {{a: {{environment: [X={value}]}}}}");
    let (yaml, yml, listed) = (setting("yaml"), setting("yml"), setting("listed"));
    let dot_env = (".env", "COMPOSE_FILE=compose.yaml:ci/more.yaml");
    for (files, expected) in [
        (&[(OVERRIDE, "# services:\n")][..], "X=base"),
        (&[(OVERRIDE, "services:\n  a:\n")], "X=base"),
        (&[(OVERRIDE, &*yaml), ("compose.override.yml", &*yml)], "X=yml"),
        (&[(OVERRIDE, &*yaml), ("ci/more.yaml", &*listed), dot_env], "X=listed"),
    ] {
        let project = read(&[files, &[("compose.yaml", &base)]].concat());
        assert_eq!((&*variables(&project.services[0]), &project.warnings[..]), (expected, &[][..]));
    }
}

#[test]
fn an_included_project_has_its_own_folder_and_variables() {
    let included =
        "services: {b: {image: i, env_file: b.env, environment: [INNER, 'BOTH=$BOTH', X=1]}}";
    let project = read(&[
        ("compose.yaml", "include: [sub/c.yaml]\nservices: {a: {image: i, environment: [INNER]}}"),
        (OVERRIDE, "services: {b: {environment: [X=2]}}"),
        (".env", "BOTH=outer"),
        ("sub/c.yaml", included),
        ("sub/.env", "BOTH=inner\nINNER=1"),
        ("sub/b.env", "FILE=1"),
    ]);
    let all = Vec::from_iter(project.services.iter().map(variables));
    assert_eq!(all, ["BOTH=outer FILE=1 INNER=1 X=2", ""]);
}

#[test]
fn an_override_keeps_the_condition_and_the_order_of_the_env_files() {
    let base = services(&format!("{WAITING}, env_file: [e, f]"), "");
    let files = [
        ("compose.yaml", &*base),
        (OVERRIDE, "services: {a: {depends_on: {b: {restart: true}}, env_file: e}}"),
        ("e", "X=e"),
        ("f", "X=f"),
    ];
    let a = read(&files).services.remove(0);
    assert_eq!((a.dependencies[0].1, &*variables(&a)), (Condition::Healthy, "X=f"));
}

fn services(a: &str, b: &str) -> String {
    format!("services: {{a: {{image: i, {a}}}, b: {{image: i, {b}}}}}")
}

/// Returns the service that has these keys in a file and in its override.
fn overridden(earlier: &str, later: &str) -> Service {
    let later = format!("services: {{a: {{{later}}}}}");
    read(&[("compose.yaml", &services(earlier, "")), (OVERRIDE, &later)]).services.remove(0)
}

fn variables(service: &Service) -> String {
    let assignments = service.environment.iter().map(|(name, value)| format!("{name}={value}"));
    Vec::from_iter(assignments).join(" ")
}

fn read(files: &[(&str, &str)]) -> Project {
    let folder = tempfile::tempdir().expect("a temporary folder");
    for (name, text) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a writable folder");
        fs::write(path, text).expect("a writable folder");
    }
    let (file, variables) = (folder.path().join("compose.yaml"), [].into());
    let overrides = Project::implied_overrides(&file, &variables);
    let inspection = Project::inspect(&file, &overrides, &variables, &Default::default());
    assert_eq!(inspection.refusals, []);
    inspection.project.expect("a project")
}
