// @ts-check
"use strict";

// Draws the tree of blocks at one instant, with a row for each branch and a column for each height. Heights at which
// nothing happened are folded.

const BLOCK_WIDTH = 150, NARROWEST_BLOCK = 112, FOLD_WIDTH = 76, MOST_BRANCHES = 4, MOST_FOLLOWED = 2;

class BlockTree {
  /** @param {BlockHistory} history @param {Instant} instant */
  constructor(history, instant) {
    this.run = instant.run;
    this.event = instant.event;
    this.blocks = [...history.blocks.values()].filter(({ created }) => created <= this.event);
    this.tips = this.run.nodes.map((place) => history.blocks.get(instant.nodes[place].parts.get(TIP_PATH) ?? ""));
    this.attackers = new Set([...this.run.attackers.keys()].map((place) => this.run.places[place].name));
    const chains = new Map([...new Set(this.tips)].map((tip) => [tip, chainOf(tip)]));
    /** The blocks that are on some node's chain. */
    this.current = new Set([...chains.values()].flat());
    /** The different transactions that spend each thing. @type {Map<string, Set<string>>} */
    this.spenders = new Map();
    /** The first block with each transaction. @type {Map<string, Block>} */
    const firstBlocks = new Map();
    for (const block of this.blocks) {
      for (const { spends, text } of block.transactions) {
        entryOf(this.spenders, spends, () => new Set()).add(text);
        entryOf(firstBlocks, text, () => block);
      }
    }
    const conflicts = [...this.spenders.values()].filter((texts) => texts.size > 1);
    const inConflict = new Set(conflicts.flatMap((texts) => [...texts]));
    const included = new Map([...chains].map(([tip, chain]) => [tip, new Set(chain.flatMap(({ transactions }) => transactions.map(({ text }) => text)))]));
    const actions = history.actions.filter(({ event }) => event <= this.event).map((action) => {
      const tip = this.tips[action.place], wasIncluded = (firstBlocks.get(action.transaction)?.published ?? Infinity) <= action.event;
      return { ...action, isReversed: wasIncluded && tip !== undefined && !included.get(tip)?.has(action.transaction) };
    });
    const reversed = actions.filter(({ isReversed }) => isReversed);
    const atRisk = reversed.length ? reversed : actions.filter(({ transaction }) => inConflict.has(transaction));
    /** The actions to display: those that are reversed or may be, or else the latest. */
    this.actions = (atRisk.length ? atRisk : actions).slice(-MOST_FOLLOWED);
    const acted = this.actions.map(({ transaction }) => transaction);
    const rivals = atRisk.length ? conflicts.filter((texts) => acted.some((text) => texts.has(text))) : conflicts.slice(-MOST_FOLLOWED);
    /** The transactions that are displayed by name. */
    this.followed = new Set([...acted, ...rivals.flatMap((texts) => [...texts])]);
  }

  /** The heading and the tree; nothing if there are no blocks. @param {number} width */
  elements(width) {
    if (!this.blocks.length) return [];
    const all = branchesOf(this.blocks), branches = this.chooseBranches(all);
    const columns = this.chooseColumns(branches, width);
    const columnOf = (/** @type {Block} */ { height }) => 1 + columns.findIndex(({ last }) => last >= height);
    const sizes = columns.map(({ isFold }) => (isFold ? FOLD_WIDTH + "px" : `minmax(${NARROWEST_BLOCK}px, 300px)`));
    const grid = make("div", { className: "block-tree", style: "grid-template-columns: " + sizes.join(" ") });
    branches.forEach((branch, index) => {
      const [first] = branch, row = 2 * index + 2;
      const put = (/** @type {HTMLElement} */ element, /** @type {number[]} */ ...area) => {
        element.style.gridArea = area.join(" / ");
        grid.append(element);
      };
      const parentRow = 2 * branches.findIndex((other) => first.parent && other.includes(first.parent)) + 2;
      if (parentRow) put(make("div", { className: "fork" }), parentRow, columnOf(first), row);
      // The main branch is described from where its longest rival forks, so that the two can be compared.
      const rival = branches.slice(1).sort((a, b) => b.length - a.length)[0];
      const described = index ? branch : branch.slice(rival?.[0].height ?? 1);
      if (described.length) put(this.caption(described), row - 1, columnOf(described[0]), row, -1);
      columns.forEach((column, at) => {
        const blocks = branch.slice(Math.max(0, column.first - first.height), Math.max(0, column.last + 1 - first.height));
        if (!blocks.length) return;
        const content = column.isFold ? [make("div", { className: "fold" }, `${grouped(blocks.length)} more`)] : [this.box(blocks[0]), ...this.remarks(blocks[0])];
        put(make("div", { className: blocks.at(-1) === branch.at(-1) ? "cell" : "cell continues" }, ...content), row, at + 1);
      });
    });
    const heading = trackHeading("Blocks", [["■", "past", "on a node's chain"], ["■", "line", "abandoned"]]);
    if (this.attackers.size) heading.append(make("span", {}, make("b", { className: "attacker" }, "■"), " by an attacker (dashed if it was withheld)"));
    if (all.length > branches.length) heading.append(make("span", {}, `${branches.length} of ${all.length} branches are shown`));
    // A reversal is at the far end of the tree, which a narrow screen hides.
    const isWide = columns.reduce((sum, { isFold }) => sum + (isFold ? FOLD_WIDTH : NARROWEST_BLOCK), 0) > width;
    if (isWide) heading.append(make("span", {}, "scroll sideways for the later blocks →"));
    const reversals = isWide ? this.actions.filter(({ isReversed }) => isReversed) : [];
    return [heading, ...reversals.map(({ transaction }) => make("p", { className: "reversal" }, `Reversed: “${transaction}”`)), make("div", { className: "scrolls" }, grid)];
  }

  /** @param {Block} block */
  isFollowed(block) {
    return block.transactions.some(({ text }) => this.followed.has(text));
  }

  /** Prefers the branches with a followed transaction, then those still in use, then long ones. @param {Block[][]} all */
  chooseBranches(all) {
    const isLive = (/** @type {Block} */ block) => this.current.has(block) || (block.published > this.event && block.height >= all[0].length - 1);
    const ranked = all.map((branch) => ({ branch, rank: 2 * +branch.some((block) => this.isFollowed(block)) + +branch.some(isLive) }))
      .sort((a, b) => b.rank - a.rank || b.branch.length - a.branch.length);
    const needed = new Set(ranked.slice(0, MOST_BRANCHES).flatMap(({ branch }) => chainOf(branch[0])));
    return all.filter(([first]) => needed.has(first));
  }

  /** Shows every height at which something happened, and as many of their neighbours as fit. @param {Block[][]} branches @param {number} width */
  chooseColumns(branches, width) {
    const top = branches[0].length - 1;
    const notable = [...this.tips, ...this.actions.map(({ tip }) => tip), ...branches.map((branch) => branch.at(-1)), ...branches.slice(1).map(([first]) => first),
      ...branches.flat().filter((block) => this.isFollowed(block)), ...branches.map((branch) => branch.find((block) => this.notes(block).length))];
    const shown = new Set(notable.flatMap((block) => block?.height ?? []));
    const columns = () => [...shown].sort((a, b) => a - b).flatMap((height, at, heights) => {
      const first = (heights[at - 1] ?? -1) + 1;
      return [...(first < height ? [{ first, last: height - 1, isFold: true }] : []), { first: height, last: height, isFold: false }];
    });
    const hasRoom = () => columns().reduce((sum, { isFold }) => sum + (isFold ? FOLD_WIDTH : BLOCK_WIDTH), BLOCK_WIDTH) <= width;
    const anchors = [...shown].sort((a, b) => a - b);
    for (let distance = 1; distance <= top && hasRoom(); distance++) {
      for (const height of anchors) if (height >= distance && hasRoom()) shown.add(height - distance);
    }
    return columns();
  }

  /** Says who built a branch, and what became of it. @param {Block[]} branch */
  caption(branch) {
    const [first] = branch, last = branch[branch.length - 1];
    const creators = shortList(branch.map(({ creator }) => creator).filter(Boolean));
    const wasSecret = first.published > first.created && branch.every(({ creator }) => creator === first.creator);
    const fate = first.published > this.event ? ", not adopted by any node"
      : wasSecret ? ", published at " + rough(this.run.time[first.published])
      : this.current.has(first) ? "" : ", abandoned";
    const isLongest = this.blocks.every((block) => block === last || block.height < last.height);
    return make("div", { className: "branch" + (wasSecret ? " attacker" : "") },
      (isLongest ? "Longest chain: " : "Branch: ") + counted(branch.length, "block") + (wasSecret ? " built in secret" : "") + (creators && " by " + creators) + fate);
  }

  /** @param {Block} block */
  box(block) {
    const { height, label, creator, transactions, created, published } = block;
    const title = [label, ...transactions.map(({ text }) => text)].join("\n");
    const box = make("div", { className: "block", title }, make("b", {}, height ? `#${height} ${creator || label}` : label),
      height ? make("small", {}, rough(this.run.time[created])) : null);
    box.classList.toggle("by-attacker", this.attackers.has(creator));
    box.classList.toggle("withheld", published > created);
    box.classList.toggle("abandoned", published <= this.event && !this.current.has(block));
    return box;
  }

  /** The notes on a block, without those that also apply to its parent. @param {Block} block */
  notes(block) {
    return [...block.notes].filter(([text]) => !block.parent?.notes.has(text)).flatMap(([text, events]) => {
      const made = [...events].filter(([, event]) => event <= this.event);
      if (!made.length) return [];
      // A node that makes the note only after a restart has changed its mind, which is told separately.
      const late = made.filter(([, event]) => this.run.what[event] === START), prompt = made.filter((note) => !late.includes(note));
      const names = (/** @type {number[][]} */ notes) => nodeNames(this.run, notes.map(([place]) => place));
      return [...(prompt.length ? [`${names(prompt)} ${text}`] : []),
        ...(late.length ? [`${names(late)} ${prompt.length ? "did too" : text}, on restarting at ${rough(this.run.time[late[0][1]])}`] : [])];
    });
  }

  /** The labels below a block. @param {Block} block */
  remarks(block) {
    const { run } = this;
    const remark = (/** @type {string} */ className, /** @type {string} */ text) => make("p", { className }, text);
    const named = block.transactions.filter(({ text }) => this.followed.has(text)), others = block.transactions.length - named.length;
    const holders = run.nodes.filter((place) => this.tips[place] === block);
    return [
      ...named.map(({ spends, text }) => (this.spenders.get(spends)?.size === 1 ? remark("transaction", text) : remark("transaction conflict", text + " (double spend)"))),
      ...(others ? [remark("hint", counted(others, named.length ? "other transaction" : "transaction"))] : []),
      ...this.notes(block).map((text) => remark("note", text)),
      ...this.actions.filter(({ tip }) => tip === block).map(({ place, text, transaction, event }) =>
        remark("action", `${run.places[place].name} ${text} for “${transaction}” at ${rough(run.time[event])}`)),
      ...(holders.length ? [remark("tip", "▲ tip of " + nodeNames(run, holders))] : []),
      ...this.actions.filter(({ isReversed, place }) => isReversed && this.tips[place] === block).map(({ transaction }) =>
        remark("reversal", `Reversed: “${transaction}” is not on this chain`)),
    ];
  }
}
