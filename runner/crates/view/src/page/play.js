"use strict";

// Interactive editing of a run. Each change is a scenario entry stored in the URL. The engine, on a server or in the
// browser, responds with the edited run's page, so the Back button acts as undo.

/** The query parameters that identify the scenario when there is no server. */
const SCENARIO_KEYS = ["scenario", "yaml", "set"];

/** The kinds of faults that `heal` ends. */
const LINK_FAULTS = ["partition", "cut", "clog", "link"];

/** The seed in the URL, or null to use the one from the command line. */
const seedHere = () => new URLSearchParams(location.search).get("seed");

/** The query string of the run with these changes. */
function queryOf(changes, seed = seedHere()) {
  const scenario = [...new URLSearchParams(location.search)].filter(([key]) => SCENARIO_KEYS.includes(key));
  return "?" + new URLSearchParams([...scenario, ...changes, ...(seed === null ? [] : [["seed", seed]])]);
}

/** Makes the address name the run as it is shown, so that a reload or a link does not try a refused change again. */
function forgetRefusedChanges() {
  const query = queryOf(page.run.about.play.changes);
  if (new URLSearchParams(query).size < new URLSearchParams(location.search).size) history.replaceState(null, "", query + location.hash);
}

/** Opens another run. The Back button then returns to the current view and time. */
function visit(query, fragment) {
  history.replaceState(null, "", page.address.fragment());
  location.href = query + fragment;
}

/** Splits a sentence into its text and the code that it has in backticks. */
const withCode = (sentence) => sentence.split("`").map((part, index) => (index % 2 ? make("code", {}, part) : part));

Object.assign(Panel.prototype, {
  /** Shows the actions available for the selected node, or else for the node of the current event. */
  play() {
    const { run, words, page } = this;
    const { changes, refused, adjustments, sweep } = run.about.play;
    const id = this.shown;
    const parts = [];
    if (refused.length) parts.push(make("ul", { className: "refused" }, ...refused.map((it) => this.refusal(it))));
    if (sweep) parts.push(make("p", { className: "card" }, "Saved. To run it with 10,000 seeds: ", make("code", {}, sweep)));
    if (run.ending < run.count && page.now >= run.loadEnd) {
      const back = button("Go to the time just before it", () => page.open(page.views.current, run.loadEnd - 1e6), { className: "link" });
      parts.push(make("p", { className: "hint" }, `The ending, which begins at ${precise(run.loadEnd)}, cannot be changed. `, back));
    } else {
      parts.push(make("p", { className: "hint" }, "Changes apply at " + precise(page.now) + (id < 0 ? "." : ", after " + words.place(run.place[id]) + ": " + words.origin(id))));
      parts.push(this.nodes(), ...this.timers(), ...this.links(), ...this.partition(), ...this.messages(id), ...this.request());
    }
    parts.push(...this.following(id));
    parts.push(make("h3", {}, changes.length ? "Changes" : "No changes yet"),
      make("ol", { className: "changes" }, ...changes.map(([, entry]) => make("li", {}, make("code", {}, entry)))),
      make("ul", { className: "adjustments fine" }, ...adjustments.map((sentence) => make("li", {}, ...withCode(sentence)))));
    parts.push(this.ways());
    return parts;
  },

  refusal({ message, request }) {
    const operations = request === null ? null : make("p", {}, "The operations are: " + this.run.about.play.operations.join(", "));
    return make("li", {}, message, operations);
  },

  /** Says what the verdict does not show: which liveness properties were dropped, and what `sim run` concludes. */
  notice() {
    const { run } = this;
    const { dropped_liveness: dropped, changes, verdict, reasons } = run.about.play;
    const sentences = [...dropped];
    if (run.verdict === "violated" && verdict === "passed") {
      if (changes.length) sentences.push("The scenario expects this violation, so `sim run` passes it.");
    } else if (verdict !== "passed" && verdict !== "failed") {
      sentences.push(`For \`sim run\`, this run is ${verdict}: ${reasons.join("; ")}.`);
    } else if (changes.length && run.about.is_liveness) {
      sentences.push(`\`${run.property}\` was not met in time, and no permanent fault of yours explains that. Either the protocol has a liveness bug, or the scenario's time limit only suits the unchanged run. This is not a safety violation.`);
    }
    return sentences.map((sentence) => make("p", { className: "notice", role: "status" }, ...withCode(sentence)));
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

  /** Adds an entry to a list of the scenario. The changed run opens at the moment at which the change has taken effect,
      unless that is a part of the current `event`. */
  change(list, entry, event = null) {
    const { page, run } = this;
    const fragment = page.address.fragment({ time: event === null ? page.now + 1 : page.now, event, node: this.heldNode() });
    visit(queryOf([...run.about.play.changes, [list, entry]]) + "&new", fragment);
  },

  /** Selects the node that the buttons act on. */
  hold(place) {
    this.held = place;
    this.open = "play";
    this.draw();
    this.page.address.update();
  },

  heldNode() {
    const { run, shown } = this;
    const isNode = (place) => place !== null && place >= 0 && !run.places[place].client;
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
      button(`fire ${timer} now`, () => this.change("schedule", `choice: ${JSON.stringify(`${name} ${timer}#${nth}`)}, is: ${exactly(this.elapsed(node, since))}${this.moment()}`));
    return timers.size ? [make("h3", {}, "Timers of " + name), make("p", { className: "hand" }, ...[...timers].slice(0, 12).map(fire))] : [];
  },

  /** How far a node's clock advances from `since` to the time of the next change. */
  elapsed(node, since) {
    const { run } = this, until = this.page.now + 1;
    let [running, from] = [0, since];
    for (const band of run.bands.filter(({ kind, groups }) => kind === "clock_stops" && groups.flat().includes(node))) {
      running += Math.max(0, Math.min(run.time[band.from], until) - from);
      from = Math.max(from, band.until === null ? until : run.time[band.until]);
    }
    running += Math.max(0, until - from);
    return Math.max(1, running + Math.ceil((running * run.about.play.drift_ppm[node]) / 1e6));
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
    const { run, page } = this;
    const from = this.heldNode();
    const { name } = run.places[from];
    const others = run.places.filter((it, place) => !it.client && place !== from);
    const cuts = others.map((it) => this.fault(name + " → " + it.name, "cut: " + name + " -> " + it.name));
    if (others.length > 1) cuts.push(this.fault("isolate " + name, "partition: '" + name + " | " + others.map((it) => it.name).join() + "'"));
    if (page.instant.seek(page.event, page.now).bands().some(({ kind }) => LINK_FAULTS.includes(kind))) cuts.push(this.repair("heal all links", "heal: all"));
    return cuts.length ? [make("h3", {}, "Cut a link"), make("p", { className: "hand" }, ...cuts)] : [];
  },

  /** Lists the messages sent by the current event, with buttons to drop or delay each. */
  messages(id) {
    const { run, words } = this;
    if (id < 0) return [];
    const decide = (message, outcome) => this.change("schedule", `${this.decide(message)}, ${outcome}, at: ${exactly(run.time[id])}`, id);
    const items = words.effects(id).filter(([, , message]) => message >= 0 && !run.message.copies.has(message)).map(([to, text, message]) => make("li", {},
      make("span", {}, to + " " + text), " ",
      button("drop", () => decide(message, "drop: true")),
      button("delay by 1s", () => decide(message, "delay: 1s"))));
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

  /** Builds a form that submits a request to the selected node. It has the text of a refused request, or else of the latest one. */
  request() {
    const { run } = this;
    const { operations, refused } = run.about.play;
    if (!operations.length) return [];
    const now = this.shown < 0 ? 0 : this.shown;
    const asked = run.operations.filter((it) => it.from <= now).pop() ?? run.operations[0];
    const { name } = run.places[this.heldNode()];
    this.typed ??= refused.at(-1)?.request;
    const input = make("input", { type: "text", value: this.typed ?? asked?.asked ?? operations[0], "aria-label": "The request", title: "One of: " + operations.join(", ") });
    input.oninput = () => (this.typed = input.value);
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
    undo.onclick = () => visit(queryOf(changes.slice(0, -1)), this.page.address.fragment());
    const another = make("button", { type: "button", className: "act" }, "try another seed");
    another.onclick = () => visit(queryOf(changes, String(BigInt(this.run.seed) + 1n)), this.page.address.fragment({ time: null, event: null }));
    return make("div", { className: "hand" }, this.save(), undo, another);
  },

  /** Builds the save button. The server writes the scenario if there is one; otherwise the browser downloads it. */
  save() {
    const { play } = this.run.about;
    const form = make("form", { method: "post" }, make("button", { type: "submit", className: "act" }, "save as a scenario"));
    // The server's redirect inherits the fragment.
    form.onsubmit = () => void (form.action = queryOf(play.changes) + this.page.address.fragment());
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
