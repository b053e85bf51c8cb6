//! Tests histories that leave out some information, such as initial values. Each case pairs an incorrect history with a
//! correct history that must pass.

use super::*;
use crate::read;

/// Converts sequential operations, written as `PROCESS FUNCTION REQUEST > REPLY`, to EDN. A reply of `!` means that the
/// operation failed, and `?` means that its outcome is unknown. If the reply is omitted, it has the same value as the
/// request.
fn edn(operations: &str) -> String {
    let events = operations.split("; ").flat_map(|operation| {
        let (request, reply) = operation.split_once(" > ").unwrap_or((operation, ""));
        let mut words = request.splitn(3, ' ');
        let [process, function, argument] = [(); 3].map(|()| words.next().unwrap_or("nil"));
        let end = match reply {
            "!" => ("fail", argument),
            "?" => ("info", argument),
            "" => ("ok", argument),
            reply => ("ok", reply),
        };
        [("invoke", argument), end].map(|(kind, value)| {
            format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n")
        })
    });
    events.collect()
}

/// Checks the history whose text is `file`, using settings given as flags such as `model=set total=100`.
fn checked(file: &str, flags: &str) -> Result<CheckReport, HistoryError> {
    let mut history = read(file.as_bytes(), None)?;
    let mut settings = CheckSettings::from(CheckRequest::about(&history)?);
    for flag in flags.split_whitespace() {
        match flag.split_once('=').unwrap_or((flag, "")) {
            ("model", name) => {
                let model = Model::from_str(name, false).ok().or_else(|| Model::workload(name));
                settings = CheckRequest::of(&history, model.expect("a model")).into();
            }
            ("ordered", _) => {
                settings.model =
                    settings.model.in_order().expect("the model has an ordered counterpart")
            }
            ("initial", value) => settings.initial = Some(value.to_owned()),
            ("infer", _) => settings.infers_initial = true,
            ("total", total) => settings.total = total.parse().ok(),
            (name, _) => {
                settings.guarantee =
                    ConsistencyGuarantee::all().find(|it| it.name() == name).expect("a guarantee")
            }
        }
    }
    history.check(&settings, &|| true)
}

/// Asserts that `sim check` would exit with `code` for this history, and that `words` appears in the verdict or in one
/// of the reported assumptions.
#[track_caller]
fn expect_of(file: &str, flags: &str, code: u8, words: &str) {
    let checked = checked(file, flags);
    let found = match checked.as_ref().map(|it| &it.verdict) {
        Ok(Verdict::Holds) => 0,
        Ok(Verdict::Violated(_)) => 1,
        Err(_) => 2,
        Ok(Verdict::Unknown(_) | Verdict::Exhausted) => 3,
    };
    let text = format!("{checked:?}");
    assert!(
        found == code && text.contains(words),
        "{flags}: expected {code}, {words}\n{file}{text}"
    );
}

#[track_caller]
fn expect(operations: &str, flags: &str, code: u8, words: &str) {
    expect_of(&edn(operations), flags, code, words);
}

#[test]
fn an_unconventional_initial_value_needs_a_flag() {
    for (key, value) in [("0", "3"), (":k", "130"), ("\"a\"", ":old"), ("7", "-1")] {
        let register = format!(
            "0 read [{key} nil] > [{key} {value}]; 1 write [{key} 1]; 0 read [{key} nil] > [{key} 1]"
        );
        let cas = format!("0 cas [{key} [{value} 1]]; 0 read [{key} nil] > [{key} 1]");
        let transaction = format!("0 txn [[:r {key} nil]] > [[:r {key} {value}]]");
        for (history, level) in [
            (&register, "linearizable"),
            (&register, "sequential"),
            (&cas, "linearizable"),
            (&transaction, "serializable"),
            (&transaction, "read-uncommitted"),
        ] {
            expect(history, level, 3, &format!("--initial {value} "));
            expect(history, &format!("{level} initial=nil"), 1, "garbage read");
            expect(history, &format!("{level} initial={value}"), 0, "from --initial");
            expect(history, &format!("{level} infer"), 0, &format!("starts as {value}"));
        }
    }
    expect("0 write 1; 0 read nil > 1", "", 0, "starts as nil");
    expect("0 read nil > 0; 0 write 1; 0 read nil > 1", "", 0, "starts as 0");
    expect("0 read [:x nil] > [:x 1]; 0 read [:y nil] > [:y 2]", "", 3, "--infer-initial");
    // The checker only assumes an initial value of 0 if that is consistent with the reads of every register.
    expect(
        "0 read [:x nil] > [:x 0]; 0 read [:y nil] > [:y nil]",
        "",
        3,
        "register :x starts as 0",
    );
    let missing = edn("0 read [:x nil] > [:x 0]; 0 read [:y nil] > !");
    expect_of(&missing, "", 0, "starts as 0");
    expect_of(
        &missing.replace(":fail,", ":fail, :error [:key-does-not-exist nil],"),
        "",
        3,
        "--initial 0",
    );
    // The checker must not assume an initial value of 0 here. The workload itself writes 0, so the value could be left
    // over from an earlier run.
    expect("0 read [:x nil] > [:x 0]; 0 write [:x 0]", "", 3, "--initial 0");
    // Reading 3 again after the write of 1 is a violation, whatever the initial value was.
    expect("0 read nil > 3; 0 write 1; 0 read nil > 3", "", 1, "starts as 3");
    expect_of("r(1,7,1,1)\n", "", 3, "--initial 7");
    expect_of("r(1,0,1,1)\n", "", 0, "starts as 0");
    expect("0 add 2; 0 read nil > 7", "initial=5", 0, "starts at 5");
    expect("0 add 2; 0 read nil > [2]", "initial=5", 0, "--initial is ignored");
}

#[test]
fn a_late_read_of_the_initial_zero_is_stale_and_not_garbage() {
    expect("0 write 2; 1 read nil > 0", "", 1, "must have held 2");
}

#[test]
fn a_bank_is_compared_with_its_total() {
    let transfer = "0 transfer {:from 0 :to 1 :amount 5}";
    for total in [100, 40, 1_000] {
        let read = |one: i64, other: i64| format!("1 read nil > {{0 {one} 1 {other}}}");
        let (full, short) = (read(total - 5, 5), read(total - 5, 0));
        let flag = format!("total={total}");
        let lost = format!("{transfer}; {short}; {short}");
        expect(&lost, "", 3, &format!("--total {}", total - 5));
        expect(&lost, &flag, 1, &format!("line 4 add up to {} instead of {total}", total - 5));
        let later = format!("{}; {transfer}; {short}; {short}", read(total, 0));
        expect(
            &later,
            "",
            1,
            &format!("line 6 add up to {}, but those in line 2 add up to {total}", total - 5),
        );
        expect(&format!("{transfer}; {full}"), &flag, 0, "from --total");
        expect(&format!("1 read nil > {{0 {total}}}; {transfer}; {full}"), &flag, 0, "");
        for nothing in ["{}", "nil"] {
            expect(&format!("{transfer}; 1 read nil > {nothing}"), "", 3, "--total");
            expect(&format!("{transfer}; {full}; 1 read nil > {nothing}"), "", 1, "add up to 0");
        }
    }
    expect(&format!("{transfer}; 1 read nil > {{0 95 1 5}}"), "", 0, "holds 100 in total");
    expect(
        &format!("{transfer}; 1 read nil > {{0 95 1 5}}; 1 read nil > {{0 95 9 5}}"),
        "",
        1,
        "account 9",
    );
    expect(&format!("{transfer}; 1 read nil > {{0 -5 1 5}}"), "", 1, "negative balance");
    expect("0 write 1", "total=100", 2, "--total does not apply");
}

#[test]
fn a_poll_without_a_result_proves_nothing() {
    let send = "0 send [[:send :a 1]] > [[:send :a [0 1]]]";
    let poll = "1 poll [[:poll]] > [[:poll {:a [[0 1]]}]]";
    expect(&format!("{send}; {poll}"), "", 0, "");
    expect(&format!("{send}; 1 poll [[:poll]] > [[:poll {{}}]]"), "", 1, "unseen message");
    expect(&format!("{send}; 1 poll [[:poll]]"), "", 3, "lacks_results: true");
    expect(&format!("{send}; {poll}; 2 poll [[:poll]]"), "", 3, "line 6");
    expect(send, "", 3, "no poll succeeded");
    let clash = "0 send [[:send :a 2]] > [[:send :a [0 2]]]";
    expect(&format!("{send}; {clash}; 1 poll [[:poll]]"), "", 1, "inconsistent offsets");
}

#[test]
fn without_marks_the_last_reads_are_final() {
    let stale = "0 add 4; 1 read nil > 0; 0 read nil > 4";
    expect(&format!("{stale}; 1 read nil > 4"), "model=g-counter", 0, "line 6 and line 8");
    expect(&format!("{stale}; 1 read nil > 4"), "", 1, "--consistency eventual");
    expect(&format!("{stale}; 1 read nil > 3"), "model=g-counter", 1, "line 8 read 3");
    // In the following histories, process 1 has no successful read after the last addition.
    expect(&format!("{stale}; 1 read nil > ?"), "model=g-counter", 0, "(line 6)");
    expect("1 read nil > 0; 0 add 4; 0 read nil > 4", "model=g-counter", 0, "(line 6)");
    expect("1 read nil > 0; 0 add 4", "model=g-counter", 3, "no final read");
}

#[test]
fn a_reply_must_answer_its_request() {
    let read = "1 txn [[:r :x nil]] > [[:r :x 1]]";
    expect(&format!("0 txn [[:w :x 1]]; {read}"), "", 0, "");
    for reply in ["[[:w :x 1]]", "[]", "[[:w :y 2]]", "[[:r :x 1]]", "[[:w :x 2] [:w :y 1]]"] {
        let history = format!("0 txn [[:w :x 1]]; 0 txn [[:w :x 2]] > {reply}; {read}");
        expect(&history, "", 1, "line 3 requested [w :x 2], but the reply at line 4");
        expect(&history, "read-uncommitted", 1, "does not match");
    }
    for history in [
        "0 txn [[:r :x nil]] > [[:append :x 1]]",
        "0 write [:x 1]; 0 read [:x nil] > [:x 1]; 0 read [:x nil] > [:y 1]",
        "0 send [[:send :a 1]] > [[:send :a [0 2]]]; 1 poll [[:poll]] > [[:poll {:a [[0 2]]}]]",
        "0 send [[:send :a 1]] > []",
        "0 read [[:r 1 nil] [:r 2 nil]] > [[:r 1 nil]]",
    ] {
        expect(history, "", 1, "does not match");
    }
    expect("0 write 1 :key :x; 0 read nil :key :x > 1 :key :y", "", 1, "key :y");
    expect("0 write 2 > 1; 0 read nil > 2", "", 3, "completed it with 1");
    expect("0 add 2 > 1; 0 read nil > [2]", "", 3, "completed it with 1");
    expect("0 write 2 > :ok; 0 read nil > 2", "", 0, "");
}

#[test]
fn nil_is_an_empty_result_except_for_registers() {
    for (write, read, found, flags) in [
        ("add 1", "read nil", "[1]", "model=g-set"),
        ("add [:k 1]", "read [:k nil]", "[:k [1]]", "model=g-set"),
        ("add 1", "read nil", "[1]", "model=set"),
        ("add 3", "read nil", "3", "model=counter"),
        ("add 3", "read nil", "3", "model=counter ordered"),
        ("add 3", "read nil", "3", "model=pn-counter"),
        ("put [:k \"a\"]", "get [:k nil]", "[:k \"a\"]", "model=key-value"),
    ] {
        expect(&format!("1 {read}; 0 {write}; 1 {read} > {found}"), flags, 0, "returns nil");
        expect(&format!("0 {write}; 1 {read} > {found}; 1 {read}"), flags, 1, "returns nil");
    }
    expect("0 enqueue 1; 0 dequeue", "model=fifo-queue", 1, "");
    expect(
        "0 dequeue; 0 enqueue 1; 0 dequeue nil > 1",
        "model=fifo-queue",
        0,
        "the queue was empty",
    );
    expect("0 generate; 0 generate", "", 1, "duplicate");
    expect("0 echo 1 > 1; 0 echo 2 > nil", "", 1, "wrong echo");
    expect("0 write 1; 0 read nil > 1; 0 read", "", 0, "returns nil is not checked");
}

#[test]
fn a_pass_needs_a_result_that_could_have_been_wrong() {
    for (history, flags) in [
        ("0 add 1; 0 add 1; 1 read nil > !", ""),
        ("0 add 1; 0 add 1; 1 read nil > ?", "ordered"),
        ("0 write 1; 0 write 2", ""),
        ("0 write 1; 0 read", ""),
        ("0 txn [[:append :x 1]]", ""),
        ("0 enqueue 1; 0 drain nil > !", ""),
    ] {
        expect(history, flags, 3, "");
    }
    expect("0 add 1; 0 add 1; 1 read nil > 2", "", 0, "");
    expect("0 write 1; 0 cas [1 2]", "", 0, "");
    expect(
        "0 add [:x 1]; 0 add [:y 1]; 0 read [:x nil] > [:x [1]]",
        "",
        0,
        ":y (the set was never read)",
    );
}

/// Converts operations written as `CLIENT FROM UNTIL FUNCTION VALUE` to sim's own history format.
fn timed(operations: &str) -> Vec<String> {
    let line = |operation: &str| {
        let [client, from, until, function, value] = operation.split(' ').collect::<Vec<_>>()[..]
        else {
            panic!("{operation}")
        };
        let field = if function == "read" { "found" } else { "given" };
        format!(
            r#"{{"client": "{client}", "outcome": "ok", "invoked_ns": {from}, "ended_ns": {until}, "reading": {{"function": "{function}", "{field}": {value}}}}}"#
        )
    };
    operations.split("; ").map(line).collect()
}

#[test]
fn operations_of_one_process_are_ordered_despite_equal_timestamps() {
    for (operations, code) in [
        ("a 1 2 write 1; a 2 3 write 2; a 3 4 read 1", 1),
        ("a 1 2 write 1; a 2 3 write 2; a 3 4 read 2", 0),
        ("a 5 5 write 1; a 5 5 write 2; a 5 5 read 1", 1),
        ("a 1 2 write 1; a 2 3 write 2; b 3 4 read 1", 0),
        ("a 1 2 write 1; a 2 3 write 2; a 3 4 read 1; b 2 3 read 1; b 3 4 read 2", 1),
        // This is linearizable if b's read starts before a's write returns, which the timestamps allow.
        ("c 0 1 write 1; a 2 3 write 2; a 3 4 read 2; b 2 3 read 1; b 3 4 read 1", 3),
    ] {
        expect_of(&timed(operations).join("\n"), "", code, "equal timestamps");
    }
    // When several logs are concatenated, their events are ordered by timestamp rather than by line.
    let joined = edn(
        "0 write 1 :time 5 > 1 :time 6; 0 write 2 :time 6 > 2 :time 7; 0 read nil :time 7 > 1 :time 8; 1 write 3 :time 1 > 3 :time 2",
    );
    expect_of(&joined, "", 1, "");
    expect_of(&joined.replace("1 :time 8", "2 :time 8"), "", 0, "");
}

#[test]
fn the_history_format_may_be_one_list() {
    for (read, code) in [(1, 0), (2, 1)] {
        let lines = timed(&format!("a 10 20 write 1; b 30 40 read {read}"));
        expect_of(&format!("[\n{}\n]", lines.join(",\n")), "", code, "");
    }
}

#[test]
fn read_uncommitted_allows_dirty_reads_but_not_dirty_writes() {
    let both = "0 txn [[:append :x 1] [:append :y 1]]; 1 txn [[:append :x 2] [:append :y 2]]";
    let read = |x: &str, y: &str| {
        format!("{both}; 2 txn [[:r :x nil] [:r :y nil]] > [[:r :x {x}] [:r :y {y}]]")
    };
    expect(&read("[1 2]", "[1 2]"), "read-uncommitted", 0, "");
    expect(&read("[1 2]", "[2 1]"), "read-uncommitted", 1, "dirty write (G0)");
    expect(&read("[1 1]", "[1]"), "read-uncommitted", 1, "duplicate");
    expect(&read("[1 9]", "[1]"), "read-uncommitted", 1, "garbage read");
    for dirty in [
        "0 txn [[:append :x 1]] > !; 1 txn [[:r :x nil]] > [[:r :x [1]]]",
        "0 txn [[:w :x 1] [:w :x 2]]; 1 txn [[:r :x nil]] > [[:r :x 1]]",
        "0 txn [[:w :x 1] [:r :y nil]] > [[:w :x 1] [:r :y 2]]; 1 txn [[:w :y 2] [:r :x nil]] > [[:w :y 2] [:r :x 1]]",
    ] {
        expect(dirty, "initial=nil read-uncommitted", 0, "");
        expect(dirty, "initial=nil read-committed", 1, "(G1");
    }
    let overwrites = "0 txn [[:w :x 1] [:r :y nil] [:w :y 1]] > [[:w :x 1] [:r :y 2] [:w :y 1]]; \
                      1 txn [[:w :y 2] [:r :x nil] [:w :x 2]] > [[:w :y 2] [:r :x 1] [:w :x 2]]";
    expect(overwrites, "initial=nil read-uncommitted", 1, "dirty write (G0)");
    expect("0 write 1", "read-uncommitted", 2, "does not apply");
}

#[test]
fn a_cancelled_check_is_undecided_or_says_that_its_list_may_be_incomplete() {
    let file = edn("0 write 1; 0 read nil > 7; 0 read nil > 8; 0 read nil > 9");
    let mut history = read(file.as_bytes(), None).expect("a valid history");
    let mut settings = CheckSettings::from(CheckRequest::about(&history).expect("a register"));
    (settings.lists_anomalies, settings.initial) = (true, Some("nil".into()));
    let mut check_with = |polls: u32| {
        let left = std::cell::Cell::new(polls);
        let should_continue = || left.replace(left.get().saturating_sub(1)) > 0;
        let report = history.check(&settings, &should_continue).expect("the settings apply");
        let is_cut = report.assumptions.iter().any(|it| it.name == "anomalies");
        (report.verdict == Verdict::Exhausted, report.anomalies.len(), is_cut)
    };
    assert_eq!(check_with(0), (true, 0, false));
    assert_eq!(check_with(4), (false, 2, true));
    assert_eq!(check_with(100), (false, 3, false));
}

#[test]
fn a_violation_is_not_searched_again_from_the_same_initial_values() {
    let file = edn("0 write 1; 0 write 2; 1 read nil > 1");
    let polls = |initial: Option<&str>| {
        let mut history = read(file.as_bytes(), None).expect("a valid history");
        let mut settings = CheckSettings::from(CheckRequest::about(&history).expect("a register"));
        settings.initial = initial.map(String::from);
        let polls = std::cell::Cell::new(0);
        let should_continue = || {
            polls.set(polls.get() + 1);
            true
        };
        assert!(history.check(&settings, &should_continue).expect("it applies").is_violated());
        polls.get()
    };
    assert_eq!([polls(None), polls(Some("nil"))], [1, 1], "each search begins with a poll");
}
