// @ts-check
"use strict";

// The view of all nodes at one instant, with controls that play the run.

/** Simulated seconds per real second. */
const SPEEDS = [0.001, 0.01, 0.03, 0.1, 0.3, 1, 10, 100];
const GROUP_HUES = ["#2f6fde", "#e0a100", "#1d8a5f", "#9a43c4", "#c2571a", "#13818f"];
const MOST_LISTED = 6, MOST_KEY_ROWS = 64;

class Cluster {
  /** @param {HTMLElement} section @param {Page} page */
  constructor(section, page) {
    const { run } = page;
    this.page = page;
    this.run = run;
    /** The node whose whole state is shown, or -1. */
    this.chosen = -1;
    /** The request for the next animation frame, while the run plays. @type {number | null} */
    this.frame = null;
    /** The cache key of the logs and other shapes, which are expensive to build and change only when an event occurs. */
    this.logsKey = "";
    this.network = new Network(run, page.painter, (place) => this.choose(place));
    this.playButton = button("Play", () => this.togglePlaying(), { id: "play", title: "Play or pause (space)" });
    this.speed = make("select", { id: "speed", "aria-label": "Speed" }, ...SPEEDS.map((speed) => make("option", { value: speed }, speed + "×")));
    this.speed.value = String(watchableSpeed(run));
    this.clock = make("output", { id: "clock", className: "when", "aria-live": "off" });
    this.slider = make("input", { id: "time", type: "range", min: run.from, max: run.until, step: "any", "aria-label": "Simulated time" });
    this.slider.oninput = () => this.go(() => page.seek(this.slider.valueAsNumber));
    this.latest = make("p", { id: "latest" });
    this.faults = make("p", { id: "in-force" });
    this.flying = make("ul", { id: "flying" });
    // Highlighted fields tend to be short, so more of their cards fit side by side.
    this.cards = make("div", { id: "cards", className: run.texts.some((text) => text.startsWith(FIELD_PATH)) ? "compact" : "" });
    this.logs = make("div", { id: "logs" });
    this.shapes = make("div", { id: "shapes" });
    this.state = make("div", { id: "whole-state" });
    // These elements are redrawn during playback, so a button may be replaced before its click event fires.
    this.cards.onpointerdown = ({ target }) => this.chooseAt(target);
    this.cards.onclick = ({ target, detail }) => detail === 0 && this.chooseAt(target);
    section.append(this.controls(), make("div", { className: "stage" },
      make("div", { className: "left" }, this.network.element, this.flying),
      make("div", { className: "right" }, this.faults, this.cards, this.logs, this.shapes, this.state)));
    keepDrawn(section, () => this.refresh());
  }

  controls() {
    const { run } = this;
    const step = (/** @type {string} */ id, /** @type {string} */ text, /** @type {string} */ title, /** @type {() => void} */ act) =>
      button(text, act, { id, title, "aria-label": title });
    const share = (/** @type {number} */ time) => (100 * (Math.max(run.from, Math.min(run.until, time)) - run.from)) / (run.until - run.from || 1);
    const bands = faultPeriods(run).map(({ kind, start, end }) => make("i", { className: kind === "down" ? kind : "", style: `left: ${share(start)}%; width: ${share(end) - share(start)}%` }));
    return make("div", { className: "controls" },
      this.playButton,
      step("milestone-back", "«", "Previous fault or change of role (↑)", () => this.step(-1, true)),
      step("step-back", "‹", "Previous event (←)", () => this.step(-1, false)),
      step("step-on", "›", "Next event (→)", () => this.step(1, false)),
      step("milestone-on", "»", "Next fault or change of role (↓)", () => this.step(1, true)),
      this.speed, this.clock,
      make("div", { className: "slider" }, make("div", { "aria-hidden": true }, ...bands), this.slider),
      this.latest);
  }

  /** Returns this view's keyboard shortcuts. @returns {Record<string, () => void>} */
  keys() {
    const faster = (/** @type {number} */ by) => {
      this.speed.selectedIndex = Math.max(0, Math.min(SPEEDS.length - 1, this.speed.selectedIndex + by));
    };
    return {
      " ": () => this.togglePlaying(),
      ArrowLeft: () => this.step(-1, false), ArrowRight: () => this.step(1, false),
      ArrowUp: () => this.step(-1, true), ArrowDown: () => this.step(1, true),
      "+": () => faster(1), "=": () => faster(1), "-": () => faster(-1),
      Home: () => this.go(() => this.page.seek(this.run.from)), End: () => this.go(() => this.page.seek(this.run.until)),
    };
  }

  /** Pauses, and moves to another time. @param {() => void} move */
  go(move) {
    this.pause();
    move();
    this.refresh();
  }

  /** @param {number} by @param {boolean} toMilestone */
  step(by, toMilestone) {
    const { run, page } = this;
    let id = page.event + by;
    while (toMilestone && id >= 0 && id < run.count && !page.words.isMilestone(id)) id += by;
    if (id >= 0 && id < run.count) this.go(() => page.choose(id, false));
  }

  togglePlaying() {
    if (this.frame !== null) return this.pause();
    const { page, run } = this;
    if (page.now >= run.until) page.seek(run.from);
    let before = performance.now();
    const advance = () => {
      const now = performance.now();
      // A tab in the background gets no frames, and should not skip ahead when it returns.
      page.moveTo(page.now + Math.min(now - before, 100) * 1e6 * Number(this.speed.value));
      before = now;
      this.refresh();
      this.frame = requestAnimationFrame(advance);
      if (page.now >= run.until) this.pause();
    };
    this.frame = requestAnimationFrame(advance);
    this.playButton.textContent = "Pause";
  }

  pause() {
    if (this.frame === null) return;
    cancelAnimationFrame(this.frame);
    this.frame = null;
    this.playButton.textContent = "Play";
    this.page.seek(this.page.now);
  }

  /** @param {EventTarget | null} target */
  chooseAt(target) {
    const node = target instanceof Element && target.closest("[data-place]");
    if (node) this.choose(Number(node.getAttribute("data-place")));
  }

  /** Toggles a node's full state, and shows the actions available for that node. @param {number} place */
  choose(place) {
    this.chosen = place === this.chosen ? -1 : place;
    this.pause();
    if (this.run.about.play) this.page.panel.hold(place);
    this.refresh();
    /** @type {HTMLElement | null} */ (this.cards.querySelector(`button[data-place="${place}"]`))?.focus({ preventScroll: true });
  }

  refresh() {
    const { page, run } = this;
    const { words, painter } = page;
    const instant = page.instant.seek(page.event, page.now);
    this.slider.valueAsNumber = page.now;
    this.clock.textContent = run.isSlow ? dial(page.now, 3) : (page.now / 1e9).toFixed(4) + "s";
    this.slider.setAttribute("aria-valuetext", this.clock.textContent);
    this.latest.textContent = page.event < 0 ? "" : `Last event: ${words.place(run.place[page.event])}, ${words.origin(page.event)}${words.turns(page.event)}`;
    const inForce = instant.bands().map((band) => make("b", { className: "fault-name" }, faultText(run, band)));
    this.faults.replaceChildren(inForce.length ? "Faults in force:" : "No fault is in force.", ...inForce);

    const groups = this.network.isCrowded ? groupsOf(instant) : [];
    const groupHues = new Map(groups.flatMap(({ places }, rank) => places.map((place) => [place, GROUP_HUES[rank]])));
    const roleHue = (/** @type {number} */ place) => (instant.attacker(place) ? ATTACKER_HUE : painter.hueOfRole.get(instant.nodes[place].role));
    const flying = instant.inFlight();
    this.network.draw(instant, flying, groups.length ? (place) => (instant.attacker(place) ? ATTACKER_HUE : groupHues.get(place)) : roleHue, this.chosen);
    this.listMessages(flying.toSorted((a, b) => a.progress - b.progress).map(({ id }) => id));
    const cards = groups.length ? [this.groupTable(groups)] : run.nodes.map((place) => this.card(instant, place, roleHue(place)));
    if (groups.length && this.chosen >= 0) cards.push(this.card(instant, this.chosen, groupHues.get(this.chosen)));
    this.cards.replaceChildren(...cards);

    const key = [page.event, this.logs.clientWidth, this.chosen].join();
    if (key === this.logsKey) return;
    this.logsKey = key;
    const withLog = groups.length ? groups.slice(0, MOST_CARDS).map(({ places }) => places[0]) : run.nodes;
    this.logs.replaceChildren(...logTable(instant, withLog, this.logs.clientWidth));
    this.shapes.replaceChildren(...new BlockTree(page.blocks, instant).elements(this.shapes.clientWidth), ...page.ring.elements(instant), ...keyTable(instant, withLog, MOST_KEY_ROWS));
    this.state.replaceChildren(...this.wholeState(instant));
  }

  /** @param {number[]} messages */
  listMessages(messages) {
    const { run } = this, { words, painter } = this.page;
    const { from, to, text, end } = run.message;
    const item = (/** @type {number} */ id) => make("li", { title: run.text(text[id]) + ": " + words.fate(id) },
      make("b", {}, words.place(from[id]) + " → " + words.place(to[id]) + " "),
      end[id] === END.received || end[id] === END.underWay ? null : make("span", { className: "trouble" }, "(never arrives) "),
      make("span", { style: "color: " + painter.hue(run.kindOf(id)) }, run.text(text[id]) || run.kindOf(id)));
    const more = messages.length > MOST_LISTED ? ", including:" : "";
    this.flying.replaceChildren(make("li", { className: "hint" }, counted(messages.length, "message") + " in flight or waiting" + more), ...messages.slice(0, MOST_LISTED).map(item));
  }

  /** @param {Instant} instant @param {number} place @param {string | undefined} hue */
  card(instant, place, hue) {
    const status = instant.status(place);
    const name = make("button", { type: "button", "data-place": place, "aria-pressed": place === this.chosen, title: "Show the whole state" }, this.run.places[place].name);
    const timers = [...instant.nodes[place].timers].sort(([a], [b]) => a.localeCompare(b));
    const className = "node-card" + (status[0] === "down" ? " down" : "") + (place === this.chosen ? " chosen" : "");
    return make("article", { className, "data-place": place, style: "--hue: " + (hue ?? "var(--line)") },
      make("h4", {}, name, make("span", {}, status.join(", "))),
      fieldList(instant.keyFields(place)),
      ...timers.slice(0, MOST_LISTED).map(([timer, running]) => timerBar(timer, running, instant.time, instant.firing(place, timer))),
      timers.length > MOST_LISTED ? make("p", { className: "hint" }, "and " + counted(timers.length - MOST_LISTED, "more timer")) : null);
  }

  /** @param {NodeGroup[]} groups */
  groupTable(groups) {
    const name = (/** @type {number} */ place) => make("button", { type: "button", className: "link", "data-place": place }, this.run.places[place].name);
    const row = (/** @type {NodeGroup} */ { places, status, fields }, /** @type {number} */ rank) => make("tr", {},
      make("th", { scope: "row" }, make("i", { style: "--hue: " + (GROUP_HUES[rank] ?? "var(--line)") }), counted(places.length, "node")),
      make("td", { className: "members" }, ...places.slice(0, MOST_LISTED).map(name), places.length > MOST_LISTED ? "…" : null),
      make("td", {}, status), make("td", {}, fieldList(fields)));
    const rest = groups.slice(MOST_CARDS).reduce((sum, { places }) => sum + places.length, 0);
    return make("table", { className: "groups" },
      make("caption", {}, "Nodes with the same role and key state" + (rest ? `. Not listed: ${counted(rest, "node")} in smaller groups` : "")),
      ...groups.slice(0, MOST_CARDS).map(row));
  }

  /** @param {Instant} instant */
  wholeState(instant) {
    if (this.chosen < 0) return [];
    const parts = [...instant.nodes[this.chosen].parts].filter(([path]) => !isHighlight(path));
    const recorded = instant.nodes[this.chosen].parts.get(RECORDED_AT);
    return [trackHeading("The whole state of " + this.run.places[this.chosen].name + (recorded ? " at " + precise(Number(recorded)) : "")),
      ...(recorded ? [make("p", { className: "hint" }, SAMPLED_STATES)] : []),
      make("table", { className: "state" }, ...parts.map(([path, value]) => make("tr", {}, make("th", {}, path), make("td", {}, value))))];
  }
}

/** @typedef {{ places: number[], status: string, fields: [string, string][] }} NodeGroup */

/** Groups the nodes by status, displayed fields and keys, largest group first. @param {Instant} instant */
function groupsOf(instant) {
  /** @type {Map<string, NodeGroup>} */
  const groups = new Map();
  for (const place of instant.run.nodes) {
    const status = instant.status(place).join(", "), fields = instant.keyFields(place);
    const key = JSON.stringify([status, fields, [...valuesUnder(instant.nodes[place], KEY_PATH)].sort()]);
    const group = groups.get(key) ?? { places: [], status, fields };
    group.places.push(place);
    groups.set(key, group);
  }
  return [...groups.values()].sort((a, b) => b.places.length - a.places.length);
}

/** @param {[string, string][]} fields */
function fieldList(fields) {
  return make("dl", { className: "fields" }, ...fields.map(([name, value]) =>
    make("div", {}, make("dt", {}, name), make("dd", { title: value }, value))));
}

/**
 * A countdown bar for a timer. The actual delay is recorded only for timers that fire. Any other timer uses the end of its
 * range, or shows its distribution.
 * @param {string} name @param {RunningTimer} timer @param {number} now @param {number | null} firing
 */
function timerBar(name, { since, delay }, now, firing) {
  const longest = parseLength(delay.replace(/.*\.\./, ""));
  const whole = firing === null ? longest : firing - since, left = Math.max(0, since + whole - now);
  const bound = firing === null && delay.includes("..") ? "≤" : "";
  return make("div", { className: "timer", title: `${name} was set to ${delay} at ${precise(since)}`, style: `--left: ${(100 * left) / whole || 0}%` },
    make("span", {}, name), make("span", {}, Number.isNaN(whole) ? delay : bound + rough(left)));
}

/** The fastest speed at which a typical message is in flight for a few frames. @param {Run} run */
function watchableSpeed(run) {
  const latencies = run.message.latency.filter((nanos) => nanos > 0).sort();
  const typical = latencies[latencies.length >> 1] ?? 1e8;
  return SPEEDS.findLast((speed) => typical / speed >= 1.5e8) ?? SPEEDS[0];
}
