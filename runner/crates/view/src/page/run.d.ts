// The members that `Run` and `Panel` get through `Object.assign`, which the type checker cannot follow. The data is that
// of `data.rs`.

interface Band {
  kind: string;
  text: string;
  groups: number[][];
  direction: [number[], number[]] | null;
  from: number;
  until: number | null;
}

interface Run {
  about: {
    about: string;
    headline: string;
    play: object | null;
    promise: string | null;
    flaw: [name: string, about: string] | null;
    points: [name: string, about: string][];
    has_clients: boolean;
  };
  verdict: string;
  property: string;
  says: string;
  explanation: object | null;
  twins: number[];
  places: { name: string; client: boolean }[];
  operations: { place: number; from: number; until: number | null; ok: boolean; succeeded: boolean; blamed: boolean; scripted: boolean; asked: string; told: string | null }[];
  facts: { events: number; length: number; requests: number; succeeded: number; share: string | null; p50: number | null; p99: number | null };
  outages: { start_ns: number; length_ns: number }[];
  measured_until: number;
  texts: string[];
  is_whole: boolean;
  bands: Band[];
  instants: [event: number, kind: string, nodes: number[]][];
  violation: number | null;
}

interface Panel {
  hold(place: number): void;
}
