//! Reads small projects from temporary folders.

use std::fs;
use std::time::Duration;

use sim_compose::{Condition, Diagnostic, MountSource, Project, RestartPolicy, Service};

#[test]
fn variables_are_substituted() {
    for (template, expected) in [
        ("$SET.${SET}$UNSET", "yes.yes"),
        ("$$SET $1 $", "$SET $1 $"),
        ("${EMPTY-a}${EMPTY:-b}${UNSET-c}", "bc"),
        ("${EMPTY+a}${EMPTY:+b}${UNSET+c}", "a"),
        ("${UNSET:-{${SET}}}${SET:-${UNSET:?}}", "{yes}yes"),
    ] {
        assert_eq!(service(&format!("user: '{template}'")).user.unwrap(), expected);
    }
}

#[test]
fn explicit_values_override_files() {
    let files = [
        (".env", "SET=no\nDOT=$SET"),
        ("a.env", "export A='$DOT'\nB=\"$DOT\\n\" # note\nC=1\nD=1"),
    ];
    let text = "services: {a: {image: i, env_file: a.env, environment: {C: 1.10, D: null}}}";
    let project = read(text, &files).unwrap();
    let values: Vec<_> = project.services[0].environment.values().collect();
    assert_eq!(values, ["$DOT", "yes\n", "1.1"]);
    assert_eq!(project.files.len(), 3);
    assert!(project.used_variables.contains("SET"));
}

#[test]
fn commands_are_ready_to_execute() {
    assert_eq!(
        service(r#"command: 'a #b "c d" "" && e'"#).command.unwrap(),
        ["a", "#b", "c d", ""]
    );
    let check =
        service("healthcheck: {test: a b, interval: 1m1.5s, timeout: 0s}").health_check.unwrap();
    assert_eq!(check.command.unwrap(), ["/bin/sh", "-c", "a b"]);
    assert_eq!((check.interval, check.timeout), (Some(Duration::from_millis(61_500)), None));
}

#[test]
fn services_inherit_keys_and_follow_profiles() {
    let text = "
name: shop
x-common: &common {restart: 'on-failure:2'}
services:
  web: {<<: *common, build: ., links: ['db:sql'], depends_on: {db: {condition: service_healthy}}}
  db: {extends: {file: base.yaml, service: base}, user: b}
  debug: {image: i, privileged: true, profiles: [debug]}";
    let base = ("base.yaml", "services: {base: {image: i, user: a}}");
    let [web, db] = &read(text, &[base]).unwrap().services[..] else { panic!("two services") };
    assert_eq!((&*web.image, web.restart), ("shop-web", RestartPolicy::OnFailure(Some(2))));
    assert_eq!(web.dependencies, [("db".into(), Condition::Healthy)]);
    assert_eq!((&*db.image, db.user.as_deref(), &*db.aliases[0]), ("i", Some("b"), "sql"));
    assert!(read(text, &[base, (".env", "COMPOSE_PROFILES=a,debug")]).is_err());
}

#[test]
fn mounts_are_normalised_and_sorted() {
    let mounts = service("volumes: ['v:/x/../b/:ro'], tmpfs: /a, secrets: [s]").mounts;
    let mounts: Vec<_> =
        mounts.iter().map(|m| (&*m.target, m.source.clone(), m.is_read_only)).collect();
    assert_eq!(
        mounts,
        [
            ("/a", MountSource::Memory, false),
            ("/b", MountSource::Volume, true),
            ("/run/secrets/s", MountSource::Text("yes".into()), true)
        ]
    );
}

#[test]
fn warnings_have_a_position_and_a_count_in_each_encoding() {
    let service = "{image: i, cpuset: '0', labels: [a], build: ., user: $NO, ports: ['1:1/udp']}";
    let text = format!("\u{feff}services:\r\n  a: {service}\r\n  b: {service}\r\n");
    let utf16 = |bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(bytes).collect::<Vec<_>>();
    for bytes in [utf16(u16::to_le_bytes), utf16(u16::to_be_bytes), text.clone().into_bytes()] {
        let Project { warnings, not_simulated, .. } = read(bytes, &[]).unwrap();
        assert!(
            warnings[0]
                .what
                .ends_with(":2:59: the variable `NO` is not set, so it is empty (2 times)"),
            "{warnings:?}"
        );
        let names = Vec::from_iter(not_simulated.iter().map(|it| &it.name));
        assert_eq!(names, ["`cpuset`", "`ports` other than TCP"]);
        assert!(not_simulated[0].file.ends_with("compose.yaml") && not_simulated[0].line == 2);
    }
}

#[test]
fn refusals_name_the_problem() {
    for (keys, expected) in [
        ("enviroment: []", "did you mean `environment`?"),
        ("healthcheck: {retires: 1}", "did you mean `retries`?"),
        ("depends_on: [c]", "`c` is not declared"),
        ("depends_on: [b]", "a -> b -> a"),
        ("extends: a", "cycle"),
        ("user: '${EMPTY:?why}'", "no value: why"),
        ("user: '${Aé}'", "invalid reference"),
        ("user: !rest null", "unknown tag `!rest`"),
        ("env_file: absent", "cannot read"),
        ("networks: {default: {ipv4_address: 10.0.0.2}}", "both have the address"),
        ("volumes: ['./docker.sock:/s:ro']", "socket"),
        ("cap_add: [cap_net_admin]", "capability"),
        ("pid: 'service:b'", "namespace"),
        ("deploy: {replicas: 2}", "must be 1"),
    ] {
        let error = read(project(keys), &[]).unwrap_err();
        assert!(error.what.contains(expected) || error.fix.contains(expected), "{error:?}");
    }
    assert!(read("include: [compose.yaml]", &[]).unwrap_err().what.contains("cycle"));
    assert!(read("services:", &[]).unwrap_err().what.contains("`services` is empty"));
    assert!(read("# nothing", &[]).unwrap_err().what.contains("not a compose file"));
}

#[test]
fn syntax_errors_are_worded_for_compose_files_and_quote_keys_as_they_are() {
    let deep = format!("user: {}", "[".repeat(300));
    for (text, what, fix) in [
        (
            project("labels: {scenario_file: a, scenario_file: b}"),
            "`scenario_file` is set twice",
            "unique",
        ),
        (project(&deep), "the compose file is nested too deeply", "64 levels"),
        ("services: {}\n---\nservices: {}".into(), "a second YAML document", "`config.compose`"),
        ("services: [a}".into(), "not valid YAML: mismatched", "`docker compose config`"),
    ] {
        let error = read(text, &[]).unwrap_err();
        assert!(error.what.contains(what) && error.fix.contains(fix), "{error:?}");
    }
}

#[test]
fn all_refusals_are_listed() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("compose.yaml");
    let inspect = |keys: &str| {
        fs::write(&file, project(keys)).unwrap();
        Project::inspect(&file, &[], &[].into(), &Default::default())
    };
    let inspection = inspect("privileged: true, pid: host, env_file: no, volumes: ['/sys:/s']");
    assert_eq!(inspection.refusals.len(), 4, "{:?}", inspection.refusals);
    assert_eq!(inspection.project.unwrap().services[0].image, "i");
    assert_eq!(inspect("user: '${A:?}${B:?}${A:?}', volumes: ['${A:?}:/a']").refusals.len(), 2);
}

#[test]
fn storage_is_shared_if_another_service_can_write_it() {
    for (mount, is_shared, path) in [
        ("v:/v", true, ""),
        ("v:/v:ro", false, ""),
        ("./x/../shared/inner:/v", true, "/inner"),
        ("${PWD}/shared/a/b:/v", true, "/a/b"),
        ("./shared-not:/v", false, ""),
    ] {
        let project = read(project(&format!("volumes: ['{mount}']")), &[]).unwrap();
        let part = project.services[0].mounts[0].part.clone().unwrap();
        assert_eq!(
            (project.volumes[part.index].is_shared, &*part.path),
            (is_shared, path),
            "{mount}"
        );
        assert_eq!(part.copies_image, mount.starts_with('v'));
    }
    let part = service("volumes: ['v:/v:ro,nocopy']").mounts.remove(0).part.unwrap();
    assert!(!part.copies_image);
}

#[test]
fn published_ports_have_several_forms() {
    let ports = "ports: [80, '81:1', '[::1]:82-83:2-3/tcp', '84-89:4', '85:5/udp', {published: 86, target: 6}]";
    assert_eq!(
        service(ports).published_ports,
        [(81, 1), (82, 2), (83, 3), (84, 4), (86, 6)].into()
    );
}

#[test]
fn an_override_file_is_merged() {
    let text = "
services:
  a: {user: b, environment: {B: 2}, volumes: ['w:/v']}
  c: {image: j}
volumes: {w: null}";
    let base = project("user: a, environment: {A: 1}, volumes: ['v:/v']");
    let project = read(base, &[("compose.override.yml", text)]).unwrap();
    let [a, _, c] = &project.services[..] else { panic!("three services") };
    assert_eq!((&*a.image, a.user.as_deref(), a.environment.len()), ("i", Some("b"), 2));
    assert_eq!(project.volumes[a.mounts[0].part.as_ref().unwrap().index].name, "w");
    assert_eq!(c.image, "j");
}

#[test]
fn only_the_comments_of_an_env_file_may_have_another_encoding() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("compose.yaml");
    fs::write(&file, "services: {a: {image: i, env_file: .env}}").unwrap();
    let read = |bytes: &[u8]| {
        fs::write(folder.path().join(".env"), bytes).unwrap();
        Project::read(&file, &[].into())
    };
    assert_eq!(read(b"# caf\xe9\nA=1 # \xe9\n").unwrap().services[0].environment["A"], "1");
    assert!(read(b"A=caf\xe9\n").unwrap_err().what.ends_with("the value of `A` is not UTF-8"));
}

#[test]
fn sizes_are_bounded() {
    assert!(read("#".repeat(2 << 20), &[]).unwrap_err().what.contains("1 MiB"));
    let doubling = "A=x$A$A\n".repeat(64);
    let nested = format!("A={}{}", "${B-".repeat(999), "}".repeat(999));
    for text in [doubling, nested] {
        assert!(read(project(""), &[(".env", &text)]).is_err());
    }
}

fn service(keys: &str) -> Service {
    read(project(keys), &[]).expect("a valid project").services.remove(0)
}

fn project(keys: &str) -> String {
    format!(
        "
services:
  a: {{image: i, {keys}}}
  b:
    image: i
    depends_on: [a]
    volumes: ['v:/v:ro', './shared:/shared:ro']
    networks: {{default: {{ipv4_address: 10.0.0.2}}}}
volumes: {{v: null}}
secrets: {{s: {{environment: SET}}}}"
    )
}

fn read(contents: impl AsRef<[u8]>, files: &[(&str, &str)]) -> Result<Project, Diagnostic> {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let file = folder.path().join("compose.yaml");
    fs::write(&file, contents).expect("a writable folder");
    for (name, text) in files {
        fs::write(folder.path().join(name), text).expect("a writable folder");
    }
    Project::read(&file, &[("SET".into(), "yes".into()), ("EMPTY".into(), String::new())].into())
}
