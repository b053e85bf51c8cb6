//! Tests for text traces, using small runs of the real simulation engine.

mod fixture;
mod golden;
mod long_runs;

use fixture::*;

fn everything() -> TextTraceOptions {
    TextTraceOptions { everything: true, ..TextTraceOptions::default() }
}

/// An environment with a temporary partition, followed by a crash and restart of node B.
fn with_faults() -> Plan {
    let groups = vec![machines(&[0, 1]), machines(&[2])];
    let crash = FaultKind::Crash { machines: vec![MachineId(1)], mid_step: false };
    let faults =
        vec![fault(20, Some(60), FaultKind::Partition { groups }), fault(71, Some(90), crash)];
    Plan { faults, ..plan() }
}

/// Returns an environment that drops messages from A to B and duplicates messages from A to C.
fn lossy() -> Plan {
    let link = |loss, duplicate| LinkSettings {
        latency: DelayDistribution::Fixed(Duration::from_micros(1_500)),
        loss: Probability::from_percent(loss),
        duplicate: Probability::from_percent(duplicate),
        reorder: Probability::NEVER,
    };
    let fault = |to, link| {
        let kind = FaultKind::Link { from: machines(&[0]), to: machines(&[to]), link };
        fault(1, Some(50), kind)
    };
    Plan { faults: vec![fault(1, link(100, 0)), fault(2, link(0, 100))], ..plan() }
}

#[test]
fn network_faults_are_shown_at_the_send() {
    let output = run(lossy(), vec![scripted_request(5, 0, Request::Put(1))], everything());
    assert!(output.contains("Copy { value: 1 } (to B: lost; to C: duplicated)\n"), "{output}");
    assert!(output.contains("1.000ms  A -> B: latency 1.500ms, loss 100% ──"), "{output}");
    assert!(output.contains("50.000ms  A -> C: as before ──"), "{output}");
    let script = vec![scripted_request(30, 2, Request::Put(7))];
    assert!(run(with_faults(), script, everything()).contains("=> A      c1#1 retry (link cut)\n"));
}

#[test]
fn undelivered_messages_are_shown_at_their_delivery_time() {
    let clog = FaultKind::Clog { from: machines(&[0]), to: machines(&[1]) };
    let cut = FaultKind::Cut { from: machines(&[0]), to: machines(&[2]) };
    let faults = vec![fault(4, Some(20), clog), fault(7, Some(20), cut)];
    let output =
        run(Plan { faults, ..plan() }, vec![scripted_request(5, 0, Request::Put(1))], everything());
    let lines = [
        "  8.000ms  B backup   x  A      Copy { value: 1 }: held by the clogged link\n",
        "  8.000ms  C backup   x  A      Copy { value: 1 }: link cut while in flight\n",
        "───── 20.000ms  A -> B: no longer clogged, held messages arrive ───",
        " 20.000ms  B backup   <- A      Copy { value: 1 }\n",
    ];
    for line in lines {
        assert!(output.contains(line), "{line} is not in\n{output}");
    }
}

#[test]
fn crashes_show_applied_effects_and_restarts_show_recovered_records() {
    let crash = FaultKind::Crash { machines: vec![MachineId(1)], mid_step: true };
    let refuses = FaultKind::Disk { machines: vec![MachineId(0)], disk_fault: DiskFault::Fails };
    let faults = vec![fault(2, Some(20), crash), fault(30, Some(40), refuses)];
    let script =
        vec![scripted_request(5, 0, Request::Put(1)), scripted_request(31, 0, Request::Put(2))];
    let output = run(Plan { faults, ..plan() }, script, everything());
    let lines = [
        "───── 2.000ms  crash B during its next step ───",
        "                      crash     after ",
        "; the rest are lost\n",
        " 20.000ms  B backup   restart   finds ",
        "                      warning   was down\n",
        " 32.000ms  A primary  crash     on a disk error, after ",
        "───── 40.000ms  the disk of A works again ───",
        " 40.000ms  A primary  restart   finds on disk: Value(1)\n",
    ];
    for line in lines {
        assert!(output.contains(line), "{line} is not in\n{output}");
    }
}

#[test]
fn an_operation_without_a_reply_may_still_take_effect() {
    let faults = vec![fault(1, None, FaultKind::Leave { machines: vec![MachineId(0)] })];
    let mut plan = Plan { faults, ..plan() };
    plan.clients.timeout = Duration::from_millis(40);
    plan.clients.retry = Duration::from_millis(15);
    let output = run(plan, vec![scripted_request(5, 0, Request::Get)], everything());
    assert!(output.contains("  5.000ms  A down     x  c1     c1#1 Get: A is down\n"), "{output}");
    assert!(output.contains(" 20.000ms  c1         => B      c1#1 retry\n"), "{output}");
    assert!(output.contains("no reply  c1#1 Get after 40ms; it may still take"), "{output}");
}

#[test]
fn colours_change_nothing_but_colours() {
    let script = || {
        vec![scripted_request(5, 0, Request::Put(41)), scripted_request(68, 0, Request::Put(13))]
    };
    for plan in [with_faults(), lossy()] {
        let plain = run(plan.clone(), script(), everything());
        let colored = run(plan, script(), TextTraceOptions { color: true, ..everything() });
        assert!(colored.contains("\x1b[33m"), "faults are yellow");
        assert!(colored.contains("\x1b[31m"), "violations are red");
        let output = without_colors(&colored);
        let legend = "           milestone  fault  answered  not answered  violated  detail\n";
        assert_eq!(output.replacen(legend, "", 1), plain);
        assert!(output.contains(legend), "{output}");
    }
}

#[test]
fn no_line_is_wider_than_the_page_whatever_the_names() {
    let long = |name: &str| name.repeat(9);
    let names = [
        NodeNames::letters(3),
        NodeNames::new(vec![long("datacentre-"), long("node "), "ünïcödé-".repeat(4)]),
    ];
    let script = || {
        vec![scripted_request(5, 0, Request::Put(41)), scripted_request(68, 2, Request::Put(13))]
    };
    for names in &names {
        for width in [50, 80, 120] {
            for plan in [with_faults(), lossy()] {
                let options = TextTraceOptions { width, ..everything() };
                let output = run_as(names, plan, script(), options);
                let longest = output.lines().map(|line| line.chars().count()).max();
                assert!(longest <= Some(width), "{longest:?} columns of {width}:\n{output}");
                assert!(output.lines().all(|line| line.trim_end() == line), "no blanks at an end");
            }
        }
    }
}

#[test]
fn a_long_failing_run_shows_its_requests_and_faults() {
    let script = |last| {
        let mut script: Vec<_> =
            (0..11).map(|n| scripted_request(2 + 8 * n, 0, Request::Put(n))).collect();
        script.push(scripted_request(90, 0, Request::Put(last)));
        script
    };
    let output = run(with_faults(), script(13), TextTraceOptions::default());
    for part in ["c1#1 Put(0) = 0", "20.000ms  partition A,B | C ─", "<= c1#12"] {
        assert!(output.contains(part), "{part}: {output}");
    }
    assert!(!output.contains("Copy { value: 0 }"), "{output}");
    assert!(output.contains("VIOLATED  no_thirteen"), "{output}");
    let options = TextTraceOptions {
        around_violation: Some(Duration::from_millis(3)),
        ..TextTraceOptions::default()
    };
    let short = run(with_faults(), script(13), options);
    assert!(short.lines().count() < 36, "{short}");
    assert!(short.contains(" 90.000ms  c1         => A      c1#12 Put(13)"), "{short}");
    let all = run(with_faults(), script(13), everything());
    assert!(all.contains("Copy { value: 0 }") && !all.contains('⋮'), "{all}");
    let passed = run(with_faults(), script(14), TextTraceOptions::default());
    let ending = "coverage points reached: copied 12\n(this is a summary: --all shows every event, and --help lists the filters)\n";
    assert!(passed.ends_with(ending), "{passed}");
}

#[test]
fn early_lost_writes_are_shown() {
    let crash = FaultKind::Crash { machines: vec![MachineId(1)], mid_step: false };
    let mut plan = Plan { faults: vec![fault(7, Some(9), crash)], end: ms(300), ..plan() };
    plan.disk.fsync = DelayDistribution::Fixed(Duration::from_millis(2));
    let mut script: Vec<_> =
        (0..11).map(|n| scripted_request(2 + 8 * n, 0, Request::Put(n))).collect();
    script.push(scripted_request(90, 0, Request::Put(13)));
    let output = run(plan, script, TextTraceOptions::default());
    let (_, later) = output.split_once("loses Value(0)").unwrap_or_else(|| panic!("{output}"));
    assert!(later.contains('⋮'), "the events after it are left out: {output}");
}

#[test]
fn a_history_violation_shows_the_offending_operations() {
    let script = (0..9).map(|n| scripted_request(2 + 11 * n, 0, Request::Put(n))).collect();
    let says = "key x is not linearizable: these 2 fit in no order (ms)\n  c1#2  13.000..19.000  \
                put 1  told   1\nno order lets c1#2 be told 1:\n";
    let output = render(&NodeNames::letters(3), plan(), &plan(), script, everything(), Some(says));
    assert!(output.contains("━━ VIOLATED: linearizable ━━━"), "{output}");
    assert!(output.contains("Detected at the end of the run.\n\nkey x"), "{output}");
    assert!(output.contains("\n  c1#2  13.000..19.000  put 1  told   1\n"), "as it was printed");
    let script = (0..9).map(|n| scripted_request(2 + 11 * n, 0, Request::Put(n))).collect();
    let options = TextTraceOptions::default();
    let output = render(&NodeNames::letters(3), plan(), &plan(), script, options, Some(says));
    assert!(output.contains("<= c1#2") && output.contains("c1#2 Put(1) = 1 after"), "{output}");
    assert!(!output.contains("<= c1#5"), "later steps of the nodes are omitted\n{output}");
}

#[test]
fn filters_hide_everything_else_except_faults() {
    let script =
        || vec![scripted_request(5, 0, Request::Put(41)), scripted_request(75, 0, Request::Get)];
    let options = |nodes: &[&str], kinds: &[&str]| TextTraceOptions {
        nodes: nodes.iter().map(ToString::to_string).collect(),
        kinds: kinds.iter().map(ToString::to_string).collect(),
        ..TextTraceOptions::default()
    };
    let output = run(with_faults(), script(), options(&["C"], &[]));
    assert!(output.contains("C backup   <- A") && output.contains("-> *      Copy"), "{output}");
    assert!(
        output.contains("───── 71.000ms  crash B") && !output.contains("B backup   <-"),
        "{output}"
    );
    let output = run(with_faults(), script(), options(&["c1"], &[]));
    assert!(
        output.contains("c1         => A") && output.contains("A primary  <= c1#2"),
        "{output}"
    );
    assert!(!output.contains("<- A"), "{output}");
    let output = run(with_faults(), script(), options(&[], &["copied"]));
    assert!(output.contains("-> A      Copied") && output.contains("A busy     <- B"), "{output}");
    assert!(output.contains("reached   copied"), "with what came of it\n{output}");
    assert!(
        output.contains("── 20.000ms  partition A,B | C ─") && !output.contains("<= c1"),
        "{output}"
    );
    let output = run(with_faults(), script(), options(&["B"], &["timer"]));
    assert!(output.contains("timer     Again in 30ms") && !output.contains("-> *"), "{output}");
    let between =
        TextTraceOptions { from: Some(ms(6)), until: Some(ms(9)), ..TextTraceOptions::default() };
    let output = run(with_faults(), script(), between);
    assert!(output.contains("\n  6.000ms") && output.contains("\n  9.000ms"), "{output}");
    assert!(!output.contains("\n  5.000ms") && !output.contains(" 11.000ms"), "{output}");
}

/// Finds the heading line in `output` and returns the position at which each column starts.
fn columns(output: &str) -> [usize; 3] {
    let legend = output.lines().find(|line| line.contains("details")).expect("a legend");
    ["who", "action", "details"].map(|title| legend.find(title).expect("the legend has this title"))
}

#[test]
fn columns_never_move() {
    let named = ["datacentre-frankfurt-1", "datacentre-dublin-22", "C"].map(String::from);
    let named = NodeNames::new(named.into());
    for names in [NodeNames::letters(3), named] {
        for end in [ms(100), Time::ZERO + Duration::from_secs(100 * 3_600)] {
            for width in [80, 120, 200] {
                let script = vec![
                    scripted_request(5, 0, Request::Put(41)),
                    scripted_request(68, 2, Request::Put(14)),
                ];
                let options = TextTraceOptions { width, states: StateFilter::All, ..everything() };
                let output = run_as(&names, Plan { end, ..with_faults() }, script, options);
                let columns = columns(&output);
                let text_trace = output.split("\n\n").nth(2).expect("the trace has a body");
                for line in text_trace.lines().filter(|line| !line.starts_with("──")) {
                    for begins in columns {
                        let before = line.chars().take(begins).skip(begins - 2);
                        let is_gap = before.collect::<String>().trim().is_empty();
                        assert!(is_gap, "{columns:?} of {width}: {line}\n{output}");
                    }
                }
            }
        }
    }
}

#[test]
fn a_passing_run_is_summarised() {
    let script = || {
        vec![scripted_request(30, 2, Request::Put(7)), scripted_request(68, 0, Request::Put(42))]
    };
    let output = run(with_faults(), script(), TextTraceOptions::default());
    for part in ["20.000ms  partition A,B | C ─", "90.000ms  restart B ─"] {
        assert!(output.contains(part), "{part}: {output}");
    }
    let lines = [
        " 30.000ms  c2         => C      c2#1 Put(7)\n",
        " 69.000ms  A primary  becomes   busy (previously primary)\n",
        "───── 71.000ms  crash B ─",
        " 74.000ms  A busy     note      a majority has it value=42\n",
        "                      reached   copied\n",
        "                      becomes   primary (previously busy)\n",
        " 74.000ms  c1         <= A      c1#1 Put(42) = 42 after 6ms\n",
        " 90.000ms  B backup   warning   was down\n",
    ];
    for line in lines {
        assert!(output.contains(line), "{line} is not in\n{output}");
    }
    for detail in ["timer", "disk ", "-> *", "<- A", "  A primary  start"] {
        assert!(!output.contains(detail), "{detail}: {output}");
    }
    // Unlike the default summary, `plot` omits the steps that led to a violation.
    let broken = || {
        vec![scripted_request(30, 2, Request::Put(7)), scripted_request(68, 0, Request::Put(13))]
    };
    let options = TextTraceOptions { plot: true, ..TextTraceOptions::default() };
    let output = run(with_faults(), broken(), options);
    assert!(!output.contains("timer") && output.contains("VIOLATED  no_thirteen"), "{output}");
    assert!(output.contains("━━ VIOLATED: no_thirteen ━"), "{output}");
}

#[test]
fn states_are_shown_for_each_step() {
    let script = || vec![scripted_request(5, 0, Request::Put(41))];
    let output =
        run(plan(), script(), TextTraceOptions { states: StateFilter::All, ..everything() });
    let lines = [
        "\
  0.000ms  A primary  start
                      state     me A
                                value 0
                                copies 0
                                asked none
",
        "\
                      becomes   busy (previously primary)
                      changed   value 0 -> 41
                                asked none -> c1#1
",
        "\
                      => c1#1   41
                      becomes   primary (previously busy)
                      changed   copies 0 -> 1
                                asked c1#1 -> none
 11.000ms  A primary  <- C      Copied { value: 41 }
                      changed   copies 1 -> 2
",
    ];
    for part in lines {
        assert!(output.contains(part), "{part} is not in\n{output}");
    }
    let only_b = StateFilter::Of(vec!["B".into()]);
    let output = run(plan(), script(), TextTraceOptions { states: only_b, ..everything() });
    assert_eq!(output.matches("state  ").count(), 1, "{output}");
    assert_eq!(output.matches("changed").count(), 1, "{output}");
    let output = run(plan(), script(), everything());
    assert!(!output.contains("state  ") && !output.contains("changed"), "{output}");
    let wrong = TextTraceOptions { states: StateFilter::Of(vec!["c1".into()]), ..everything() };
    let why =
        wrong.check(&NodeNames::letters(3), 3, &[]).expect_err("only nodes report their state");
    assert!(why.starts_with("unknown node `c1`"), "{why}");
}

#[test]
fn an_error_about_an_unknown_name_lists_the_known_ones() {
    let check = |nodes: &[&str], kinds: &[&str]| {
        let options = TextTraceOptions {
            nodes: nodes.iter().map(ToString::to_string).collect(),
            kinds: kinds.iter().map(ToString::to_string).collect(),
            ..TextTraceOptions::default()
        };
        options.check(&NodeNames::letters(3), 3, &["Copy", "Copied"])
    };
    assert_eq!(check(&["A", "n2", "c3"], &["Copy", "disk", "TIMER", "start", "violation"]), Ok(()));
    assert_eq!(
        check(&["D"], &[]),
        Err("unknown node or client `D`: the nodes are A, B and C; the clients are c1 to c3".into())
    );
    assert!(check(&["n3"], &[]).is_err());
    assert!(check(&["c4"], &[]).is_err() && check(&["c0"], &[]).is_err());
    let message = check(&[], &["Copyed"]).expect_err("the name is unknown");
    assert!(message.starts_with("unknown kind of event `Copyed`: did you mean"));
    let backwards = TextTraceOptions { from: Some(ms(2)), until: Some(ms(1)), ..everything() };
    assert!(backwards.check(&NodeNames::letters(3), 3, &[]).is_err());
}

#[test]
fn a_swarm_begins_with_what_its_seed_drew() {
    let mut drawn = with_faults();
    drawn.nodes = 5;
    drawn.disk.fsync = DelayDistribution::Fixed(Duration::from_nanos(2_345_678));
    let output = render(&NodeNames::letters(3), drawn, &plan(), Vec::new(), everything(), None);
    let expected = "\
seed 7: nodes A, B, C, D, E; duration 100ms

randomly chosen for this seed:
  nodes   5
  links   latency 2ms
  disks   fsync 2.345ms
  20.000ms  partition A,B | C, until 60.000ms
  71.000ms  crash B, until 90.000ms

";
    assert!(output.starts_with(expected), "{output}");
}

#[test]
fn headlines_name_nodes_as_protocols_do() {
    let headlines = headlines(plan(), vec![scripted_request(5, 0, Request::Put(41))]);
    let expected = [
        "n0 start",
        "c1 invokes c1#1 Put(41)",
        "n0 <= c1#1 Put(41)",
        "n0 disk durable",
        "n1 <- n0 Copy { value: 41 }",
    ];
    for headline in expected {
        assert!(headlines.iter().any(|line| line.trim() == headline), "{headlines:?}");
    }
}

#[test]
fn only_log_messages_are_kept_on_one_line() {
    use super::layout::{ColumnLayout, TracePrinter};
    use sim_run::trace::line::{LineKind, LineStyle, TraceLine};
    use sim_run::trace::named_environment::EnvironmentWithNames;
    use sim_run::trace::text_trace_options::LogLayout;
    use sim_run::trace::trace_buffer::{CausalLinks, EventLines, TraceBuffer};

    let rows = |kind, log_layout| {
        let environment = EnvironmentWithNames::new(NodeNames::letters(3), plan());
        let line = TraceLine::new("note", "word ".repeat(14), kind, LineStyle::Plain);
        let block = EventLines {
            time: ms(1),
            event: 1,
            actor: Some(machines(&[0])[0]),
            role: "",
            involved: [].into(),
            lines: vec![line],
            state: None,
            links: CausalLinks::default(),
        };
        let columns = ColumnLayout::of(&TraceBuffer::default(), &environment, 80);
        let mut output = Vec::new();
        TracePrinter { color: false, width: 80, log_layout }
            .block(&mut output, &environment, &columns, &block, |_| true)
            .expect("writing to a vector cannot fail");
        String::from_utf8_lossy(&output).lines().count()
    };
    assert_eq!(rows(LineKind::Note, LogLayout::OneLine), 1);
    assert_eq!(rows(LineKind::Note, LogLayout::Wrapped), 2);
    assert_eq!(rows(LineKind::Disk, LogLayout::OneLine), 2);
}
