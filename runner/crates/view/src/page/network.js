// @ts-check
"use strict";

// The nodes on a ring, with the messages in flight between them and the links that are cut.

const RING_SIZE = 400, MOST_DRAWN = 400, MOST_LABELLED = 8;
/** With more nodes than this, they are drawn as dots and listed in groups. */
const MOST_CARDS = 12;

/** @param {string} tag @param {Record<string, string | number>} attributes @param {...(Node | string)} inside */
function svg(tag, attributes, ...inside) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...inside);
  return element;
}

/** At most `MOST_DRAWN` items, evenly chosen. @template T @param {T[]} items */
function thinned(items) {
  const stride = Math.ceil(items.length / MOST_DRAWN);
  return items.filter((_, index) => index % stride === 0);
}

class Network {
  /** @param {Run} run @param {Painter} painter @param {(place: number) => void} choose */
  constructor(run, painter, choose) {
    this.run = run;
    this.painter = painter;
    this.isCrowded = run.nodes.length > MOST_CARDS;
    this.ring = this.isCrowded ? 180 : 148;
    this.radius = Math.max(2, Math.min(30, (0.8 * Math.PI * this.ring) / run.nodes.length));
    this.element = svg("svg", { id: "network", viewBox: `0 0 ${RING_SIZE} ${RING_SIZE}`, role: "img", "aria-label": "The nodes, the messages in flight and the cut links" });
    this.element.addEventListener("pointerdown", ({ target }) => {
      const node = target instanceof Element && target.closest("[data-place]");
      if (node) choose(Number(node.getAttribute("data-place")));
    });
  }

  /** The position of a participant. Nodes sit on the ring, and all clients share a corner. @param {number} place */
  position(place) {
    if (this.run.places[place].client) return { x: 36, y: 18 };
    const angle = (2 * Math.PI * place) / this.run.nodes.length;
    return { x: RING_SIZE / 2 + this.ring * Math.sin(angle), y: RING_SIZE / 2 - this.ring * Math.cos(angle) };
  }

  /** Interpolates between two participants. The two directions are offset so that they do not overlap. @param {number} from @param {number} to @param {number} share @param {number} aside */
  between(from, to, share, aside) {
    const [a, b] = [this.position(from), this.position(to)];
    const distance = Math.hypot(b.x - a.x, b.y - a.y) || 1;
    const [dx, dy] = [(b.x - a.x) / distance, (b.y - a.y) / distance];
    const along = this.radius + share * (distance - 2 * this.radius);
    return { x: a.x + dx * along - dy * aside, y: a.y + dy * along + dx * aside, degrees: (Math.atan2(dy, dx) * 180) / Math.PI };
  }

  /**
   * @param {Instant} instant
   * @param {{ id: number, progress: number }[]} flying
   * @param {(place: number) => string | undefined} hueOf
   * @param {number} chosen
   */
  draw(instant, flying, hueOf, chosen) {
    const hasClients = this.run.places.length > this.run.nodes.length;
    const clients = [svg("rect", { class: "clients", x: 4, y: 5, width: 64, height: 26, rx: 7 }), svg("text", { class: "caption", x: 36, y: 18 }, "clients")];
    /** The positions of the message labels. @type {{ x: number, y: number }[] | null} */
    const labels = flying.length <= MOST_LABELLED ? [] : null;
    this.element.replaceChildren(
      ...this.links(instant),
      ...(hasClients ? clients : []),
      ...this.run.nodes.map((place) => this.node(place, instant.status(place), hueOf(place), place === chosen)),
      ...thinned(flying).map(({ id, progress }) => this.message(id, progress, labels)));
  }

  /** @param {Instant} instant */
  links(instant) {
    const { nodes } = this.run;
    const cut = instant.cutLinks(), isCut = new Set(cut.map(String));
    const line = (/** @type {number[]} */ [from, to], /** @type {string} */ name) => {
      const [a, b] = [this.position(from), this.position(to)];
      return svg("line", { class: name, x1: a.x, y1: a.y, x2: b.x, y2: b.y });
    };
    const isBoth = (/** @type {number[]} */ [from, to]) => isCut.has(String([to, from]));
    const once = cut.filter((link) => link[0] < link[1] || !isBoth(link));
    if (this.isCrowded) return thinned(once).map((link) => line(link, "cut faint"));
    const intact = nodes.flatMap((a) => nodes.filter((b) => a < b && !isCut.has(String([a, b])) && !isCut.has(String([b, a]))).map((b) => [a, b]));
    const mark = (/** @type {number[]} */ link) => {
      const { x, y, degrees } = this.between(link[0], link[1], 0.5, 0);
      // A link that is cut in one direction has an arrow that runs into a bar.
      const d = isBoth(link) ? "M-5-5 5 5M-5 5 5-5" : "M-12 0H2M-3-5 2 0-3 5M6-7V7";
      return svg("path", { class: "cut-mark", d, transform: `translate(${x} ${y}) rotate(${isBoth(link) ? 0 : degrees})` });
    };
    return [...intact.map((link) => line(link, "intact")), ...once.map((link) => line(link, "cut")), ...once.map(mark)];
  }

  /** @param {number} place @param {string[]} status @param {string | undefined} hue @param {boolean} isChosen */
  node(place, status, hue, isChosen) {
    const { x, y } = this.position(place), { name } = this.run.places[place];
    const isOut = status.some((word) => ["down", "paused", "not started"].includes(word));
    const node = svg("g", { class: "node" + (isOut ? " out" : "") + (isChosen ? " chosen" : ""), "data-place": place, transform: `translate(${x} ${y})`, style: "--hue: " + (hue ?? "var(--line)") },
      svg("title", {}, name + ": " + status.join(", ")), svg("circle", { r: this.radius }));
    if (!this.isCrowded) {
      const size = Math.min(20, (3 * this.radius) / name.length);
      const above = y < RING_SIZE / 2 - 1;
      node.append(svg("text", { class: "name", "font-size": size }, name), svg("text", { class: "caption", y: (above ? -1 : 1) * (this.radius + 11) }, status.at(-1) ?? ""));
    }
    return node;
  }

  /** @param {number} id @param {number} progress @param {{ x: number, y: number }[] | null} labels */
  message(id, progress, labels) {
    const { from, to, end } = this.run.message;
    const isDropped = end[id] === END.lost || end[id] === END.cut;
    const { x, y, degrees } = this.between(from[id], to[id], isDropped || end[id] === END.held ? progress / 2 : progress, 6);
    const kind = this.run.kindOf(id);
    const isLabelled = labels?.every((other) => Math.abs(other.x - x) > 90 || Math.abs(other.y - y) > 22);
    if (isLabelled) labels?.push({ x, y });
    const arrow = svg("path", { d: "M8 0-6 6-3 0-6-6Z", transform: `rotate(${degrees}) scale(${this.isCrowded ? 0.7 : 1})` });
    return svg("g", { class: isDropped ? "message dropped" : "message", transform: `translate(${x} ${y})`, style: "--hue: " + this.painter.hue(kind) },
      arrow, isLabelled ? svg("text", { class: "caption", y: -14 }, kind) : "");
  }
}
