// @ts-check
"use strict";

// The blocks of a run, and what the nodes did with them. `block_tree.js` draws them.

const TIP_PATH = "@chain tip";

/**
 * @typedef {object} Block
 * @property {Block | null} parent
 * @property {number} height
 * @property {string} label
 * @property {string} creator
 * @property {{ spends: string, text: string }[]} transactions
 * @property {number} created The event at which the block was first displayed.
 * @property {number} published The event at which it became part of a node's current chain, or infinity.
 * @property {Map<string, Map<number, number>>} notes For each note, the event at which each node first made it.
 *
 * @typedef {{ transaction: string, text: string, place: number, event: number, tip: Block | undefined }} TransactionAction
 */

class BlockHistory {
  /** @param {Run} run */
  constructor(run) {
    /** The blocks by ID, each after its parent. @type {Map<string, Block>} */
    this.blocks = new Map();
    const blockOrGenesis = (/** @type {string} */ id) => entryOf(this.blocks, id,
      () => ({ parent: null, height: 0, label: "genesis", creator: "", transactions: [], created: 0, published: 0, notes: new Map() }));
    forEachChange(run, "@block ", (id, text, _, created) => {
      if (text === null) return;
      const [parentId, label, creator, ...lines] = text.split("\n");
      const parent = blockOrGenesis(parentId);
      const transactions = lines.flatMap((spends, index) => (index % 2 ? [] : [{ spends, text: lines[index + 1] }]));
      entryOf(this.blocks, id, () => ({ parent, height: parent.height + 1, label, creator, transactions, created, published: Infinity, notes: new Map() }));
    });
    /** @type {{ event: number, tip: Block }[][]} */
    const tips = run.nodes.map(() => []);
    forEachChange(run, TIP_PATH, (_, id, place, event) => {
      if (id === null) return;
      const tip = blockOrGenesis(id);
      tips[place].push({ event, tip });
      for (let block = tip; block.parent && block.published > event; block = block.parent) block.published = event;
    });
    forEachChange(run, "@note ", (id, text, place, event) => {
      const block = this.blocks.get(id);
      if (block && text !== null) entryOf(entryOf(block.notes, text, () => new Map()), place, () => event);
    });
    /** A node reports its actions again after a restart, so only the first report counts. @type {Map<string, TransactionAction>} */
    const actions = new Map();
    forEachChange(run, "@transaction ", (transaction, text, place, event) => {
      const own = tips[place], tip = own[firstIndex(own.length, (index) => own[index].event > event) - 1]?.tip;
      if (text !== null) entryOf(actions, JSON.stringify([place, transaction, text]), () => ({ transaction, text, place, event, tip }));
    });
    this.actions = [...actions.values()];
  }
}

/** A block and its ancestors, newest first. @param {Block | undefined} tip */
function chainOf(tip) {
  const chain = [];
  for (let block = tip ?? null; block; block = block.parent) chain.push(block);
  return chain;
}

/** Splits a tree into paths, each oldest block first. The path to the highest block comes first. @param {Block[]} blocks */
function branchesOf(blocks) {
  const taken = new Set();
  return blocks.toSorted((a, b) => b.height - a.height).flatMap((leaf) => {
    const branch = [];
    for (let /** @type {Block | null} */ block = leaf; block && !taken.has(block); block = block.parent) {
      taken.add(block);
      branch.push(block);
    }
    return branch.length ? [branch.reverse()] : [];
  });
}
