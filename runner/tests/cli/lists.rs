//! Tests `sim list`.

use sim_runner::Catalogue;

use super::sandbox::Sandbox;

#[test]
fn lists_include_every_item() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "scenarios/small/bad.yaml",
        "protocol: raft\nnodes: [A, A]\nrun: { for: 5s }\nexpect: { always: [linearizable] }\n",
    );
    let list = |topic: &str| sandbox.ring(&["list", topic]).assert_code(0).out;
    let standard = Catalogue::standard();
    let names: Vec<_> =
        standard.entries().map(|entry| entry.metadata.name).chain(["token_ring"]).collect();
    let protocols = list("protocols");
    let listed: Vec<_> =
        protocols.lines().skip(1).filter_map(|line| line.split(' ').next()).collect();
    assert_eq!(listed, names);
    let scenarios = list("scenarios");
    let lines: Vec<&str> = scenarios.lines().collect();
    assert_eq!(lines[0], "scenarios/ring.yaml         A token goes round a ring of three.");
    assert!(lines[1].starts_with("scenarios/small/agree.yaml  Three nodes agree"), "{scenarios}");
    assert!(lines[2].contains("invalid: line 2:12: "), "{scenarios}");
    assert!(list("properties").contains("  one_holder  at most one node has the token\n"));
    assert!(list("properties").contains("  no_panic "));
    let flaws = list("flaws");
    assert!(flaws.contains("\n  Bug: a node keeps a copy of the token"), "{flaws}");
    assert!(flaws.contains("\n    To enable:  --set config.flaw=keeps_a_copy\n"), "{flaws}");
    assert!(flaws.lines().all(|line| line.chars().count() <= 80), "{flaws}");
    let violates =
        "    Violates:   `one_holder`, which requires that at most one node has the token\n";
    assert!(
        flaws.contains(&format!("{violates}    Exposed by: scenarios/my_ring.yaml\n")),
        "{flaws}"
    );
    assert!(list("points").contains("  went_round  the token returned"));
    let quantities = list("quantities");
    assert!(quantities.starts_with("Quantities of every protocol:\n  NAME "), "{quantities}");
    for part in ["MEASURED\n  latency ", "\nQuantities of nakamoto:\n", "MEASURED\n  revenue "] {
        assert!(quantities.contains(part), "{part}: {quantities}");
    }
}

#[test]
fn a_protocol_lists_its_top_level_scenarios_and_no_warnings() {
    let sandbox = Sandbox::new();
    let list = |protocol| sandbox.sim(&["list", "scenarios", protocol]).assert_code(0);
    let nakamoto = list("nakamoto").out;
    let has = |name| nakamoto.lines().any(|line| line.starts_with(name));
    assert!(has("double-spend") && !has("partition"), "{nakamoto}");
    assert_eq!(list("swim").err, "");
}

#[test]
fn the_list_of_lists_fits_on_a_screen_and_names_only_scenarios_that_can_run() {
    let sandbox = Sandbox::new();
    let screen = sandbox.ring(&["list"]).assert_code(0).out;
    assert!(screen.lines().count() <= 24, "{screen}");
    assert!(screen.lines().all(|line| line.chars().count() <= 80), "{screen}");
    for part in ["token_ring", "  small/", "sim list flaws  "] {
        assert!(screen.contains(part), "{part}: {screen}");
    }
    // Most protocols are not compiled into a minimal build. Their scenarios must not be listed as invalid just because
    // of that.
    let scenarios = sandbox.ring(&["list", "scenarios"]).assert_code(0).out;
    assert!(!scenarios.contains("invalid: "), "{scenarios}");
    let of_one = sandbox.ring(&["list", "token_ring"]).assert_code(0).out;
    for part in ["Nodes and roles", "Properties", "Coverage points", "Flaws"] {
        assert!(of_one.contains(&format!("{part} (")), "{part}: {of_one}");
    }
    assert_eq!(
        sandbox.ring(&["list", "token_ring", "flaws"]).assert_code(0).out,
        sandbox.ring(&["list", "flaws", "token_ring"]).assert_code(0).out,
        "in either order"
    );
    let unknown = sandbox.ring(&["list", "token_rong"]).assert_code(2).err;
    assert!(unknown.contains("did you mean `token_ring`?"), "{unknown}");
}

#[test]
fn a_protocol_is_listed_with_its_readme_and_its_worked_examples() {
    let sandbox = Sandbox::new();
    let list =
        |arguments: &[&str]| sandbox.sim(&[&["list"], arguments].concat()).assert_code(0).out;
    let raft = list(&["raft"]);
    for part in ["\nAssumptions\n", "\nLimits\n  - A node", "Ongaro", "\n  sim run partition\n"] {
        assert!(raft.contains(part), "{part}: {raft}");
    }
    let attack = "Proof of work:\n  sim run double-spend\n";
    let all = list(&["examples"]);
    assert!(all.contains(attack) && all.contains("Answer: The payment is reversed."), "{all}");
    assert!(!list(&["examples", "raft"]).contains(attack), "only those of Raft");
}
