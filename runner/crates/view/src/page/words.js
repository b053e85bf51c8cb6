"use strict";

// Text descriptions of events.

const SAMPLED_STATES = "The states are too large to record after every step. To see each step, draw a shorter part of the run with --from and --until.";

/** Returns a role's display name, which is "up" if the protocol has no roles. */
function roleName(role) {
  return role && role !== "node" ? role : "up";
}

class Words {
  constructor(run) {
    this.run = run;
  }

  place(place) {
    return place < 0 ? "global" : this.run.places[place].name;
  }

  /** Formats a time in milliseconds with microsecond precision, unless the run lasts for minutes. */
  clock(nanos) {
    return this.run.isSlow ? dial(nanos, 3) : (Math.trunc(nanos / 1e3) / 1e3).toFixed(3) + "ms";
  }

  /** A short description of an event. */
  event(id) {
    const { run } = this;
    const about = run.aboutWhat[id];
    switch (run.what[id]) {
      case START:
        return (about < 0 ? "starts" : "restarts: " + run.text(about)) + this.as(id);
      case RECEIVED:
        return run.text(run.message.text[about]) || run.kindOf(about);
      case TIMER:
        return run.text(about) + " fires";
      case DISK:
        return run.text(about);
      case DURABLE:
        return "writes durable";
      case CRASH:
        return about < 0 ? "crashes" : "crashes " + run.text(about);
      case INVOKED:
        return run.operations[about].id + " " + run.operations[about].asked;
      case WAITED:
        return this.waited(id);
      case VIOLATION:
        return "violated: " + run.text(about);
      default:
        return run.text(about);
    }
  }

  /** A node's initial role, if it differs from that of most nodes. */
  as(id) {
    const role = this.run.role[id];
    return role === this.run.plainRole || !this.run.text(role) ? "" : " as " + this.run.text(role);
  }

  waited(id) {
    const over = this.run.effects[id].indexOf(COMPLETED);
    return over >= 0 && over % 2 === 0 ? "gives up" : "retries";
  }

  /** The new role of a node, if an event changes it. */
  turns(id) {
    const { run } = this;
    const effects = run.effects[id];
    const turns = [];
    for (let i = 0; i < effects.length; i += 2) if (effects[i] === BECOMES) turns.push(run.text(effects[i + 1]));
    return turns.length ? "  ▸ " + turns.join(", ") : "";
  }

  /** The new values of the fields that the protocol highlights, such as a node's clocks, if an event changes them. */
  changedFields(id) {
    const { run } = this;
    const changed = run.what[id] === START ? [] : run.changed[id];
    const fields = [];
    for (let i = 0; i < changed.length; i += 2) {
      const path = run.text(changed[i]), prefix = [FIELD_PATH, NUMBER_PATH].find((it) => path.startsWith(it));
      if (prefix && changed[i + 1] >= 0) fields.push(path.slice(prefix.length) + " " + run.text(changed[i + 1]));
    }
    return fields.length ? "now: " + fields.join(" · ") : "";
  }

  /** Whether an event is a fault, a crash, a change of role, a phase of the ending or the violation. */
  isMilestone(id) {
    return [FAULT, FAULT_OVER, CRASH, ENDING, VIOLATION].includes(this.run.what[id]) || this.turns(id) !== "";
  }

  /** Describes an event for a heading. A message is identified by its kind and sender. */
  origin(id) {
    const { run } = this;
    const message = run.received(id);
    if (message < 0) return this.event(id);
    return run.kindOf(message) + " from " + this.place(run.message.from[message]);
  }

  /** The description of a forged message, with the honest one that it replaces; empty for an honest message. */
  forgery(message) {
    const { lies } = this.run.message;
    if (!lies.has(message)) return "";
    return "forged" + (this.run.text(lies.get(message)) ? ", instead of " + this.run.text(lies.get(message)) : ", an additional message");
  }

  /** Describes whether and how a message was delivered. */
  fate(message) {
    const { run } = this;
    const { end, at, latency, to, sent } = run.message;
    const receiver = this.place(to[message]);
    switch (end[message]) {
      case END.received: {
        if (at[message] === sent[message]) return "was sent before the time range shown";
        const took = run.time[at[message]] - run.time[sent[message]];
        const waited = took - latency[message];
        const late = waited > 0 ? ", then waited " + precise(waited) + " to be handled" : "";
        const after = latency[message] > 0 ? "after " + precise(latency[message]) : "immediately";
        return "arrived " + after + late;
      }
      case END.lost:
        return "lost by the network";
      case END.cut:
        return at[message] < 0 ? "the link was cut" : "the link was cut before it arrived";
      case END.down:
        return receiver + " was down when it arrived";
      case END.forgotten:
        return "waited for " + receiver + ", which crashed before handling it";
      case END.held:
        return "held by the clogged link";
      default:
        return "still in flight when the run ended, after " + precise(run.ended - run.time[sent[message]]);
    }
  }

  /** The effects of an event: `[sign, text, message]`, where a message is a number or -1. */
  effects(id) {
    const { run } = this;
    const effects = run.effects[id];
    const told = [];
    for (let i = 0; i < effects.length; i += 2) {
      const about = effects[i + 1];
      const text = () => run.text(about);
      switch (effects[i]) {
        case SENT: {
          const { to, kind, text: says } = run.message;
          const plain = run.text(says[about]) || run.text(kind[about]);
          const copy = run.message.copies.has(about) ? " (a duplicate)" : "";
          const forgery = this.forgery(about) && " (" + this.forgery(about) + ")";
          told.push(["→ " + this.place(to[about]), plain + copy + forgery, about]);
          break;
        }
        case SET_TIMER: told.push(["timer", text(), -1]); break;
        case CANCEL_TIMER: told.push(["timer", text() + " cancelled", -1]); break;
        case WRITE: told.push(["disk", "writes " + text(), -1]); break;
        case CHECKPOINT: told.push(["disk", text(), -1]); break;
        case SYNC: told.push(["disk", text(), -1]); break;
        case FLUSH: told.push(["disk", "sync started; the node waits for it", -1]); break;
        case REACHED: told.push(["reached", text(), -1]); break;
        case BECOMES: told.push(["becomes", text() || "node", -1]); break;
        case COMPLETED: {
          const operation = run.operations[about];
          told.push(["completed", operation.id + " " + operation.asked + " = " + operation.told, -1]);
          break;
        }
        default: told.push(["note", text(), -1]);
      }
    }
    return told;
  }

  /** The searchable text of an event, with its effects and its changes of state. */
  whole(id) {
    const effects = this.effects(id).map(([sign, text]) => sign + " " + text);
    const message = this.run.received(id);
    const kind = message < 0 ? "" : this.run.kindOf(message);
    const changed = this.run.changed[id], changes = [];
    for (let i = 0; i < changed.length; i += 2) {
      if (changed[i + 1] >= 0) changes.push(this.run.text(changed[i]).replace(/^@[a-z]+ /, "") + ": " + this.run.text(changed[i + 1]));
    }
    return [this.place(this.run.place[id]), kind, this.event(id), ...effects, ...changes].join("\n");
  }
}
