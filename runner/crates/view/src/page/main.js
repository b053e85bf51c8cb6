"use strict";

// Connects the page's components and handles user input.

class Page {
  constructor(data) {
    const at = (id) => document.getElementById(id);
    this.run = new Run(data);
    this.words = new Words(this.run);
    this.view = new View(this.run, this.words);
    this.canvas = at("canvas");
    this.painter = new Painter(this.canvas, this.view, this.words);
    this.map = new Minimap(at("map"), this.view, this.painter);
    this.tip = at("tip");
    /** The current time, which all views share, and the latest event at or before it. */
    this.now = 0;
    this.event = -1;
    this.instant = new Instant(this.run);
    this.blocks = new BlockHistory(this.run);
    this.ring = new RingHistory(this.run);
    this.panel = new Panel(this);
    this.views = new Views(this);
    this.address = new Address(this);
    at("lanes").dataset.unit = this.run.isSlow ? "h" : this.run.isLong ? "s" : "ms";
    at("lanes").dataset.share = this.run.explanation?.futures ? "fails" : "";
    this.tools();
    this.pointers();
    this.keys();
    new ResizeObserver(() => this.measure()).observe(at("diagram"));
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
      this.painter.readColours();
      this.panel.draw();
      this.filters();
      this.redraw();
    });
    this.begin();
    addEventListener("beforeprint", () => this.print(true));
    addEventListener("afterprint", () => this.print(false));
  }

  /** Selects the initial event without highlighting its causes and effects, so that the whole run stays visible. */
  begin() {
    const first = this.run.opens;
    this.view.selected = this.panel.shown = this.event = first;
    this.now = this.run.time[first] ?? 0;
    this.address.follow();
  }

  /** Sets the current time, without the costly update of the selection and the panel. */
  moveTo(time) {
    this.now = Math.round(Math.max(this.run.from, Math.min(this.run.until, time)));
    this.event = this.run.at(this.now + 1) - 1;
  }

  /** Sets the current time, and selects the latest event at or before it. */
  seek(time) {
    this.moveTo(time);
    this.view.selected = this.event;
    if (!this.view.onlyCone) this.view.cone = null;
    this.panel.show(this.event);
    this.address.update();
  }

  /** Opens a view at `time`. If `until` is given, the sequence diagram zooms to show that whole period.
      @param {string} name @param {number} time @param {number} [until] */
  open(name, time, until) {
    this.seek(time);
    this.view.settle();
    this.views.show(name);
    if (until !== undefined) this.view.frame(time, until);
  }

  showSequence() {
    const isFirst = !this.view.height;
    this.measure();
    if (isFirst) this.view.settle();
    if (this.event >= 0) this.view.center(this.event);
  }

  measure() {
    if (document.getElementById("diagram").hidden) return;
    const box = document.getElementById("diagram").getBoundingClientRect();
    const lanes = document.getElementById("lanes");
    const middle = this.view.height ? this.view.nearest(this.view.top + this.view.height / 2) : -1;
    this.painter.resize(box.width, Math.max(80, box.height - lanes.offsetHeight));
    this.map.resize();
    if (middle >= 0) this.view.center(middle);
    this.redraw();
  }

  /** Schedules a redraw for the next frame. Repeated calls are coalesced. */
  redraw() {
    if (this.isDue) return;
    this.isDue = true;
    requestAnimationFrame(() => {
      this.isDue = false;
      this.drawNow();
    });
  }

  drawNow() {
    if (!this.view.height) return;
    const before = performance.now();
    this.painter.draw();
    this.map.draw();
    this.heads();
    this.lastFrame = performance.now() - before;
  }

  /** Builds the lane headers. Clients with narrow lanes share a header. */
  heads() {
    const lanes = this.painter.lanes;
    const key = lanes.map(({ place, left, slot }) => [place, left, slot]).join() + this.view.selected;
    if (key === this.headsDrawn) return;
    this.headsDrawn = key;
    const isCrowd = ({ place, slot }) => this.view.isShared(place) || (!this.view.sharesLane && this.run.places[place].client && slot < NAMED);
    const crowd = lanes.filter(isCrowd);
    const heads = lanes.filter((lane) => !isCrowd(lane)).map((lane) => this.head([lane], this.run.places[lane.place].name));
    if (crowd.length) heads.push(this.head(crowd, crowd.length + " clients"));
    document.getElementById("lanes").replaceChildren(...heads);
  }

  /**
   * Builds one lane header. Clicking it normally hides the lanes. For the clients' shared lane it expands the lane
   * instead, and in an editable run it selects the node.
   */
  head(lanes, name) {
    const [{ place, left }] = lanes;
    const { client } = this.run.places[place];
    const isChosen = this.run.about.play && !client;
    const isShared = this.view.isShared(place);
    const width = isShared ? lanes[0].slot : lanes.reduce((sum, { slot }) => sum + slot, 0);
    const head = make("button", { type: "button", className: client ? "lane client" : "lane", title: (isChosen ? "Select " : isShared ? "Expand " : "Hide ") + name }, name);
    head.style.left = left + "px";
    head.style.width = width - 4 + "px";
    head.classList.toggle("narrow", width < WIDE);
    head.onclick = () => {
      if (isChosen) return this.panel.hold(place);
      if (isShared) return this.switchClients();
      for (const { place } of lanes) this.view.hiddenPlaces.add(place);
      this.refilter();
    };
    return head;
  }

  choose(id, reveals) {
    this.view.select(id);
    if (id >= 0) [this.event, this.now] = [id, this.run.time[id]];
    if (id >= 0 && reveals) this.view.reveal(id);
    this.panel.show(id);
    this.views.refresh();
    this.redraw();
  }

  toggle(set, what) {
    if (!set.delete(what)) set.add(what);
    this.refilter();
  }

  refilter() {
    this.view.filter();
    const { query, rows } = this.view;
    const found = rows.filter((id) => id !== this.run.violation).length;
    byId("found").textContent = !query.trim() ? "" : found ? counted(found, "event") : "No event matches.";
    this.filters();
    this.redraw();
  }

  tools() {
    const { view } = this;
    const at = (id) => document.getElementById(id);
    const on = (id, act) => (at(id).onclick = () => { act(); this.redraw(); });
    at("to-violation").hidden = this.run.violation === null;
    on("to-violation", () => this.choose(this.run.opens, true));
    at("to-lost").hidden = !this.run.lostBetween();
    on("to-lost", () => this.toLost());
    on("back", () => this.step(-1, false));
    on("on", () => this.step(1, false));
    on("closer", () => view.zoom(1.5));
    on("farther", () => view.zoom(1 / 1.5));
    on("whole", () => view.fit());
    on("scale", () => this.switchScale());
    on("cone", () => this.switchCone());
    on("only", () => this.switchOnly());
    at("clients").parentElement.hidden = !view.sharesLane;
    on("clients", () => this.switchClients());
    let due;
    at("query").oninput = (event) => {
      clearTimeout(due);
      due = setTimeout(() => { view.query = event.target.value; this.refilter(); }, 120);
    };
    this.filters();
  }

  /** Builds the buttons that filter by event kind and participant. */
  filters() {
    const { run, view, painter } = this;
    const chip = (text, isOn, hue, act) => {
      const chip = make("button", { type: "button", className: "chip", "aria-pressed": isOn }, make("i", { style: "background:" + hue }), text);
      chip.onclick = act;
      return chip;
    };
    const kinds = [...run.kinds, ...Object.keys(OTHERS)];
    document.getElementById("kinds").replaceChildren(
      ...kinds.map((kind) => chip(kind, !view.hiddenKinds.has(kind), painter.hue(kind), () => this.toggle(view.hiddenKinds, kind))),
      ...run.places.map(({ name }, place) => chip(name, !view.hiddenPlaces.has(place), "var(--line)", () => this.toggle(view.hiddenPlaces, place))));
  }

  toLost() {
    const span = this.run.lostBetween();
    if (span) this.choose(span[0], true);
  }

  press(id, isOn) {
    document.getElementById(id).setAttribute("aria-pressed", isOn);
  }

  switchScale() {
    this.view.setScale(!this.view.toScale);
    this.press("scale", this.view.toScale);
    this.redraw();
  }

  switchClients() {
    this.view.sharesLane = !this.view.sharesLane;
    this.press("clients", !this.view.sharesLane);
    this.redraw();
  }

  switchCone() {
    const { view } = this;
    view.lightsCone = !view.lightsCone;
    view.cone = view.lightsCone && view.selected >= 0 ? this.run.cone(view.selected) : null;
    this.press("cone", view.lightsCone);
    if (view.onlyCone) this.switchOnly();
    this.redraw();
  }

  switchOnly() {
    const { view } = this;
    if (!view.onlyCone && view.selected < 0) return;
    view.onlyCone = !view.onlyCone;
    if (view.onlyCone) view.cone = this.run.cone(view.selected);
    this.press("only", view.onlyCone);
    this.refilter();
    if (view.selected >= 0) view.reveal(view.selected);
  }

  step(by, samePlace) {
    const next = this.view.step(by, samePlace);
    if (next >= 0) this.choose(next, true);
  }

  keys() {
    const everywhere = Object.fromEntries(VIEWS.map((name, index) => [index + 1, () => this.views.show(name)]));
    const inSequence = {
      ArrowDown: () => this.step(1, false), ArrowUp: () => this.step(-1, false),
      ArrowRight: () => this.step(1, true), ArrowLeft: () => this.step(-1, true),
      PageDown: () => this.view.scroll(this.view.top + this.view.height * 0.9),
      PageUp: () => this.view.scroll(this.view.top - this.view.height * 0.9),
      Home: () => this.view.scroll(-24), End: () => this.view.scroll(this.view.whole),
      "+": () => this.view.zoom(1.5), "=": () => this.view.zoom(1.5), "-": () => this.view.zoom(1 / 1.5),
      0: () => this.view.fit(), v: () => this.choose(this.run.opens, true), l: () => this.toLost(), t: () => this.switchScale(),
      c: () => this.switchCone(), o: () => this.switchOnly(), x: () => this.switchClients(),
      "/": () => document.getElementById("query").focus(),
      Escape: () => { if (this.view.onlyCone) this.switchOnly(); this.choose(-1); },
    };
    addEventListener("keydown", (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      if (event.target.matches("input[type=search], input[type=text]")) {
        // In a form, Enter submits.
        if (event.key === "Escape" || (event.key === "Enter" && !event.target.form)) event.target.blur();
        return;
      }
      // Let a focused control handle its own keys.
      if ([" ", "Enter"].includes(event.key) && event.target.matches("button, summary, input[type=checkbox], select")) return;
      if (event.key.startsWith("Arrow") && event.target.matches("select, input[type=range]")) return;
      const act = everywhere[event.key] ?? (this.views.shown()?.keys() ?? inSequence)[event.key];
      if (!act || (event.target.closest("#body") && event.key.startsWith("Page"))) return;
      event.preventDefault();
      act();
      this.redraw();
    });
  }

  /** A copy of the canvas for printing, around the chosen event or the violation. */
  print(begins) {
    if (this.views.current !== "sequence") return;
    document.documentElement.classList.toggle("printed", begins);
    this.painter.readColours();
    if (!begins) {
      document.getElementById("print").replaceChildren();
      this.measure();
      return this.view.scroll(this.topBefore);
    }
    this.topBefore = this.view.top;
    const held = this.view.selected >= 0 ? this.view.selected : this.run.opens;
    this.painter.resize(980, Math.min(1180, this.view.whole + 60), 2);
    this.view.center(held);
    this.drawNow();
    const picture = make("img", { alt: "The timeline around the selected event", src: this.canvas.toDataURL("image/png") });
    const names = this.painter.lanes.map(({ place, left }) => {
      const name = make("b", {}, this.run.places[place].name);
      name.style.left = left / 9.8 + "%";
      return name;
    });
    document.getElementById("print").replaceChildren(
      make("div", { className: "names" }, ...names), picture,
      ...this.panel.why(), ...(this.run.operations.some((it) => it.blamed) ? this.panel.history() : []));
  }
}
