// @ts-check
"use strict";

// Keeps the fragment of the address equal to what the page shows, and shows what a fragment names.
//
// A fragment such as `#sequence@8.324s&event=6120&node=B` has a view and a time, and optionally the selected event and
// node. In a report, `timeline` also names the run.

/** Browsers ignore a page that replaces its address more than twenty times a second. */
const ADDRESS_INTERVAL = 100;

class Address {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.timeline = new URLSearchParams(location.hash.slice(1)).get("timeline");
    this.isWaiting = this.isOutdated = false;
    addEventListener("hashchange", () => this.follow());
  }

  /** The fragment for what the page shows. @param {{ time?: number | null, event?: number | null, node?: number | null }} instead */
  fragment({ time = this.page.now, event = this.page.view.selected, node = this.page.panel.held } = {}) {
    const { run, views } = this.page;
    const keys = new URLSearchParams();
    if (event !== null) keys.set("event", event < 0 ? "none" : String(event));
    if (node !== null) keys.set("node", run.places[node].name);
    if (this.timeline !== null) keys.set("timeline", this.timeline);
    return "#" + views.current + (time === null ? "" : "@" + exactly(time)) + (keys.size ? "&" + keys : "");
  }

  /** Replaces the fragment, without adding an entry to the browser's history. */
  update() {
    this.isOutdated = this.isWaiting;
    if (this.isWaiting || !this.page.views.current || location.hash === this.fragment()) return;
    history.replaceState(null, "", this.fragment());
    this.isWaiting = true;
    setTimeout(() => {
      this.isWaiting = false;
      if (this.isOutdated) this.update();
    }, ADDRESS_INTERVAL);
  }

  /** Shows what the fragment names. Any part that it lacks, or that does not fit this run, stays as it is. */
  follow() {
    const { page } = this, { run, views, panel } = page;
    const keys = new URLSearchParams(location.hash.slice(1));
    // Only the report has its other timelines.
    if (this.timeline !== null && keys.get("timeline") !== this.timeline) return location.reload();
    const [view, written = ""] = ([...keys.keys()][0] ?? "").split("@");
    const time = parseTime(written), number = keys.get("event") ?? new URLSearchParams(location.search).get("event") ?? "";
    const event = /^\d+$/.test(number) && Number(number) < run.count ? Number(number) : time && !number ? eventShownAs(run, time) : -1;
    // A time that the user has edited overrides the event that is still in the address.
    const fits = event >= 0 && (!time || !number || run.time[event] === run.time[run.at(time.nanos + 1) - 1]);
    if (fits && event !== page.view.selected) page.choose(event, false);
    if (time && !fits) page.seek(time.nanos);
    if (fits) page.now = time && number ? Math.min(time.nanos, run.until) : run.time[event];
    if (number === "none") page.choose(-1, false);
    const node = run.nodes.find((place) => run.places[place].name === keys.get("node"));
    panel.held = node ?? null;
    panel.draw();
    views.show(VIEWS.includes(view) ? view : views.current || views.opening());
    page.redraw();
  }
}

/** Formats a time in scenario syntax, with nanosecond precision. @param {number} nanos */
function exactly(nanos) {
  return `${Math.floor(nanos / 1e9)}.${String(nanos % 1e9).padStart(9, "0")}`.replace(/\.?0*$/, "") + "s";
}

/**
 * Parses a time as a scenario or a page writes it. `precision` is the most that a page may have cut off.
 * @param {string} text
 */
function parseTime(text) {
  const [, hours, minutes, seconds] = /^(\d+):(\d\d):(\d\d(?:\.\d+)?)$/.exec(text) ?? [];
  if (hours) return { nanos: Math.round((3600 * Number(hours) + 60 * Number(minutes) + Number(seconds)) * 1e9), precision: 1e6 };
  const nanos = parseLength(/^\d+$/.test(text) ? text + "ns" : text);
  return Number.isFinite(nanos) ? { nanos, precision: /\.\d{3}ms$/.test(text) ? 1e3 : 0 } : null;
}

/** The first event whose time a page shows in this way, or -1. @param {Run} run @param {{ nanos: number, precision: number }} time */
function eventShownAs(run, { nanos, precision }) {
  const event = run.at(nanos);
  return run.time[event] < nanos + precision ? event : -1;
}
