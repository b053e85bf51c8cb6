// @ts-check
"use strict";

// The overview's tracks for single events: the expected coverage points, and individual requests.

const MOST_POINT_TRACKS = 4, MOST_REQUEST_LABELS = 40;

/** The coverage points that the scenario expects, with the events that reached them, in the order of the first of those. @param {Run} run */
function expectedPoints(run) {
  const points = new Map(run.about.points.map(([name, about]) => [name, { name, about, events: /** @type {number[]} */ ([]) }]));
  run.effects.forEach((effects, id) => {
    for (let i = 0; i < effects.length; i += 2) if (effects[i] === REACHED) points.get(run.text(effects[i + 1]))?.events.push(id);
  });
  return [...points.values()].sort((a, b) => (a.events[0] ?? run.count) - (b.events[0] ?? run.count));
}

/** @param {Overview} overview */
function pointTracks(overview) {
  const { run, points } = overview;
  if (!points.length) return [];
  const reached = points.filter(({ events }) => events.length), missed = points.slice(reached.length);
  const heading = trackHeading("Expected coverage points");
  for (const [label, rest] of /** @type {const} */ ([["also reached: ", reached.slice(MOST_POINT_TRACKS)], ["not reached in this run: ", missed]])) {
    const names = rest.map(({ name }) => name);
    if (names.length) heading.append(make("span", { title: names.join("\n") }, label + shortList(names)));
  }
  return [heading, ...reached.slice(0, MOST_POINT_TRACKS).map(({ name, about, events }) => {
    const times = events.map((id) => run.time[id]).filter((time) => time <= overview.times[1]);
    const positions = new Set(times.map((time) => Math.round(400 * overview.share(time)) / 4));
    const where = nodeNames(run, events.map((id) => run.place[id]).filter((place) => place >= 0));
    return make("div", { className: "track point", title: about },
      make("span", { className: "lane-name" }, grouped(events.length) + "×"),
      make("p", {}, make("b", {}, name), ` on ${where}${about && ": " + about}`),
      ...[...positions].map((left) => make("i", { style: `left: ${left}%` })));
  })];
}

/** Draws each request with its reply. Under steady load, only the scripted ones and those that the violation involves are drawn. @param {Overview} overview */
function requestTracks(overview) {
  const { run, service, page } = overview;
  const chosen = run.operations.map((operation, index) => ({ ...operation, ...service.requests[index] }))
    .filter(({ blamed, scripted, from }) => blamed || ((scripted || !service.hasSteadyLoad) && from < run.ending));
  const labels = chosen.toSorted((a, b) => +b.blamed - +a.blamed).slice(0, MOST_REQUEST_LABELS).map(({ place, from, asked, told, blamed, start, end, outcome }) => {
    const effects = run.effects[from], sent = effects.findIndex((kind, index) => index % 2 === 0 && kind === SENT);
    const sender = page.words.place(place) + (sent < 0 ? "" : " via " + page.words.place(run.message.to[effects[sent + 1]]));
    const hue = blamed ? "bad" : OUTCOMES[outcome].hue;
    return { start, end, hue, text: `${sender}: ${asked} → ${outcome === "answered" || outcome === "failed" ? told : OUTCOMES[outcome].text}` };
  });
  const selection = [chosen.some(({ blamed }) => !blamed) && "scripted requests", chosen.some(({ blamed }) => blamed) && "requests involved in the violation"];
  const title = service.hasSteadyLoad ? capitalised(selection.filter(Boolean).join(" and ")) : "Requests, each with its client and the first node that it was sent to";
  return labelledTracks(overview, title + (labels.length < chosen.length ? ` (${labels.length} of ${chosen.length})` : ""), labels);
}

/** @param {Overview} overview */
function ringTracks(overview) {
  const { run, ring } = overview.page;
  const labels = ring.versions.slice(1, MOST_REQUEST_LABELS).map(({ event }, index) => ({ start: run.time[event], end: run.time[event], hue: "ink", text: ring.change(index + 1) }));
  return labelledTracks(overview, "Changes to the ring", labels);
}

/** Packs labelled periods into as few rows as possible. @param {Overview} overview @param {string} title @param {(Period & { hue: string, text: string })[]} labels */
function labelledTracks(overview, title, labels) {
  const width = overview.tracks.clientWidth - AXIS_WIDTH - RIGHT_MARGIN;
  /** @type {{ right: number, element: HTMLElement }[]} */
  const rows = [];
  for (const label of labels.toSorted((a, b) => a.start - b.start)) {
    const length = Math.min(width, 6.3 * label.text.length + 8), left = Math.min(width * overview.share(label.start), width - length);
    const row = rows.find(({ right }) => right <= left) ?? { right: 0, element: make("div", { className: "track labelled" }) };
    if (!rows.includes(row)) rows.push(row);
    row.right = Math.max(left + length, width * overview.share(label.end)) + 4;
    row.element.append(make("i", { style: `${overview.covering(label)} background: var(--${label.hue})` }),
      make("span", { className: label.hue === "bad" ? "bad" : "", title: label.text, style: `left: ${left}px; max-width: ${length}px` }, label.text));
  }
  return rows.length ? [trackHeading(title), ...rows.map(({ element }) => element)] : [];
}
