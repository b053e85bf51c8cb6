//! Tests that a failure of the host ends the command, and is never blamed on the program.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::sandbox::{CommandOutput, Sandbox};

/// Creates a sandbox whose `s.yaml` runs this shell script as `./app.sh`.
fn with_script(script: &str) -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write(
        "s.yaml",
        "{ protocol: linux, nodes: [n0], config: { command: ./app.sh, done: finished, pauses: false }, \
         run: { for: 1s, seeds: 0..2 }, expect: { always: [stays_up] } }",
    );
    sandbox.write("app.sh", &format!("#!/bin/sh -e\n{script}\necho finished\n"));
    sandbox.shell("chmod +x app.sh").assert_code(0);
    sandbox
}

fn assert_names(run: CommandOutput, remedy: &str) {
    let run = run.assert_code(3);
    assert!(run.err.contains("the host failed") && run.err.contains(remedy), "{run:?}");
    assert_eq!(run.out, "");
}

#[test]
#[ignore = "needs ptrace"]
fn a_hard_limit_ends_a_sweep_or_shard_and_a_soft_one_is_raised_under_ptrace() {
    let sandbox = with_script("dd if=/dev/null of=/dev/null bs=8G");
    assert_names(sandbox.shell("ulimit -v 4000000; $SIM run s.yaml"), "ulimit -v");
    assert_names(sandbox.shell("ulimit -v 4000000; $SIM run s.yaml --shard 1/2"), "ulimit -v");
    sandbox.shell("ulimit -Sv 4000000; $SIM run s.yaml").assert_code(0);
    assert!(sandbox.at("results/s/summary.json").exists());
    assert_names(sandbox.shell("ulimit -n 10; $SIM run s.yaml"), "ulimit -Hn");
    assert!(!sandbox.at("results/s/summary.json").exists(), "the earlier pass is withdrawn");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_denied_call_or_a_limit_on_files_is_named_under_ptrace() {
    let sandbox = with_script("true");
    sandbox.write("deny.c", include_str!("host_failures/deny.c"));
    let mut commands = vec![("ulimit -f 2; $SIM run s.yaml".to_owned(), "`ulimit -f`")];
    for call in ["process_vm_readv", "process_vm_writev", "memfd_create"] {
        let command = format!("cc -DCALL=SYS_{call} -o deny deny.c && ./deny $SIM run s.yaml");
        commands.push((command, call));
    }
    for (command, name) in commands {
        let run = sandbox.shell(&command);
        assert!(run.err.contains(name) && !run.err.contains("chmod"), "{run:?}");
        assert_names(run, name);
    }
}

#[test]
#[ignore = "needs ptrace and setpriv"]
fn a_listed_file_or_folder_that_cannot_be_read_is_named_under_ptrace() {
    // Without these capabilities, permissions apply to root too.
    let run = "[ $(id -u) != 0 ] || set -- setpriv --bounding-set -dac_override,-dac_read_search; \
        \"$@\" $SIM run s.yaml --set 'config.image=[data]'";
    for (script, locked) in
        [("cat /app/data/a", "data/a"), ("cat /app/data/a", "data"), ("ls /app/data", "data")]
    {
        let sandbox = with_script(script);
        sandbox.write("data/a", "text");
        let line = format!("chmod 0 {locked}; {run}; code=$?; chmod 700 {locked}; exit $code");
        assert_names(sandbox.shell(&line), "chmod");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_guest_that_is_killed_from_outside_ends_the_sweep_under_ptrace() {
    // Each guest is a child of a thread of `sim`.
    let kill_guests = "timeout 60 sh -c 'echo $$ >pid; exec $SIM run s.yaml --seeds 1000000' & \
        until [ -s pid ]; do sleep 0.1; done; pid=$(cat pid); \
        while [ -d /proc/$pid ]; do kill -9 $(cat /proc/$pid/task/*/children) 2>/dev/null; sleep 0.1; done; wait $!";
    assert_names(with_script("true").shell(kill_guests), "killed from outside");
}

#[test]
#[ignore = "needs ptrace"]
fn the_shims_of_a_version_manager_are_skipped_under_ptrace() {
    let sandbox = with_script("true");
    sandbox.write("shims/dash", "#!/bin/sh\nexec /opt/manager/dash\n");
    let command = "chmod +x shims/dash; PATH=$PWD/shims:$PATH \
        $SIM run s.yaml --set \"config.command=dash -c 'echo finished'\"";
    sandbox.shell(command).assert_code(0);
}

#[test]
#[ignore = "needs ptrace"]
fn shards_of_two_programs_are_only_merged_on_request_under_ptrace() {
    let sandbox = with_script("true");
    let shards = "$SIM run s.yaml --shard 1/2 --out night && echo true >>app.sh && \
        $SIM run s.yaml --shard 2/2 --out night";
    sandbox.shell(shards).assert_code(0);
    let refusal = sandbox.sim(&["merge", "night"]).assert_code(2);
    assert!(refusal.err.contains("app.sh differs"), "{refusal:?}");
    sandbox.sim(&["merge", "night", "--any-build"]).assert_code(0);
}
