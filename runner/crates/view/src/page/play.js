"use strict";

// Interactive editing of a run. Each change is a scenario entry stored in the URL. The engine, on a server or in the
// browser, responds with the edited run's page, so the Back button acts as undo.

/** The query parameters that identify the scenario when there is no server. */
const SCENARIO_KEYS = ["scenario", "yaml", "set"];

/** The suffix of a no-op fault that only marks the time of the next change. It resumes a node that is already running. */
const MARKER = ", allow_overlap: true";
const isMarker = ([, entry]) => entry.startsWith("resume: ") && entry.endsWith(MARKER);

/** Opens the page of the run with these changes, at this event or a later time, and in the current view. */
function visit(changes, seed, event, time = page.now) {
  const scenario = [...new URLSearchParams(location.search)].filter(([key]) => SCENARIO_KEYS.includes(key));
  const query = new URLSearchParams([...scenario, ...changes]);
  if (seed !== null) query.set("seed", seed);
  if (event >= 0) query.set("event", event);
  // The Back button then returns to this view and time too.
  history.replaceState(null, "", page.views.fragment());
  location.href = "?" + query + (event >= 0 || time > page.now ? page.views.fragment(time) : "#" + page.views.current);
}

/** The seed in the URL, or null to use the one from the command line. */
const seedHere = () => new URLSearchParams(location.search).get("seed");

/** Formats a time in scenario syntax, with nanosecond precision. */
const exactly = (nanos) => `${Math.floor(nanos / 1e9)}.${String(nanos % 1e9).padStart(9, "0")}`.replace(/\.?0*$/, "") + "s";

Object.assign(Panel.prototype, {
  /** Shows the actions available for the selected node, or else for the node of the current event. */
  play() {
    const { run, words } = this;
    const { changes, refused, has_lost_goals: hasLostGoals, sweep } = run.about.play;
    const id = this.shown;
    const parts = [];
    if (refused.length) parts.push(make("ul", { className: "refused" }, ...refused.map((why) => make("li", {}, why))));
    if (sweep) parts.push(make("p", { className: "card" }, "Saved. To run it with 10,000 seeds: ", make("code", {}, sweep)));
    parts.push(make("p", { className: "hint" }, "Changes apply at " + precise(this.page.now) + (id < 0 ? "." : ", after " + words.place(run.place[id]) + ": " + words.origin(id))));
    parts.push(this.nodes(), ...this.timers(), ...this.links(), ...this.partition(), ...this.messages(id), ...this.request());
    parts.push(...this.following(id));
    parts.push(make("h3", {}, changes.length ? "Changes" : "No changes yet"),
      make("ol", { className: "changes" }, ...changes.filter((change) => !isMarker(change)).map(([, entry]) => make("li", {}, make("code", {}, entry)))));
    if (hasLostGoals) parts.push(make("p", { className: "fine" }, "After these changes, the liveness properties are not checked."));
    parts.push(this.ways());
    return parts;
  },

  /** Explains how the user's changes relate to an unmet liveness property. */
  notice() {
    const { run } = this;
    const { blocking, changes } = run.about.play;
    const notice = (...why) => [make("p", { className: "notice", role: "status" }, ...why, " This is not a safety violation.")];
    if (!run.isBlocked) {
      if (!changes.length || !run.about.is_liveness) return [];
      return notice(run.property + " was not met in time, and no permanent fault of yours explains that. Either the protocol has a liveness bug, or the scenario's time limit only suits the unchanged run.");
    }
    const faults = blocking.flatMap((entry, index) => [index ? " and " : "", make("b", { className: "fault-name" }, entry.replace(/, at: ([\d.]+)s.*/, (_, at) => " at " + rough(at * 1e9)))]);
    const [noun, ending] = blocking.length > 1 ? ["faults", "these faults end"] : ["fault", "that fault ends"];
    const why = run.violation === null
      ? ["The liveness properties cannot be checked, because no quorum remains after your permanent " + noun + " ", ...faults, "."]
      : run.property === "answered_within"
        ? ["Requests are not answered in time because of your " + noun + " ", ...faults, "."]
        : [run.property + " cannot be met because of your permanent " + noun + " ", ...faults, ". It is met if " + ending + "."];
    return notice(...why);
  },

  /** The time of the next change: right after the current time. */
  moment() {
    return ", at: " + exactly(this.page.now + 1);
  },

  /** A button that adds a fault, which ends by itself unless the user has asked for permanent ones. */
  fault(text, entry) {
    const end = () => (this.isPermanent ? "" : ", until: " + exactly(this.page.now + 1 + this.run.about.play.fault_duration));
    return button(text, () => this.change("faults", entry + this.moment() + end()));
  },

  /** A button that ends a fault. */
  repair(text, entry) {
    return button(text, () => this.change("faults", entry + this.moment()));
  },

  /** Returns `down`, `pause` or an empty string for a node's state after the current event. */
  stateOf(place) {
    const { shown } = this;
    const holds = ({ kind, groups, from, until }) => ["down", "pause"].includes(kind) && groups.flat().includes(place) && from <= shown && (until === null || shown < until);
    return this.run.bands.find(holds)?.kind ?? "";
  },

  /** Adds an entry to a list of the scenario. The time limits of liveness properties count from the last fault, so any
      other change comes with a fault that has no effect. Otherwise a late election would count against the protocol.
      The changed run opens at `time`, which by default is the moment at which the change has taken effect. */
  change(list, entry, time = this.page.now + 1) {
    const { run } = this;
    const running = run.nodes.find((node) => !this.stateOf(node));
    const marker = list === "faults" || running === undefined ? [] : [["faults", "resume: " + run.places[running].name + this.moment() + MARKER]];
    visit([...run.about.play.changes, ...marker, [list, entry]], seedHere(), this.shown, time);
  },

  /** Selects the node that the buttons act on. */
  hold(place) {
    this.held = place;
    this.open = "play";
    this.draw();
  },

  heldNode() {
    const { run, shown } = this;
    const isNode = (place) => place !== null && place !== undefined && place >= 0 && !run.places[place].client;
    const here = shown < 0 ? -1 : run.place[shown];
    return [this.held, here].find(isNode) ?? run.places.findIndex((it) => !it.client);
  },

  nodes() {
    const { run } = this;
    const node = this.heldNode();
    const { name } = run.places[node];
    const fault = (text, kind) => this.fault(text, kind + ": " + name);
    const state = this.stateOf(node);
    const acts = {
      down: () => [this.repair("restart " + name, "restart: " + name)],
      pause: () => [this.repair("resume " + name, "resume: " + name)],
      "": () => [fault("crash " + name, "crash"), fault("pause " + name, "pause"), fault("stop its clock", "clock_stops")],
    };
    const permanent = make("input", { id: "permanent", type: "checkbox", checked: this.isPermanent, onchange: () => (this.isPermanent = permanent.checked) });
    const lasting = make("label", {}, permanent, `make faults permanent (otherwise they last ${precise(run.about.play.fault_duration)})`);
    const choose = run.places.flatMap((it, place) => {
      if (it.client) return [];
      const chip = make("button", { type: "button", className: "act node", "aria-pressed": place === node }, it.name);
      chip.onclick = () => this.hold(place);
      return [chip];
    });
    return make("div", { className: "hand" }, make("p", {}, ...choose), make("p", {}, ...acts[state]()), lasting);
  },

  /** Lists the selected node's running timers. To fire one now, the schedule sets its delay to the time already elapsed. */
  timers() {
    const { page } = this;
    const node = this.heldNode();
    const { name } = this.run.places[node];
    const { timers } = page.instant.seek(page.event, page.now).nodes[node];
    const fire = ([timer, { since, nth }]) =>
      button(`fire ${timer} now`, () => this.change("schedule", `choice: ${JSON.stringify(`${name} ${timer}#${nth}`)}, is: ${exactly(page.now + 1 - since)}`));
    return timers.size ? [make("h3", {}, "Timers of " + name), make("p", { className: "hand" }, ...[...timers].slice(0, 12).map(fire))] : [];
  },

  /** Builds the controls for a two-way partition. The user picks the nodes on one side. */
  partition() {
    const { run } = this;
    if (run.nodes.length < 3) return [];
    const side = (this.side ??= new Set(run.nodes.slice(0, run.nodes.length >> 1)));
    const apply = make("p", {});
    const offer = () => {
      const sides = [true, false].map((isIn) => run.nodes.filter((node) => side.has(node) === isIn).map((node) => run.places[node].name).join());
      const text = sides.join(" | ");
      apply.replaceChildren(sides.includes("") ? make("span", { className: "hint" }, "Each side needs a node.") : this.fault("partition " + text, `partition: '${text}'`));
    };
    const chips = run.nodes.map((node) => {
      const toggle = () => {
        if (!side.delete(node)) side.add(node);
        chip.setAttribute("aria-pressed", side.has(node));
        offer();
      };
      const chip = button(run.places[node].name, toggle, { className: "act side", "aria-pressed": side.has(node) });
      return chip;
    });
    offer();
    return [make("h3", {}, "Partition: pick the nodes of one side"), make("div", { className: "hand" }, make("p", {}, ...chips), apply)];
  },

  links() {
    const { run } = this;
    const from = this.heldNode();
    const { name } = run.places[from];
    const others = run.places.filter((it, place) => !it.client && place !== from);
    const cuts = others.map((it) => this.fault(name + " → " + it.name, "cut: " + name + " -> " + it.name));
    if (others.length > 1) cuts.push(this.fault("isolate " + name, "partition: '" + name + " | " + others.map((it) => it.name).join() + "'"));
    if (run.about.play.changes.some(([, entry]) => /^(cut|partition)/.test(entry))) cuts.push(this.repair("heal all links", "heal: all"));
    return cuts.length ? [make("h3", {}, "Cut a link"), make("p", { className: "hand" }, ...cuts)] : [];
  },

  /** Lists the messages sent by the current event, with buttons to drop or delay each. */
  messages(id) {
    const { run, words } = this;
    if (id < 0) return [];
    const items = words.effects(id).filter(([, , message]) => message >= 0 && !run.message.copies.has(message)).map(([to, text, message]) => make("li", {},
      make("span", {}, to + " " + text), " ",
      button("drop", () => this.change("schedule", this.decide(message) + ", drop: true", this.page.now)),
      button("delay by 1s", () => this.change("schedule", this.decide(message) + ", delay: 1s", this.page.now))));
    return items.length ? [make("h3", {}, "Messages sent by this event"), make("ul", { className: "effects" }, ...items)] : [];
  },

  /** Identifies a message as the nth of its kind on its link. Redirects count as replies, and duplicates are not counted. */
  decide(message) {
    const { from, to, copies } = this.run.message;
    const kind = (it) => (this.run.kindOf(it) === "redirect" ? "reply" : this.run.kindOf(it));
    let nth = 0;
    for (let it = 0; it <= message; it++) {
      if (from[it] === from[message] && to[it] === to[message] && kind(it) === kind(message) && !copies.has(it)) nth++;
    }
    return "message: " + this.words.place(from[message]) + " -> " + this.words.place(to[message]) + " " + kind(message) + "#" + nth;
  },

  /** Builds a form that submits a request to the selected node. The latest client request serves as an example. */
  request() {
    const { run } = this;
    const { operations } = run.about.play;
    if (!operations.length) return [];
    const now = this.shown < 0 ? 0 : this.shown;
    const asked = run.operations.filter((it) => it.from <= now).pop() ?? run.operations[0];
    const { name } = run.places[this.heldNode()];
    const input = make("input", { type: "text", value: asked ? asked.asked : operations[0], "aria-label": "The request", title: "One of: " + operations.join(", ") });
    const send = make("button", { type: "submit", className: "act" }, "send to " + name);
    const form = make("form", { className: "request" }, input, send);
    form.onsubmit = (event) => {
      event.preventDefault();
      this.change("script", "through: " + name + ", do: " + JSON.stringify(input.value) + this.moment());
    };
    return [make("h3", {}, "Send a request"), form];
  },

  /** Lists the notable events after the current one: faults, crashes, role changes and the violation. */
  following(id) {
    const { run, words } = this;
    const next = [];
    for (let it = id + 1; it < run.count && next.length < 12; it++) {
      if (words.isMilestone(it)) next.push(it);
    }
    return next.length ? [make("h3", {}, "What happens next"), make("ul", { className: "chain" }, ...next.map((it) => make("li", {}, this.line(it))))] : [];
  },

  /** Builds the buttons to save, undo and change the seed. */
  ways() {
    const { changes } = this.run.about.play;
    const undo = make("button", { type: "button", className: "act", disabled: !changes.length }, "undo last change");
    undo.onclick = () => visit(changes.slice(0, changes.length > 1 && isMarker(changes.at(-2)) ? -2 : -1), seedHere(), this.shown);
    const another = make("button", { type: "button", className: "act" }, "try another seed");
    another.onclick = () => visit(changes, String(BigInt(this.run.seed) + 1n), -1);
    return make("div", { className: "hand" }, this.save(), undo, another);
  },

  /** Builds the save button. The server writes the scenario if there is one; otherwise the browser downloads it. */
  save() {
    const { play } = this.run.about;
    const form = make("form", { method: "post", action: location.search || "?" }, make("button", { type: "submit", className: "act" }, "save as a scenario"));
    if (!play.download) return form;
    const { file, text, sweep } = play.download;
    form.onsubmit = (event) => {
      event.preventDefault();
      make("a", { href: URL.createObjectURL(new Blob([text], { type: "application/yaml" })), download: file }).click();
      play.sweep = sweep;
      this.draw();
    };
    return form;
  },
});
