// The data of a report, as `html.rs` and its submodules write it. Durations are in nanoseconds.

interface SweepReport {
  verdict: Verdict;
  build: string;
  scenarios: Scenario[];
}

interface Verdict {
  word: string;
  headline: string;
  list: string[];
}

interface Scenario {
  path: string;
  verdict: Verdict;
  ran: string;
  elapsed: string;
  text: string;
  details: Details | null;
  grid: Grid | null;
}

interface Grid {
  about: string;
  failures: string;
  sections: { table: GridTable; plots: GridPlot[] }[];
  note: string | null;
  faults: FaultTable | null;
  violations: (Violated[] | null)[];
}

interface FaultTable {
  caption: string;
  has_requests: boolean;
  setup: string;
  skipped: string[];
  no_effect: string[];
  rows: FaultRow[];
}

interface FaultRow {
  node: string;
  fault: string;
  verdict: string;
  moments: string | null;
  has_effect: boolean;
  succeeded: string | null;
  outage: ShownTime | null;
  recovery: ShownTime | null;
}

interface ShownTime {
  text: string;
  length_ns: number;
}

interface GridTable {
  title: string;
  headings: string[];
  rows: string[][];
}

interface GridPlot {
  file_name: string;
  description: string;
  svg: string;
}

type Counts = [name: string, count: number][];

interface Details {
  protocol: string;
  about: string;
  overrides: string[];
  runs: number;
  facts: string[];
  share: string | null;
  requests: number;
  p50: number | null;
  p99: number | null;
  violations: Violated[];
  replay_undecided: string | null;
  properties: Property[];
  over_time: Series | null;
  faults: Counts;
  points: Counts;
  messages: Counts;
  handled: [role: string, input: string, count: number][];
  never: [heading: string, names: string[]][];
}

interface Violated {
  heading: string;
  is_expected: boolean;
  runs: number;
  causes: Cause[];
}

interface Cause {
  name: string;
  runs: number;
  example: string;
  seed: string;
  explain: string;
  replay: string;
  drawn: DrawnRun | null;
}

interface DrawnRun {
  name: string;
  operations: Offending[];
  crashes: [node: string, moment: Moment][];
  timeline: string | null;
}

interface Offending {
  id: string;
  request: string;
  result: string | null;
  is_answered: boolean;
  start: Moment;
  end: Moment | null;
}

interface Moment {
  time: number;
  event: number;
}

interface Property {
  name: string;
  tense: string;
  result: "held" | "broken" | "unmet" | "not_judged" | "undecided";
  runs: number;
  tally: string | null;
  unchecked: string[];
}

interface Series {
  width: number;
  succeeded: number[];
  failed: number[];
  unanswered: number[];
  p50: (number | null)[];
  p99: (number | null)[];
  faults: Record<string, number[]>;
}
