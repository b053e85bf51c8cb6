//! Tests for histories that omit information: initial values, the order of concatenated logs, client names or
//! invocations.

use crate::*;

/// Converts events written as `PROCESS TYPE FUNCTION VALUE` to EDN. Extra fields follow a `|`.
fn events(text: &str) -> String {
    let event = |event: &str| {
        let (event, more) = event.split_once(" | ").unwrap_or((event, ""));
        let mut words = event.trim().splitn(4, ' ');
        let mut next = || words.next().unwrap_or("nil");
        let (process, kind, function, value) = (next(), next(), next(), next());
        format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value} {more}}}\n")
    };
    text.split(';').map(event).collect()
}

/// Checks a history against the given consistency model, which defaults to the strongest model. `initial` optionally
/// sets the initial value of the registers.
fn checked(text: &str, consistency: Option<Consistency>, initial: Option<&str>) -> Verdict {
    let mut history =
        read(text.as_bytes(), None).unwrap_or_else(|error| panic!("{text}\n{error:?}"));
    let mut request = CheckRequest::about(&history).expect("the model is detected");
    request.consistency = consistency.unwrap_or(request.consistency);
    request.initial = initial.map(str::to_owned);
    history.verdict(&request).unwrap_or_else(|error| panic!("{text}\n{error:?}"))
}

fn holds(text: &str, consistency: Option<Consistency>, initial: Option<&str>) -> bool {
    checked(text, consistency, initial) == Verdict::Holds
}

#[test]
fn the_initial_value_may_be_written_again() {
    use Consistency::{Causal, Linearizable, ReadAtomic, ReadYourWrites, Sequential, Serializable};
    let register = events("0 invoke write 0;0 ok write 0;0 invoke read;0 ok read 0");
    for consistency in [Linearizable, Sequential, Causal, ReadYourWrites] {
        assert!(holds(&register, Some(consistency), Some("0")), "{consistency:?}");
    }
    let transaction = events(
        "0 invoke txn [[:w x 0]];0 ok txn [[:w x 0]];0 invoke txn [[:r x nil]];0 ok txn [[:r x 0]]",
    );
    for consistency in [Serializable, Causal, ReadAtomic] {
        assert!(holds(&transaction, Some(consistency), Some("0")), "{consistency:?}");
    }
    let plume = "w(1,0,1,1)\nr(1,0,1,2)\nw(1,5,1,3)\n";
    assert!(holds(plume, None, None));
    assert!(!holds(&format!("{plume}r(1,0,1,4)\n"), None, None), "5 had replaced it");
    // The read comes after the write of 1, so it can see neither the initial value 0 nor the earlier write of 0.
    let late = events(
        "0 invoke write 0;0 ok write 0;0 invoke write 1;0 ok write 1;0 invoke read;0 ok read 0",
    );
    assert!(!holds(&late, Some(Sequential), Some("0")));
}

#[test]
fn a_read_implies_an_initial_value_only_if_no_write_explains_it() {
    let failed = "0 invoke write 3;0 fail write 3;";
    for (right, text, initial) in [
        // A write that failed had no effect.
        (false, &*format!("{failed}1 invoke read;1 ok read 3"), None),
        (true, &*format!("1 invoke read;1 ok read 3;{failed}1 invoke read;1 ok read 3"), None),
        // The first read is concurrent with the first write, so it may still return the initial value.
        (true, "0 invoke read;1 invoke write 2;0 ok read 0;1 ok write 2", None),
        (true, "0 invoke cas [0 1];0 ok cas [0 1];0 invoke read;0 ok read 1", None),
        (false, "0 invoke write 2;0 ok write 2;0 invoke read;0 ok read 9", None),
        (false, "0 invoke read;0 ok read 7", Some("0")),
        (true, "0 invoke read;0 ok read 7", Some("7")),
        (false, "0 invoke txn [[:r x nil]];0 ok txn [[:r x 7]]", Some("0")),
        (true, "0 invoke txn [[:r x nil]];0 ok txn [[:r x 7]]", None),
    ] {
        assert_eq!(holds(&events(text), None, initial), right, "{text}");
    }
}

#[test]
fn registers_that_are_not_empty_at_first_need_no_flag() {
    let mut state = 5_u64;
    let mut below = |bound: usize| {
        state =
            state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(state >> 33).expect("31 bits") % bound
    };
    for _ in 0..400 {
        // Generate a history for two registers whose initial values may also be written by clients. Each operation
        // takes effect at the moment it returns.
        let (mut held, mut text) = ([below(3), below(3)], String::new());
        let mut open: Vec<Option<(usize, &str, String)>> = vec![None; 3];
        for _ in 0..14 {
            let client = below(3);
            let Some((register, function, argument)) = open[client].take() else {
                let (register, value, next) = (below(2), below(3), below(3));
                let (function, argument) = match below(3) {
                    0 => ("read", "nil".to_owned()),
                    1 => ("write", value.to_string()),
                    _ => ("cas", format!("[{value} {next}]")),
                };
                text += &format!("{client} invoke {function} [{register} {argument}];");
                open[client] = Some((register, function, argument));
                continue;
            };
            let held = &mut held[register];
            let (mut kind, mut found) = ("ok", argument.clone());
            match function {
                "read" => found = held.to_string(),
                "write" => *held = argument.parse().expect("a number"),
                _ if argument.starts_with(&format!("[{held}")) => {
                    *held = argument[3..4].parse().expect("a number");
                }
                _ => kind = "fail",
            }
            text += &format!("{client} {kind} {function} [{register} {found}];");
        }
        let text = events(text.trim_end_matches(';'));
        assert!(!matches!(checked(&text, None, None), Verdict::Violated(_)), "{text}");
    }
}

#[test]
fn logs_that_were_joined_are_put_in_order() {
    // One client's read begins after the other client's write has returned, but the read comes first in the file.
    let [write, read] =
        ["1 invoke write 1 | T1;1 ok write 1 | T2", "0 invoke read | T3;0 ok read 0 | T4"];
    let joined = events(&format!("{read};{write}"));
    assert!(holds(&joined.replace('T', ""), None, Some("0")), "only the lines tell an order");
    for clock in [":index ", ":time "] {
        assert!(!holds(&joined.replace('T', clock), None, Some("0")), "{clock}");
    }
    // In this history, each client numbers its own events from zero, so only the timestamps can establish the order.
    let own = joined.replace("T3", ":index 0 :time 30").replace("T4", ":index 1 :time 40");
    let own = own.replace("T1", ":index 0 :time 10").replace("T2", ":index 1 :time 20");
    assert!(!holds(&own, None, Some("0")));
    let lists = [read, write].map(|log| format!("[{}]\n", events(log)));
    assert!(!holds(&lists.concat().replace('T', ":index "), None, Some("0")), "each log is a list");
    // With skewed clocks, the order of the lines is more reliable than the timestamps.
    let skewed = events(
        "0 invoke write 1 | :time 500;0 ok write 1 | :time 600;1 invoke read | :time 10;1 ok read 1 | :time 20;\
         0 invoke read | :time 700;1 invoke read | :time 30;0 ok read 1 | :time 800;1 ok read 1 | :time 40;\
         0 invoke read | :time 900;1 invoke read | :time 50",
    );
    assert!(holds(&skewed, None, Some("0")));
}

#[test]
fn all_processes_but_those_that_inject_faults_are_clients() {
    let write = "0 invoke write 1;0 ok write 1;";
    for name in ["\"c2\"", ":c2", "c2"] {
        let read = format!("{write}{name} invoke read;{name} ok read 2");
        assert!(!holds(&events(&read), None, None), "{name}");
        let alone =
            format!("{name} invoke write 1;{name} ok write 1;{name} invoke read;{name} ok read 1");
        assert!(holds(&events(&alone), None, None), "{name}");
    }
    for fault in [
        ":nemesis info kill;:nemesis info kill",
        "\"nemesis\" invoke kill;\"nemesis\" info kill",
        ":chaos info pause;:chaos info pause",
        ":chaos invoke pause;:chaos info pause",
    ] {
        assert!(holds(&events(&format!("{write}{fault};0 invoke read;0 ok read 1")), None, None));
    }
    // The write has an unknown outcome, but another client reads its value.
    let unknown = format!("{write}:c2 invoke write 2;:c2 info write 2;0 invoke read;0 ok read 2");
    assert!(holds(&events(&unknown), None, None));
    // Client `c2` invokes a single `cas`, which never returns. No other client calls `cas`.
    let open = format!("{write}:c2 invoke cas [1 2];:c3 invoke read;:c3 ok read 2");
    assert!(holds(&events(&open), None, None));
    // If the history does not name the processes, each completion is paired with a pending invocation of a matching
    // operation.
    let unnamed =
        events(&format!("{write}0 invoke read;0 invoke write 2;0 ok write 2;0 ok read 2"))
            .replace(":process 0,", "");
    assert!(holds(&unnamed, None, None));
    assert!(!holds(&unnamed.replace(":read, :value 2", ":read, :value 3"), None, None));
}

#[test]
fn a_deletion_is_a_write_in_every_consistency_model() {
    let deleted = "0 invoke write 1;0 ok write 1;0 invoke delete;0 ok delete;0 invoke read;";
    assert!(holds(&events(&format!("{deleted}0 ok read")), None, None));
    let back = events(&format!("{deleted}0 ok read 1"));
    for consistency in [None, Some(Consistency::Sequential), Some(Consistency::Causal)] {
        assert!(!holds(&back, consistency, None), "{consistency:?}");
    }
    let line = |function: &str, at: u32| {
        format!(
            "{{\"client\": \"c\", \"outcome\": \"ok\", \"invoked_ns\": {at}, \"ended_ns\": {}, \"reading\": {{{function}}}}}\n",
            at + 1
        )
    };
    let read =
        |found: &str| format!("\"function\": \"read\", \"object\": \"x\", \"found\": {found}");
    let (write, delete) = (
        "\"function\": \"write\", \"object\": \"x\", \"given\": 1",
        "\"function\": \"delete\", \"object\": \"x\"",
    );
    let file = |last: &str| {
        [line(&read("null"), 1), line(write, 3), line(delete, 5), line(&read(last), 7)].concat()
    };
    for consistency in [None, Some(Consistency::Sequential), Some(Consistency::Causal)] {
        assert!(holds(&file("null"), consistency, None), "{consistency:?}");
        assert!(!holds(&file("1"), consistency, None), "{consistency:?}");
    }
}

#[test]
fn independent_tuples_are_distinguished_from_cas_pairs() {
    assert!(holds(
        &events(
            "0 invoke write 1;0 ok write 1;0 invoke cas [1 nil];0 ok cas [1 nil];0 invoke write 2;0 ok write 2"
        ),
        None,
        None
    ));
    let keys =
        "0 invoke write [:x 1];0 ok write [:x 1];1 invoke cas [:y [0 1]];1 ok cas [:y [0 1]]";
    assert!(holds(&events(keys), None, Some("0")));
    // A read that returns `nil` is consistent with any state, even when it is written with a key, as in `[:x nil]`.
    let nothing = format!("{keys};0 invoke read [:x nil];0 ok read [:x nil]");
    assert!(holds(&events(&nothing), None, None));
}

#[test]
fn a_write_that_returns_another_value_is_refused() {
    let text = events(
        "1 invoke write [0 [nil 3]];1 ok write [0 [1 3]];2 invoke read [0 [nil nil]];2 ok read [0 [1 3]]",
    );
    for consistency in [Consistency::Linearizable, Consistency::Sequential] {
        let mut history = read(text.as_bytes(), None).expect("the history parses");
        let mut request = CheckRequest::about(&history).expect("the model is detected");
        request.consistency = consistency;
        let Err(HistoryError::Whole { what, .. }) = history.verdict(&request) else {
            panic!("{consistency:?}")
        };
        assert_eq!(what, "line 1: `write [nil 3]` returned [1 3]");
    }
}

#[test]
fn histories_without_invocations_are_checked_without_real_time_order() {
    let alone = events(
        "0 ok txn [[:append :a 1] [:r :b [1]]];1 ok txn [[:append :a 2] [:append :b 1]];2 ok txn [[:r :a [1 2]]]",
    );
    for consistency in [None, Some(Consistency::Serializable), Some(Consistency::ReadCommitted)] {
        let Verdict::Violated(found) = checked(&alone, consistency, None) else {
            panic!("{consistency:?}")
        };
        assert_eq!(found.anomaly, "circular information flow (G1c)");
    }
    assert!(holds(&alone.replace(":r :b [1]", ":r :b []"), None, None));
    let registers = events("0 ok write 1;0 ok write 2;1 ok read 2;1 ok read 1");
    assert!(!holds(&registers, None, None));
    for cut_off in
        ["0 ok write 1;0 invoke read;0 ok read 1", "0 invoke read;0 ok read 1;1 ok write 1"]
    {
        let error = read(events(cut_off).as_bytes(), None).expect_err("an invocation is missing");
        assert!(format!("{error:?}").contains("never invoked"), "{error:?}");
    }
}

#[test]
fn a_history_without_results_is_inconclusive() {
    for text in [
        "0 invoke txn [[:append x 1]];0 info txn [[:append x 1]];1 invoke txn [[:r x nil]];1 fail txn :refused",
        "0 invoke write 1;0 info write 1;1 invoke read;1 fail read;2 invoke read",
        "0 invoke enqueue 1;0 fail enqueue 1",
        "0 invoke add 1;0 ok add 1;1 invoke read;1 info read",
        ":nemesis info kill",
    ] {
        assert!(matches!(checked(&events(text), None, None), Verdict::Unknown(_)), "{text}");
    }
}

#[test]
fn text_logs_are_checked_like_histories() {
    let right = "0\t:invoke\t:txn\t[[:append 5 7]]\n0\t:ok\t:txn\t[[:append 5 7]]\n:nemesis\t:info\t:start\tnil\n\
                 1\t:invoke\t:txn\t[[:r 5 nil]]\n1\t:ok\t:txn\t[[:r 5 [7]]]\n2\t:invoke\t:txn\t[[:r 5 nil]]\n\
                 2\t:info\t:txn\t[[:r 5 nil]]\t:timed-out\n";
    let begins = "2024-03-02 10:00:01,100{GMT}\tINFO\t[jepsen worker 1] jepsen.util: ";
    let log = |lines: &str| {
        let preparation =
            "2024-03-02 10:00:00,001{GMT}\tINFO\t[main] jepsen.os.debian: installing\n";
        preparation.repeat(5_000)
            + &lines.lines().map(|line| format!("{begins}{line}\n")).collect::<String>()
    };
    assert!(holds(right, None, None) && holds(&log(right), None, None));
    let stale = right.replace("[[:r 5 [7]]]", "[[:r 5 []]]");
    assert!(!holds(&stale, None, None) && !holds(&log(&stale), None, None));
    assert!(holds(&format!("; of the new cluster\n\n{}", log(right)), None, None), "a note");
    // A compare-and-swap that fails with an error has no effect, and says nothing about the register's current value.
    let cas = "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n\
               INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2]\nINFO  jepsen.util - 0\t:fail\t:cas\t[1 2]\t:refused\n";
    assert!(holds(cas, None, None));
    assert!(
        !holds(&cas.replace("\t:refused", ""), None, None),
        "in 2014 it had found another value"
    );
    assert!(holds(&cas.replace("\t:refused", "").replace("util -", "util:"), None, None));
}
