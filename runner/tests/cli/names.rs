//! Tests that the output uses the scenario's node names, even if they look like internal node IDs.

use super::sandbox::Sandbox;

/// A scenario whose nodes are named `n1` to `n4`, as in Jepsen. These names overlap with the internal node IDs, which
/// are printed as `n0` to `n3`.
const AS_JEPSEN: &str = "\
protocol: raft
nodes: [n1, n2, n3, n4]
config: { flaw: half_counts_as_majority }
network: { latency: 1ms..10ms }
faults: [{ partition: 'n1,n2 | n3,n4', at: 0s, until: 2s }]
run: { for: 3s, seeds: 0..1 }
expect: { always: [one_leader_per_term] }
";

#[test]
fn names_that_look_like_node_ids_are_preserved() {
    let sandbox = Sandbox::new();
    let letters =
        AS_JEPSEN.replace("n1", "A").replace("n2", "B").replace("n3", "C").replace("n4", "D");
    sandbox.write("numbers.yaml", AS_JEPSEN);
    sandbox.write("letters.yaml", &letters);
    for view in [&["--all"][..], &["--export", "events"], &["--node", "n2"]] {
        let replay = |file, letters: bool| {
            let view = view.iter().map(|word| if letters && *word == "n2" { "B" } else { word });
            let arguments: Vec<&str> =
                ["replay", file, "--seed", "0"].into_iter().chain(view).collect();
            sandbox.sim(&arguments).assert_code(1).out
        };
        let (numbers, letters) = (replay("numbers.yaml", false), replay("letters.yaml", true));
        // Compare only the words and ignore spacing, because column widths depend on the length of the node names.
        let words = |text: &str| -> Vec<String> {
            let renamed = [("A", "n1"), ("B", "n2"), ("C", "n3"), ("D", "n4")];
            let is_part = |letter: char| !letter.is_alphanumeric();
            let words = text.split(is_part).filter(|word| !word.is_empty());
            let name = |word: &str| {
                renamed.iter().find(|(letter, _)| *letter == word).map_or(word, |it| it.1).into()
            };
            words.map(name).collect()
        };
        let (numbers, letters) = (words(&numbers), words(&letters));
        let other =
            numbers.iter().zip(&letters).position(|(one, other)| one != other && one != "numbers");
        assert_eq!(other.map(|at| (&numbers[at..at + 8], &letters[at..at + 8])), None, "{view:?}");
        assert!(numbers.len() > 100 && numbers.len() == letters.len(), "{view:?}");
    }
}
