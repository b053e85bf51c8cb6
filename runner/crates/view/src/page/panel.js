"use strict";

// The side panel, which shows the verdict, the selected event and the history. Strings from the run are always inserted
// as text, never as HTML.

class Panel {
  constructor(page) {
    const { run, words, painter } = page;
    Object.assign(this, { page, run, words, painter });
    // Only editable runs have the `play` tab.
    const play = run.about.play ? { play: "Change" } : {};
    this.tabs = { ...play, why: "Why", event: "Event", history: "History", key: "Legend" };
    this.open = run.about.play ? "play" : run.violation === null && !run.isShortScript ? "event" : "why";
    this.shown = -1;
    /** The node that the user has selected for changes. @type {number | null} */
    this.held = null;
    this.head();
  }

  head() {
    const { run } = this;
    // `sim run` asks more of a saved scenario than that its properties hold, such as that each fault takes effect.
    const verdict = run.about.play && run.verdict !== "violated" ? run.about.play.verdict : run.verdict;
    const badge = verdict === "inconclusive" ? "undecided" : verdict;
    const copy = copyButton(run.about.replay);
    document.getElementById("head").append(
      make("h1", {},
        make("span", { className: "badge " + verdict + (run.about.is_liveness ? " liveness" : "") }, badge),
        make("span", { className: "property" }, run.property || run.about.protocol),
        run.about.is_liveness ? make("span", { className: "kind" }, "liveness property") : null),
      make("p", { className: "whence" },
        make("b", {}, run.about.scenario), " · seed " + run.seed + " · " + this.size()),
      copy,
      ...(run.about.play ? this.notice() : []),
    );
    // Once the run has been edited, the command no longer reproduces it.
    copy.hidden = !run.about.replay;
  }

  /** The number of events in the run, and the time that the page covers: the whole run, or a part of it. */
  size() {
    const { run } = this;
    const part = ` in total · showing ${precise(run.from)} to ${precise(run.until)}`;
    return counted(run.facts.events, "event") + (run.is_whole ? " in " + precise(run.facts.length) : part);
  }

  show(id) {
    this.shown = id;
    if (id >= 0 && !["history", "play"].includes(this.open)) this.open = "event";
    this.draw();
  }

  draw() {
    const tabs = document.getElementById("tabs"), body = document.getElementById("body");
    tabs.replaceChildren(...Object.entries(this.tabs).map(([name, label]) => {
      const tab = make("button", { type: "button", role: "tab", id: "tab-" + name, "aria-selected": name === this.open }, label);
      tab.onclick = () => { this.open = name; this.draw(); };
      return tab;
    }));
    body.replaceChildren(...this[this.open]());
    body.scrollTop = 0;
  }

  /** Creates a button that jumps to an event. */
  link(id, ...inside) {
    const link = make("button", { type: "button", className: "link" }, ...inside);
    link.onclick = () => this.page.choose(id, true);
    return link;
  }

  /** A one-line summary of an event: its time, its participant and any role change. */
  line(id) {
    const turns = this.words.turns(id);
    const isLie = this.run.message.lies.has(this.run.received(id));
    return this.link(id,
      make("span", { className: "when" }, this.words.clock(this.run.time[id])),
      make("b", { className: "who" }, this.words.place(this.run.place[id])),
      make("span", { className: "what" }, this.words.origin(id), isLie ? make("b", { className: "lie" }, "  ⚑ forged") : null, turns ? make("b", {}, turns) : null));
  }

  why() {
    const { run } = this;
    const parts = [];
    if (run.violation !== null) {
      const { promise, flaw } = run.about;
      parts.push(make("h2", {}, run.property + " was violated"));
      if (promise) parts.push(make("p", {}, "The property: " + promise + "."));
      parts.push(this.verdict());
      if (flaw) parts.push(make("p", {}, "The flaw ", make("b", {}, flaw[0]), " is enabled: " + flaw[1] + "."));
      parts.push(make("p", {}, this.link(run.opens, "Go to the violation")));
    } else {
      parts.push(make("h2", {}, run.verdict === "passed" ? "All checked properties held" : "The result is undecided"));
      if (run.says) parts.push(this.verdict());
    }
    for (const { title, events } of run.chains) {
      parts.push(make("h3", {}, title));
      parts.push(make("ol", { className: "chain" }, ...events.map((id) => make("li", {}, this.line(id)))));
    }
    parts.push(...this.explained());
    if (run.about.about) parts.push(make("h3", {}, "The scenario"), make("p", { className: "about" }, run.about.about));
    const faults = [];
    for (let id = 0; id < run.count && faults.length < 40; id++) if (run.what[id] === FAULT || run.what[id] === CRASH) faults.push(id);
    if (faults.length) parts.push(make("h3", {}, "Faults"), make("ul", { className: "chain" }, ...faults.map((id) => make("li", {}, this.line(id)))));
    parts.push(make("p", { className: "fine" }, "fingerprint " + run.fingerprint + " · " + run.about.build));
    return parts;
  }

  /** Renders the checker's message, which is either a sentence or a table. */
  verdict() {
    const { says } = this.run;
    return make("pre", { className: "verdict" + (says.includes("\n") ? " table" : "") }, says);
  }

  event() {
    const { run, words, shown: id } = this;
    if (id < 0) return [make("p", { className: "hint" }, "Click or tap an event to select it, or step through events with ↑ and ↓ (← and → stay on the same node).")];
    const role = run.text(run.role[id]);
    const parts = [
      make("h2", {}, make("span", { className: "who" }, words.place(run.place[id])), role ? make("span", { className: "role" }, role) : null,
        make("span", { className: "when" }, this.words.clock(run.time[id]))),
      this.cause(id),
    ];
    const effects = words.effects(id);
    if (effects.length) {
      parts.push(make("h3", {}, "Effects"));
      parts.push(make("ul", { className: "effects" }, ...effects.map((effect) => this.effect(effect))));
    }
    parts.push(...this.state(id));
    return parts;
  }

  cause(id) {
    const { run, words } = this;
    const message = run.received(id);
    const card = make("div", { className: "card" });
    if (message >= 0) {
      card.style.borderColor = this.painter.hue(run.kindOf(message));
      card.append(make("h4", {}, words.origin(id)), make("pre", {}, run.text(run.message.text[message])));
      if (words.forgery(message)) card.append(make("p", { className: "lie" }, words.forgery(message)));
      card.append(make("p", { className: "fine" }, "sent at " + this.words.clock(run.time[run.message.sent[message]]) + ", " + words.fate(message)));
      card.append(this.link(run.message.sent[message], "← the event that sent it"));
    } else {
      card.append(make("pre", {}, words.event(id)));
      if (run.cause[id] >= 0) card.append(this.link(run.cause[id], "← cause: " + words.place(run.place[run.cause[id]]) + ", " + words.origin(run.cause[id])));
    }
    return card;
  }

  effect([sign, text, message]) {
    const { run, words } = this;
    const item = make("li", {}, make("span", { className: "sign" }, sign), " ", make("span", {}, text));
    if (message < 0) return item;
    const arrived = run.message.end[message] === END.received;
    item.style.setProperty("--hue", this.painter.hue(run.kindOf(message)));
    item.classList.add("sent");
    const fate = words.fate(message);
    item.append(" ", arrived ? this.link(run.message.at[message], fate + " →") : make("span", { className: "trouble" }, fate));
    return item;
  }

  state(id) {
    const { run } = this;
    const parts = [];
    const changes = run.changes(id);
    if (changes.length && run.what[id] !== START) {
      const since = run.outdatedSince(run.before[id]);
      parts.push(make("h3", {}, "State changes" + (since === null ? "" : " since " + this.words.clock(since))));
      parts.push(make("table", { className: "state" }, ...changes.map(({ path, was, is }) => make("tr", {},
        make("th", {}, path), make("td", { className: "was" }, was ?? "—"), make("td", { className: "is" }, is ?? "—")))));
    }
    const state = run.state(id), recorded = run.outdatedSince(id);
    if (recorded !== null) parts.push(make("p", { className: "hint" }, SAMPLED_STATES));
    if (state.size) {
      const rows = [...state].map(([path, is]) => make("tr", {}, make("th", {}, run.text(path)), make("td", {}, run.text(is))));
      parts.push(make("details", { open: !changes.length || run.what[id] === START },
        make("summary", {}, recorded === null ? "State after this event" : "State at " + this.words.clock(recorded)), make("table", { className: "state" }, ...rows)));
    }
    return parts;
  }

  history() {
    const { run } = this;
    if (!run.operations.length) return [make("p", { className: "hint" }, "No client sent a request.")];
    const most = 2000;
    const blamed = run.operations.filter((it) => it.blamed);
    const rest = run.operations.filter((it) => !it.blamed).slice(0, most);
    const table = (operations) => make("table", { className: "history" },
      make("thead", {}, make("tr", {}, ...["", "operation", "result", "start", "end"].map((it) => make("th", {}, it)))),
      make("tbody", {}, ...operations.map((it) => this.operation(it))));
    const parts = [];
    if (blamed.length) parts.push(make("h3", {}, "Operations in the violation"), table(blamed), make("h3", {}, "Other operations"));
    parts.push(table(rest));
    if (run.operations.length - blamed.length > most) parts.push(make("p", { className: "fine" }, "The list is truncated. The run has " + run.operations.length.toLocaleString("en") + " operations in total."));
    return parts;
  }

  operation(it) {
    const { run } = this;
    const row = make("tr", { className: it.blamed ? "blamed" : it.ok ? "" : "open" },
      make("td", {}, this.link(it.from, it.id)), make("td", {}, it.asked), make("td", {}, it.told ?? "no reply yet"),
      make("td", { className: "when" }, this.words.clock(run.time[it.from])),
      make("td", { className: "when" }, it.until === null ? "" : this.link(it.until, this.words.clock(run.time[it.until]))));
    return row;
  }

  key() {
    const { painter, run } = this;
    const swatch = (hue, text) => make("li", {}, make("i", { style: "background:" + hue }), text);
    const keys = [["1 2 3", "show the overview, the cluster or the sequence diagram"], ["↑ ↓", "previous or next event"], ["← →", "previous or next event on the same node"], ["+ −", "zoom (or use Ctrl and the mouse wheel, or pinch)"],
      ["0", "show the whole run"], ["v", "go to the violation"], ["l", "go to the decisive step, if it is known"], ["t", "switch between linear time and one row per event"], ["c", "highlight the causes and consequences of the selected event"],
      ["o", "hide unrelated events"], ["x", "give each client a lane of its own"], ["/", "find"], ["Esc", "clear the selection"]];
    return [
      make("h3", {}, "Messages"), make("ul", { className: "swatches" }, ...run.kinds.map((kind) => swatch(painter.hue(kind), kind))),
      make("h3", {}, "Roles"), make("ul", { className: "swatches" }, ...[...painter.hueOfRole].map(([role, hue]) => swatch(hue, role)),
        this.run.attackers.size ? swatch(ATTACKER_HUE, "attacker or Byzantine") : null),
      make("h3", {}, "Symbols"), make("p", {}, "A dot marks a received message, a clock face a timer, a square a disk event, a triangle a start, and a cross a crash. A small cylinder means that the step writes to disk. The wide red band traces the causes of the violation. An arrow that ends in a red cross is a message that was not delivered, and a dashed arrow is one that was lost, held back or duplicated. Bars in client lanes are operations; the red ones are involved in the violation. Tinted lanes are on one side of a partition, or affected by another fault."),
      make("p", {}, make("span", { className: "past" }, "Blue"), " to the left of a lane marks the events that the selected event depends on. ", make("span", { className: "future" }, "Orange"), " marks the events that depend on it."),
      make("h3", {}, "Keyboard shortcuts"), make("dl", { className: "keys" }, ...keys.flatMap(([key, text]) => [make("dt", {}, key), make("dd", {}, text)])),
    ];
  }
}
