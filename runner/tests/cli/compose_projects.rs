//! Tests what the services of a compose project have in common: their volumes, their network and their first start.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

mod health_checks;
mod hooks;
mod life_cycle;
mod reboots;
mod restart_policies;
mod shared_volumes;

use super::containers::{CRASH, expect, project};
use super::sandbox::Sandbox;

/// Creates a project with the services `db` and `web`, which have these keys, and with the volume `v`.
fn two_services(db: &str, web: &str) -> Sandbox {
    let sandbox = project("");
    let service = |keys| format!("{{ <<: *usual, {keys} }}");
    let text = format!(
        "name: shop\nx-usual: &usual {{ image: tools, command: sleep 999 }}\n\
         services:\n  db: {}\n  web: {}\nvolumes: {{ v: {{}} }}\n",
        service(db),
        service(web)
    );
    sandbox.write("compose.yaml", &text);
    sandbox
}

/// Returns the override that adds a test command on a service.
fn script(service: &str, name: &str, text: &str) -> String {
    let line = serde_json::json!(format!("sh -exc '{text}'"));
    format!("config.tests.{name}={{ on: {service}, run: {line} }}")
}

#[test]
#[ignore = "needs ptrace"]
fn a_shared_volume_starts_with_the_image_and_survives_a_power_cut_under_ptrace() {
    let sandbox = &two_services("volumes: ['v:/etc/app']", "volumes: ['v:/media:ro']");
    let write = script("db", "first_write", "cd /etc/app; echo new >>a; mv b d; rm c; sync");
    let read = script(
        "web",
        "finally_read",
        r#"cd /media; test "$(echo * $(cat a))" = "a d old new"; if touch e; then exit 1; fi"#,
    );
    expect(sandbox, &[CRASH, &write, &read], 0, "never full, wiped or corrupted: `v`");
    expect(sandbox, &[CRASH, &read], 1, "finally_read on web failed");
}

#[test]
#[ignore = "needs ptrace"]
fn a_file_of_the_project_does_not_replace_a_program_of_a_container_under_ptrace() {
    let sandbox = &project("command: sleep 999");
    sandbox.write("ls", "#!/bin/sh\nexit 0");
    sandbox.shell("chmod +x ls").assert_code(0);
    let check = |program| format!("config.tests.finally_a={{ on: db, run: {program} /missing }}");
    expect(sandbox, &[&check("ls")], 1, "finally_a on db failed");
    expect(sandbox, &[&check("./ls")], 0, "PASSED");
}

#[test]
fn a_refused_project_makes_no_service_an_unknown_node() {
    let sandbox = Sandbox::new();
    sandbox.write("compose.yaml", "services: { db: { image: tools, healtcheck: {} } }");
    let scenario =
        "protocol: linux\nconfig: { compose: compose.yaml }\nfaults: [{ kill: db, at: 1s }]";
    sandbox.write("a.yaml", scenario);
    let error = sandbox.sim(&["run", "a.yaml"]).assert_code(2).err;
    assert!(error.contains("`healthcheck`") && !error.contains("unknown node"), "{error}");
}

#[test]
#[ignore = "needs ptrace"]
fn mounts_inside_a_shared_folder_stay_private_under_ptrace() {
    let sandbox = &two_services(
        "volumes: ['./src:/etc/new', '/etc/new/own'], tmpfs: /etc/new/memory",
        "volumes: ['./src:/src', './src/note:/note']",
    );
    sandbox.shell("mkdir src; echo old >src/note").assert_code(0);
    let write = script("db", "first_write", "cd /etc/new; touch own/a memory/a; echo new >note");
    let read = script(
        "web",
        "finally_read",
        r#"test "$(echo $(ls /src/*/ | cat) $(cat /note))" = "/src/memory/: /src/own/: new""#,
    );
    expect(sandbox, &[&write, &read], 0, "PASSED");
    assert_eq!(sandbox.read("src/note"), "old\n");
}

#[test]
#[ignore = "needs ptrace"]
fn a_volume_inside_a_bind_mount_has_the_files_of_the_image_under_ptrace() {
    let sandbox = &project("command: sleep 999, volumes: ['./src:/etc', /etc/app]");
    sandbox.shell("mkdir src; touch src/note").assert_code(0);
    let read = script("db", "finally_read", "ls /etc/note /etc/app/a; test ! -e /etc/key");
    expect(sandbox, &[&read], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn two_services_cannot_lock_the_same_file_at_once_under_ptrace() {
    let sandbox =
        &two_services("volumes: ['v:/v'], command: flock /v/held sleep 999", "volumes: ['v:/v']");
    let (first, last) = (script("db", "first_lock", "flock /v/free ls"), |file| {
        script("web", "finally_lock", &format!("flock -n /v/{file} ls"))
    });
    expect(sandbox, &[&first, &last("free")], 0, "PASSED");
    expect(sandbox, &[&first, &last("held")], 3, "web and db both lock /v/held");
}

#[test]
#[ignore = "needs ptrace"]
fn a_bind_mount_hides_results_but_not_the_files_beside_them_under_ptrace() {
    let sandbox = &project("command: sleep 999, volumes: ['./src:/src']");
    sandbox.shell("mkdir -p src/empty src/night src/own; touch src/own/note").assert_code(0);
    let list = r#"cd /src; test "$(echo $(ls -A) $(ls -A own))" = "empty own note""#;
    let list = script("db", "finally_list", list);
    for out in ["src/night", "src/new/deep", "src/own", "src/night"] {
        sandbox.sim(&["run", "a.yaml", "--set", &list, "--out", out]).assert_code(0);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_wall_clock_steps_back_to_before_the_start_under_ptrace() {
    let sandbox = &project("command: sleep 999");
    let jump = "faults=[{ clock_jump: db, by: -48h, at: 1s }]";
    let check = "a=$(date +%s); sleep 1; touch /tmp/f; test $(($(date +%s) - a)) = 1; \
                 test $(date +%F):$(date -r /tmp/f +%F) = 2025-12-30:2025-12-30";
    let check = script("db", "finally_date", check);
    expect(sandbox, &[jump, &check], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn published_ports_names_and_ipv6_sockets_work_under_ptrace() {
    let sandbox = &two_services(
        "command: /bin/network serve, ports: ['8080:80'], hostname: box",
        "hostname: box",
    );
    sandbox.write("network.c", include_str!("compose_projects/network.c"));
    sandbox.shell("cc -o network network.c && cp network images/tools/bin").assert_code(0);
    let names = "network ipv6; test $(cat /etc/hostname) = box; getent ahostsv4 shop-db-1; \
                 getent ahostsv4 db.shop_default; if getent ahostsv4 other; then exit 1; fi";
    expect(sandbox, &[&script("web", "finally_names", names)], 0, "PASSED");

    let command = |name, line| format!("config.tests.{name}=./network {line}");
    let check = command("finally_get", "require 8080");
    expect(sandbox, &[&check, &command("parallel_driver_get", "try 8080")], 0, "PASSED");
    expect(sandbox, &[&command("finally_get", "require 80")], 1, "not ok connect4");
    let wrong = command("parallel_driver_get", "try 9090");
    let reason = "never connected to a service; it tried 127.0.0.1:9090";
    expect(sandbox, &[&check, &wrong], 3, reason);
    expect(sandbox, &[&check, &wrong, "faults.each=1s"], 3, reason);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn an_explanation_shows_a_retry_and_its_reason_under_ptrace() {
    let sandbox = &two_services("command: /bin/network serve, expose: [80]", "init: true");
    sandbox.write("network.c", include_str!("compose_projects/network.c"));
    sandbox.shell("cc -o images/tools/bin/network network.c").assert_code(0);
    let pay = "for id in 11 12 13 14 15 16 17 18 19 20 21 22; do network send pay-$id; done; \
               echo the reply is late; network send pay-22; network send pay-23";
    let (pay, check) = (
        format!("config.tests.singleton_driver_pay={{ on: web, run: \"sh -ec '{pay}'\" }}"),
        "config.tests.finally_count={ on: web, run: sh -c 'echo 22 was charged twice; exit 1' }",
    );
    let flags = ["explain", "a.yaml", "--seed", "0", "--no-shrink", "--set", &pay, "--set", check];
    let report = sandbox.sim(&[&flags[..], &["--budget", "10s"]].concat()).words();
    let sent = report.split("sends to db: ").skip(1);
    assert_eq!(
        sent.filter(|it| it.split("bytes").next().unwrap().contains("pay-22")).count(),
        2,
        "{report}"
    );
    assert!(report.contains("the reply is late"), "{report}");
}

#[test]
#[ignore = "needs ptrace"]
fn a_table_needs_a_message_between_its_nodes_under_ptrace() {
    let sandbox = &two_services("expose: [], init: true", "init: true");
    let check = script("web", "finally_list", "ls");
    expect(sandbox, &[&check, "faults.each=1s"], 3, "no node sent a message");
}

#[test]
#[ignore = "needs ptrace"]
fn the_first_start_is_reused_until_a_file_changes_under_ptrace() {
    let sandbox = &two_services(
        "command: sh /start, stop_signal: SIGQUIT, stop_grace_period: 30s, volumes: ['v:/v', './start:/start']",
        "volumes: ['v:/v'], depends_on: [db]",
    );
    let start = |word| {
        format!(
            "trap 'sleep 20; echo stop >>/v/log; exit' QUIT; echo {word} >>/v/log; sleep 999 & wait"
        )
    };
    let has =
        |log| script("web", "finally_read", &format!(r#"test "$(echo $(cat /v/log))" = "{log}""#));
    let reuse = "config.reuse_first_start=true";
    sandbox.write("start", &start("one"));
    expect(sandbox, &[&has("one")], 0, "PASSED");
    // The second command finds the installation in the cache.
    for _ in 0..2 {
        expect(sandbox, &[reuse, "run.seeds=0..2", &has("one stop one")], 0, "PASSED");
    }
    sandbox.write("start", &start("two"));
    expect(sandbox, &[reuse, &has("one stop one")], 1, "two stop two");
    sandbox.write("start", "echo broken; exit 1");
    expect(sandbox, &[reuse, &has("")], 2, "broken");
}

#[test]
#[ignore = "needs ptrace"]
fn the_clock_starts_on_the_given_date_under_ptrace() {
    let sandbox = &project("command: sleep 999");
    let check = script("db", "finally_date", "test $(date +%F) = 2031-05-06");
    expect(sandbox, &[&check, "config.start_date=2031-05-06"], 0, "PASSED");
    expect(sandbox, &[&check], 1, "2026-01-01");
    for date in ["2025-12-31", "2031-02-30", "2200-01-01", "2031-W19-2", "soon"] {
        expect(
            sandbox,
            &[&check, &format!("config.start_date={date}")],
            2,
            "`start_date` must be a date",
        );
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_conventions_of_antithesis_apply_under_ptrace() {
    let sandbox = &project("command: sleep 999, volumes: ['./check:/check']");
    let always = |message, condition| {
        format!(
            r#"echo '{{"antithesis_assert":{{"assert_type":"always","message":"{message}","must_hit":true,"hit":true,"condition":{condition}}}}}' >>$ANTITHESIS_OUTPUT_DIR/other.jsonl"#
        )
    };
    let (check, known) = (
        "config.tests.finally_a={ on: db, run: sh /check }",
        "config.known_failures=['(.*_)?old']",
    );
    sandbox.write("check", &format!("{}\n{}\n", always("old", false), always("new", true)));
    expect(sandbox, &[check], 1, "an assertion failed on db: old");
    expect(sandbox, &[check, known], 0, "1 failed as known");
    sandbox.write("check", &format!("{}\n{}\n", always("old", false), always("new", false)));
    expect(sandbox, &[check, known], 1, "an assertion failed on db: new");
    let (failing, other) = (script("db", "anytime_old", "false"), script("db", "finally_b", "ls"));
    expect(sandbox, &[&failing, &other], 1, "anytime_old on db failed");
    expect(sandbox, &[&failing, &other, known], 0, "1 failed as known");
    let with = |overrides: &[&str], code, part| {
        expect(sandbox, &[&[&*failing, &*other], overrides].concat(), code, part);
    };
    with(&["config.known_failures=[anytime_old]"], 0, "1 failed as known");
    with(&["config.known_failures=[anytime_old on db]"], 0, "1 failed as known");
    with(&["config.known_failures=[anytime_o]"], 1, "anytime_old on db failed");
    with(&["config.known_failures=[^anytime_o]"], 0, "1 failed as known");
    with(&["config.known_failures=['']"], 2, "is empty");
    expect(
        sandbox,
        &[&script("db", "finally_old", "false"), known],
        3,
        "no test command that checks",
    );
    sandbox.write("check", "$ANTITHESIS_STOP_FAULTS 5 || true");
    expect(sandbox, &[check], 3, "a period without faults");
}

#[test]
fn the_first_attempt_lists_every_refusal_and_missing_image() {
    let sandbox = &Sandbox::new();
    let text = "name: shop\nservices:\n  db: { image: 'redis:7', pid: host }\n  web: { build: ., privileged: true }\n  job: { image: shop-web }";
    sandbox.write("compose.yaml", text);
    sandbox.write("compose.override.yaml", "services: { proxy: { image: nginx } }");
    let compose = "docker compose -f ../compose.yaml -f ../compose.override.yaml";
    let command = format!(
        "{compose} build && {compose} pull db proxy && mkdir -p images && \
         docker save -o images/project.tar nginx redis:7 shop-web"
    );
    let report = sandbox.sim(&["new", "test", "--compose", "compose.yaml"]).assert_code(0).words();
    let run = || sandbox.shell("cd test && \"$SIM\" run swarm.yaml").assert_code(2).err;
    for text in [&report, &run()] {
        assert!(text.contains("`pid: host`") && text.contains("`privileged`"), "{text}");
    }
    assert!(report.contains(&command), "{report}");

    sandbox
        .write("compose.yaml", &text.replace(", pid: host", "").replace(", privileged: true", ""));
    let error = Vec::from_iter(run().split_whitespace()).join(" ");
    assert!(error.contains(&command), "{error}");
}
