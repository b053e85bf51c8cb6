// @ts-check
"use strict";

// The text at the top of the overview, which leads with what the run is about.

class Summary {
  /** @param {Overview} overview */
  constructor({ page, run, service }) {
    this.page = page;
    this.run = run;
    this.service = service;
  }

  element() {
    const verdict = this.verdict();
    const lead = verdict.length ? verdict : [make("h2", {}, this.run.about.headline || "No property was violated"), ...this.failures()];
    const text = make("div", { className: "lead" }, ...lead, make("div", { className: "outages" }, ...this.outages()), ...this.attackers());
    return make("div", { className: "summary" }, text, tiles(this.figures()));
  }

  /** Describes the violation, or why the run is undecided. */
  verdict() {
    const { run, page } = this;
    if (run.violation === null && !run.says) return [];
    const says = run.says.includes("\n") ? make("pre", { className: "says" }, run.says) : make("p", { className: "says" }, run.says);
    if (run.violation === null || run.verdict !== "violated") return [make("h2", {}, run.property + " could not be checked"), says];
    const { promise, flaw } = run.about;
    const look = button("See the events that led to it", () => {
      if (page.view.selected !== run.opens) page.choose(run.opens, false);
      page.panel.open = "why";
      page.panel.draw();
      page.views.show("sequence");
    }, { className: "link" });
    // A history or an ending is only checked some time after the events that violate it.
    const detected = rough(run.facts.length) === rough(run.time[run.opens]) ? "" : `Detected at ${precise(run.facts.length)}. `;
    return [make("h2", { className: "bad" }, run.property + " was violated at " + rough(run.time[run.opens])), says,
      make("p", { className: "shorter" }, detected, promise ? `The property: ${promise}. ` : "", flaw ? `The flaw ${flaw[0]} is enabled: ${flaw[1]}. ` : "", look)];
  }

  /** Counts the requests that did not succeed, unless there is enough load for the figures to do so. */
  failures() {
    const { hasSteadyLoad } = this.service, { requests, succeeded } = this.run.facts;
    const failed = this.service.counted.filter(({ outcome }) => outcome !== "answered");
    const outcomes = [...new Set(failed.map(({ outcome }) => (outcome === "unknown" ? "got no reply" : outcome === "failed" ? "failed" : failed.length > 1 ? "were refused" : "was refused")))];
    return failed.length && succeeded < requests && !hasSteadyLoad ? [make("p", { className: "shorter" }, `${requests - succeeded} of ${counted(requests, "request")} ${outcomes.join(" or ")}.`)] : [];
  }

  outages() {
    const { outages, hasSteadyLoad, answered } = this.service;
    if (!outages.length) {
      const text = answered.length ? "Requests kept succeeding." : "No request succeeded.";
      return hasSteadyLoad && this.run.violation === null ? [make("p", { className: "shorter" }, text)] : [];
    }
    return [this.describe(outages[0], outages.length - 1)];
  }

  /** @param {Outage} outage @param {number} shorter The number of other outages. */
  describe(outage, shorter) {
    const { start, end, isOpen, nextSuccess } = outage;
    const { began, inForce, ended, repaired } = this.service.faultsAround(outage);
    const isFinal = isOpen || end >= this.run.until;
    // Late in a long run, three digits would not tell the start from the end.
    const time = (/** @type {number} */ nanos) => precise(truncated(nanos, Math.max(3, 2 + Math.floor(Math.log10(end / (end - start))))));
    const until = !isFinal ? "to " + time(end) : !isOpen ? "until the end of the part shown" : end >= this.run.measured_until ? "until the end of the run" : "until the load ended";
    const when = `for ${rough(end - start)}, from ${start ? time(start) : "the start"} ${until}`;
    /** @type {(string | Node)[]} */
    const why = [];
    if (began.length) why.push("It began with ", ...faultNames(began), ...(inForce.length ? [", during ", ...faultNames(inForce)] : []), ". ");
    else if (ended.length) why.push("It began at the end of ", ...faultNames(ended), ". ");
    else if (inForce.length) why.push("It began during ", ...faultNames(inForce), ". ");
    else if (!this.service.answered.some((request) => request.end <= start)) why.push("No request had succeeded yet. ");
    else why.push(this.run.message.end.includes(END.lost) ? "No fault was in force, but this network loses messages. " : "No fault was in force. ");
    if (isOpen) why.push(nextSuccess === undefined ? "The outage did not end. " : `The outage had not ended by then: the next success is at ${time(nextSuccess)}, in the ending. `);
    if (repaired.length && !isFinal) why.push(`Service resumed ${rough(end - repaired[0].end)} after `, ...(repaired.length > 1 ? ["these faults"] : faultNames(repaired)), " ended. ");
    if (shorter) why.push(`The run also has ${counted(shorter, "shorter outage")}. `);
    const look = button("See the cluster", () => this.page.open("cluster", (start + end) / 2), { className: "link" });
    return make("p", { className: "shorter" }, `No request succeeded ${when}. `, ...why, look);
  }

  /** Names the nodes that forged messages, and quotes the first message that replaced an honest one. */
  attackers() {
    const { run } = this, { words } = this.page;
    const { lies, from, to, text } = run.message;
    const forged = [...lies.keys()];
    if (!forged.length) return [];
    const first = forged.find((id) => run.text(lies.get(id))) ?? forged[0], honest = run.text(lies.get(first));
    const role = roleName(run.text(run.role[run.message.sent[first]]));
    return [make("p", { className: "forgeries" },
      make("b", { className: "attacker" }, `Byzantine ${nodeNames(run, forged.map((id) => from[id]))} forged ${counted(forged.length, "message")}. `),
      `For example, ${role === "up" ? "" : role + " "}${words.place(from[first])} sent ${words.place(to[first])} `, make("code", {}, run.text(text[first])),
      ...(honest ? [" instead of ", make("code", {}, honest)] : []), ".")];
  }

  /** The headline figures, which mean little without steady load. */
  figures() {
    const { service } = this;
    if (!service.hasSteadyLoad) return [];
    const { requests, share, p50, p99 } = this.run.facts;
    /** @type {[string, string][]} */
    const figures = [...service.byReply].map(([reply, { length }]) => [percent(length, service.counted.length), `returned “${reply}”`]);
    if (share !== null && !figures.length) figures.push([share, `of ${counted(requests, "request")} succeeded`]);
    if (p50 !== null && p99 !== null) figures.push([rough(p50), "p50"], [rough(p99), "p99"]);
    return figures;
  }
}

/** Lists the names of a few faults, for use in a sentence. @param {{ text: string }[]} faults */
function faultNames(faults) {
  /** @type {(string | Node)[]} */
  const names = faults.slice(-3).map(({ text }) => make("b", { className: "fault-name" }, text));
  if (faults.length > 3) names.push(faults.length - 3 + " more");
  return names.flatMap((name, index) => (index ? [index + 1 < names.length ? ", " : " and ", name] : [name]));
}

/** @param {string} text */
function capitalised(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
