//! Golden tests of complete text traces.

use super::*;

#[track_caller]
fn assert_trace(output: &str, expected: &str) {
    let expected = expected.strip_prefix('\n').expect("the text starts with a newline");
    assert!(output == expected, "the actual trace is\n{output}");
}

#[test]
fn a_write_is_followed_from_its_client_to_every_disk_and_back() {
    let output = run(plan(), vec![scripted_request(5, 0, Request::Put(41))], everything());
    assert_trace(
        &output,
        "
seed 7: nodes A, B, C; 1 client; duration 100ms

Legend: -> sends a message (* = to all), <- receives one, x = not delivered
=> and <= are client requests and replies; c1#2 is client c1's second request
     time  who        action    details

  0.000ms  A primary  start
  0.000ms  B backup   start
  0.000ms  C backup   start
  5.000ms  c1         => A      c1#1 Put(41)
  5.000ms  A primary  <= c1#1   Put(41)
                      disk      Value(41)
                      disk      sync started; the node waits for it
  6.000ms  A primary  disk      synced; the node was waiting since 5.000ms
                      -> *      Copy { value: 41 }
                      timer     Again in 30ms
                      becomes   busy (previously primary)
  8.000ms  B backup   <- A      Copy { value: 41 }
                      disk      Value(41)
                      disk      sync started; the node waits for it
  8.000ms  C backup   <- A      Copy { value: 41 }
                      disk      Value(41)
                      disk      sync started; the node waits for it
  9.000ms  B backup   disk      synced; the node was waiting since 8.000ms
                      -> A      Copied { value: 41 }
  9.000ms  C backup   disk      synced; the node was waiting since 8.000ms
                      -> A      Copied { value: 41 }
 11.000ms  A busy     <- B      Copied { value: 41 }
                      note      a majority has it value=41
                      reached   copied
                      timer     Again cancelled
                      => c1#1   41
                      becomes   primary (previously busy)
 11.000ms  A primary  <- C      Copied { value: 41 }
 11.000ms  c1         <= A      c1#1 Put(41) = 41 after 6ms

passed: 100ms, 13 events
coverage points reached: copied 1
",
    );
}

#[test]
fn faults_are_shown_as_banners() {
    let script =
        vec![scripted_request(30, 2, Request::Put(7)), scripted_request(68, 0, Request::Put(42))];
    let output = run(with_faults(), script, everything());
    assert_trace(
        &output,
        "
seed 7: nodes A, B, C; 2 clients; duration 100ms

Legend: -> sends a message (* = to all), <- receives one, x = not delivered
=> and <= are client requests and replies; c1#2 is client c1's second request
     time  who        action    details

  0.000ms  A primary  start
  0.000ms  B backup   start
  0.000ms  C backup   start
───── 20.000ms  partition A,B | C ──────────────────────────────────────────────
 30.000ms  c2         => C      c2#1 Put(7)
 30.000ms  C backup   <= c2#1   Put(7)
                      => c2#1   redirect to A
 30.000ms  c2         <= C      c2#1 redirect to A
                      => A      c2#1 retry (link cut)
───── 60.000ms  heal A,B | C ───────────────────────────────────────────────────
 68.000ms  c1         => A      c1#1 Put(42)
 68.000ms  A primary  <= c1#1   Put(42)
                      disk      Value(42)
                      disk      sync started; the node waits for it
 69.000ms  A primary  disk      synced; the node was waiting since 68.000ms
                      -> *      Copy { value: 42 }
                      timer     Again in 30ms
                      becomes   busy (previously primary)
───── 71.000ms  crash B ────────────────────────────────────────────────────────
 71.000ms  B backup   crash     volatile state lost
 71.000ms  B down     x  A      Copy { value: 42 }: B is down
 71.000ms  C backup   <- A      Copy { value: 42 }
                      disk      Value(42)
                      disk      sync started; the node waits for it
 72.000ms  C backup   disk      synced; the node was waiting since 71.000ms
                      -> A      Copied { value: 42 }
 74.000ms  A busy     <- C      Copied { value: 42 }
                      note      a majority has it value=42
                      reached   copied
                      timer     Again cancelled
                      => c1#1   42
                      becomes   primary (previously busy)
 74.000ms  c1         <= A      c1#1 Put(42) = 42 after 6ms
───── 90.000ms  restart B ──────────────────────────────────────────────────────
 90.000ms  B backup   restart   finds nothing on its disk
                      warning   was down

passed: 100ms, 18 events, 2 faults
coverage points reached: copied 1
",
    );
}

#[test]
fn a_violation_cannot_be_overlooked() {
    let output =
        run(plan(), vec![scripted_request(5, 0, Request::Put(13))], TextTraceOptions::default());
    assert_trace(
        &output,
        "
seed 7: nodes A, B, C; 1 client; duration 100ms

Legend: -> sends a message (* = to all), <- receives one, x = not delivered
=> and <= are client requests and replies; c1#2 is client c1's second request
     time  who        action    details

  0.000ms  A primary  start
  0.000ms  B backup   start
  0.000ms  C backup   start
  5.000ms  c1         => A      c1#1 Put(13)
  5.000ms  A primary  <= c1#1   Put(13)
                      disk      Value(13)
                      disk      sync started; the node waits for it
  6.000ms  A primary  disk      synced; the node was waiting since 5.000ms
                      -> *      Copy { value: 13 }
                      timer     Again in 30ms
                      becomes   busy (previously primary)
                      VIOLATED  no_thirteen

━━ VIOLATED: no_thirteen ━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━
Detected on node A at 6.000ms (event 6 of the run).

n0 stores 13, which no node may store, and which no client that knows the rules
of this register would ever have asked it to store.
━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━
",
    );
}
