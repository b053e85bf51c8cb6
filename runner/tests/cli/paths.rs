//! Tests where the paths of a scenario start, and that stored files find them again.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::sandbox::{CommandOutput, Sandbox};

const FAILURE: &str = "results/test/failures/assertions-0.json";

fn sim_in(sandbox: &Sandbox, folder: &str, line: &str) -> CommandOutput {
    sandbox.shell(&format!("mkdir -p {folder} && cd {folder} && $SIM {line}"))
}

fn write_script(sandbox: &Sandbox, path: &str, body: &str) {
    sandbox.write(path, &format!("#!/bin/sh -e\n{body}\n"));
}

fn write_scenario(sandbox: &Sandbox, path: &str, config: &str) {
    sandbox.write(path, &format!("protocol: linux\nconfig: {{ {config} }}\nrun: {{ seeds: 1 }}\n"));
}

/// Checks that a saved failure shows its bug, and finds its files unchanged.
#[track_caller]
fn expect_replay(sandbox: &Sandbox, folder: &str, file: &str) {
    let replay = sim_in(sandbox, folder, &format!("replay {file}")).assert_code(1).words();
    assert!(replay.contains("broken"), "{replay}");
    assert!(!replay.contains("files differ") && !replay.contains("not exactly"), "{replay}");
}

#[test]
fn every_kind_of_path_is_refused_if_it_names_two_files() {
    let sandbox = &Sandbox::new();
    for path in ["x.sh", "api/x.sh", "d/file", "api/d/file"] {
        sandbox.write(path, "");
    }
    for (scenario, name) in [
        ("maelstrom\nconfig: { program: ./x.sh }", "x.sh"),
        ("linux\nconfig: { test: ./x.sh }", "x.sh"),
        ("linux\nconfig: { test: sh x.sh }", "x.sh"),
        ("linux\nconfig: { tests: { smoke: ./x.sh } }", "x.sh"),
        ("linux\nconfig: { command: ./x.sh, done: x }", "x.sh"),
        ("linux\nconfig: { client: x.sh }", "x.sh"),
        ("linux\nconfig: { workload: x.sh, check: 'true' }", "x.sh"),
        ("linux\nconfig: { compose: x.sh }", "x.sh"),
        ("linux\nconfig: { test: 'true', image: [d] }", "d"),
        ("linux\nconfig: { test: 'true', path: [d] }", "d"),
        ("linux\nconfig: { test: 'true', root: ./d }", "d"),
        ("linux\nconfig: { test: 'true', root: box, images: d }", "d"),
    ] {
        sandbox
            .write("api/a.yaml", &format!("nodes: 1\nrun: {{ for: 1s }}\nprotocol: {scenario}\n"));
        let error = sandbox.sim(&["run", "api/a.yaml"]).assert_code(2).err;
        let error = Vec::from_iter(error.split_whitespace()).join(" ").replace("./", "");
        assert!(error.contains(&format!("could be api/{name} or {name}")), "{scenario}: {error}");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_path_starts_beside_the_scenario_or_where_it_was_typed_under_ptrace() {
    let sandbox = &Sandbox::new();
    write_script(sandbox, "api/test.sh", "echo broken; false");
    write_scenario(sandbox, "api/test.yaml", "test: ./test.sh");
    sandbox.sim(&["run", "api/test.yaml"]).assert_code(1);
    sandbox.sim(&["run", "api/test.yaml", "--set=config.test=./test.sh"]).assert_code(2);

    sandbox.shell("mv api/test.sh .").assert_code(0);
    sandbox.sim(&["run", "api/test.yaml"]).assert_code(1);
    expect_replay(sandbox, "elsewhere", &format!("../{FAILURE}"));

    write_script(sandbox, "api/test.sh", "true");
    sandbox.sim(&["run", "api/test.yaml"]).assert_code(2);
    sandbox.sim(&["run", "api/test.yaml", "--set=config.test=./test.sh"]).assert_code(1);
    expect_replay(sandbox, "api", &format!("../{FAILURE}"));
    sim_in(sandbox, "api", &format!("replay ../{FAILURE} --set=config.test=./test.sh"))
        .assert_code(0);
}

#[test]
#[ignore = "needs ptrace"]
fn stored_files_run_from_any_folder_after_the_project_has_moved_under_ptrace() {
    for test in ["./test.sh", "sh -c '. ./test.sh'"] {
        let sandbox = &Sandbox::new();
        write_script(sandbox, "old/test.sh", "cat word; false");
        sandbox.write("old/word", "broken\n");
        write_scenario(sandbox, "old/test.yaml", &format!("test: \"{test}\""));
        sim_in(sandbox, "old", "run test.yaml").assert_code(1);
        sim_in(sandbox, "other", &format!("shrink ../old/{FAILURE} --out ../old/small.yaml"))
            .assert_code(0);
        // A script of the same name in today's working directory has nothing to do with them.
        write_script(sandbox, "test.sh", "true");
        sandbox.shell("mkdir deep && mv old deep/new").assert_code(0);
        expect_replay(sandbox, ".", &format!("deep/new/{FAILURE}"));
        expect_replay(sandbox, ".", "deep/new/small.yaml");

        sandbox.shell(&format!("mkdir kept && cp deep/new/{FAILURE} kept/a.json")).assert_code(0);
        expect_replay(sandbox, "deep/new", "../../kept/a.json");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_row_runs_from_any_folder_under_ptrace() {
    let sandbox = &Sandbox::new();
    write_script(sandbox, "api/smoke.sh", ". \"$(dirname \"$0\")/settings.sh\"; test -e $FILE");
    sandbox.write("api/settings.sh", "FILE=smoke.sh\n");
    sandbox.write(
        "api/table.yaml",
        "protocol: linux\nnodes: 1\nconfig: { command: sleep 9d, tests: { smoke: ./smoke.sh } }\nfaults: each\n",
    );
    let report = sandbox.sim(&["run", "api/table.yaml", "--seeds=1"]).out;
    let cells = &sandbox.json("results/table/matrix.json")["cells"];
    let row = cells[0]["scenario"].as_str().unwrap_or_else(|| panic!("{report}"));
    sim_in(sandbox, "elsewhere", &format!("run ../{row} --seeds=1")).assert_code(0);
}

#[test]
#[ignore = "needs ptrace"]
fn a_test_sees_its_project_without_hidden_files_and_results_under_ptrace() {
    let sandbox = &Sandbox::new();
    for path in [".env", "lib/.env", "lib/code", ".config/a", ".config/b", ".ci/helper", "sim/note"]
    {
        sandbox.write(&format!("shop/{path}"), "old");
    }
    sandbox.shell("ln -s .. shop/around").assert_code(0);
    let list = "echo files $(find . ! -type d | sort) end; echo new > lib/code; false";
    write_script(sandbox, "shop/.ci/list.sh", list);
    let common = "./lib/code ./sim/note ./sim/test.yaml end";
    for (config, hidden) in [
        ("test: ../.ci/list.sh", ""),
        ("test: sh ../.ci/list.sh", ""),
        ("test: ../.ci/list.sh, image: [.config/a, .env]", "./.config/a ./.env "),
    ] {
        write_scenario(sandbox, "shop/sim/test.yaml", config);
        sim_in(sandbox, "shop", "run sim/test.yaml --format html=report.html").assert_code(1);
        let replay = sim_in(sandbox, "shop", &format!("replay {FAILURE}")).assert_code(1).words();
        let expected = format!("files ./.ci/helper ./.ci/list.sh {hidden}{common}");
        assert!(replay.contains(&expected), "{config}: {replay}");
        assert_eq!(sandbox.read("shop/lib/code"), "old");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn listed_files_and_other_programs_join_the_project_under_ptrace() {
    let sandbox = &Sandbox::new();
    sandbox.write("shared/words/a", "outer");
    sandbox.write("api/tests/fixture", "beside");
    sandbox.write("server.py", "#!/bin/sh\necho up; sleep 9d\n");
    write_script(sandbox, "api/tests/t.sh", "grep outer shared/words/a; grep beside /app/fixture");
    let config = "test: tests/t.sh, image: [shared/words, fixture], command: server.py, ready: up";
    write_scenario(sandbox, "api/test.yaml", config);
    sandbox.sim(&["run", "api/test.yaml"]).assert_code(0);
}
