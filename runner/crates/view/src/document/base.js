// @ts-check
"use strict";

// Helpers that all documents share.

/** Parses the JSON data embedded in the document. */
function readData() {
  return JSON.parse(byId("data").textContent ?? "");
}

/** @param {string} id */
function byId(id) {
  const element = document.getElementById(id);
  if (!element) throw new Error("the document has no element " + id);
  return element;
}

/**
 * Creates an element. Strings are inserted as text.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, unknown>} properties DOM properties to set. Names with a hyphen are set as attributes.
 * @param {...(Node | string | null | undefined)} inside
 * @returns {HTMLElementTagNameMap[Tag]}
 */
function make(tag, properties = {}, ...inside) {
  const element = document.createElement(tag);
  Object.assign(element, properties);
  for (const [name, value] of Object.entries(properties)) {
    if (name.includes("-")) element.setAttribute(name, String(value));
  }
  element.append(...inside.filter((it) => it !== null && it !== undefined));
  return element;
}

/**
 * @param {string} text
 * @param {() => void} onclick
 * @param {Record<string, unknown>} properties
 */
function button(text, onclick, properties = {}) {
  return make("button", { type: "button", className: "act", onclick, ...properties }, text);
}

/** A button that shows a command and copies it. @param {string} command */
function copyButton(command) {
  const copy = async () => {
    // The clipboard is not available on pages that are served without TLS.
    if (!navigator.clipboard) return getSelection()?.selectAllChildren(element);
    await navigator.clipboard.writeText(command);
    element.classList.add("done");
    setTimeout(() => element.classList.remove("done"), 900);
  };
  const element = button(command, copy, { className: "copy", title: "Copy" });
  return element;
}

/** Builds a row of prominent statistics, each with a label. @param {[value: string, label: string][]} figures */
function tiles(figures) {
  return make("dl", { className: "tiles" }, ...figures.map(([value, label]) =>
    make("div", {}, make("dt", {}, label), make("dd", {}, value))));
}

/** Formats a time as `1:20:37`, with `digits` decimal places. @param {number} nanos @param {number} digits */
function dial(nanos, digits) {
  const two = (/** @type {number} */ number) => String(number).padStart(2, "0");
  const whole = Math.floor(nanos / 1e9), rest = Math.floor((nanos % 1e9) / 10 ** (9 - digits));
  const [hours, minutes, seconds] = [Math.floor(whole / 3600), Math.floor(whole / 60) % 60, whole % 60];
  return hours + ":" + two(minutes) + ":" + two(seconds) + (digits ? "." + String(rest).padStart(digits, "0") : "");
}

/** Formats a duration in a suitable unit. @param {number} nanos */
function precise(nanos) {
  if (nanos >= 6e11) return dial(nanos, 0) + " h";
  if (nanos >= 1e9) return +(nanos / 1e9).toFixed(3) + "s";
  if (nanos >= 1e6) return +(nanos / 1e6).toFixed(3) + "ms";
  if (nanos >= 1e3) return +(nanos / 1e3).toFixed(3) + "µs";
  return nanos + "ns";
}

/** Parses a duration such as `1.5s`, or returns NaN. @param {string} text */
function parseLength(text) {
  const [, number, unit] = /^(\d+(?:\.\d+)?)(ns|us|µs|ms|s|min|h)$/.exec(text) ?? [];
  return Math.round(Number(number) * ({ ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: 1e9, min: 6e10, h: 36e11 }[unit] ?? NaN));
}

/** Keeps the first digits of a time. Like the terminal, a page never rounds up. @param {number} nanos @param {number} digits */
function truncated(nanos, digits) {
  const whole = Math.round(nanos);
  return whole - (whole % 10 ** Math.max(0, String(Math.abs(whole)).length - digits));
}

/** Formats a duration with three significant digits. @param {number} nanos */
function rough(nanos) {
  return precise(nanos >= 6e11 ? nanos : truncated(nanos, 3));
}

/** @param {number} number */
function grouped(number) {
  return number.toLocaleString("en");
}

/** Formats a count with its noun, such as `1 run` or `2,000 runs`. @param {number} number @param {string} noun */
function counted(number, noun) {
  return grouped(number) + " " + noun + (number === 1 ? "" : "s");
}

/** Formats a percentage. Only exact values are shown as 0% or 100%. @param {number} part @param {number} whole */
function percent(part, whole) {
  const share = (100 * part) / whole;
  if (part > 0 && share < 0.1) return "<0.1%";
  return part < whole && share > 99.9 ? ">99.9%" : +share.toFixed(1) + "%";
}

// uPlot passes the browser's language to `Intl` as it loads, which throws for the POSIX locale's `en-US@posix`.
try {
  new Intl.NumberFormat(navigator.language);
} catch {
  Object.defineProperty(navigator, "language", { value: "en-US" });
}
