// Reads the recording, and answers what was the case at a given time.

/** Returns the position of the last item whose key is at most the value, or -1. */
function lastAtMost(items, value, key = item => item.time) {
  let low = 0, high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (key(items[middle]) <= value) low = middle + 1; else high = middle;
  }
  return low - 1;
}

const at = (items, time) => items[lastAtMost(items, time)];
const clamp = (value, least, most) => Math.max(least, Math.min(most, value));

/** Calls back with each item that holds between two times, and with its part of that period. */
function spans(items, from, to, visit) {
  for (let i = Math.max(0, lastAtMost(items, from)); i < items.length && items[i].time <= to; i++) {
    visit(items[i], Math.max(from, items[i].time), Math.min(to, items[i + 1]?.time ?? to));
  }
}

class Run {
  static async unpack(base64) {
    const bytes = Uint8Array.from(atob(base64), letter => letter.charCodeAt(0));
    return new Run(await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).json());
  }

  events = [];
  /** One for each copy of a message. One that is still under way at the end has no fate. */
  flights = [];
  cuts = [];
  #sent = new Map();

  constructor({title, about, unit, nodes, dropped, entries, events}) {
    Object.assign(this, {title, about, nodes, dropped, entries, timed: unit === 'NANOSECONDS'});
    this.states = nodes.map(() => []);
    /** The states at which role or term change. */
    this.phases = nodes.map(() => []);
    this.start = events[0][0];
    this.end = events.at(-1)[0];
    events.forEach(row => this.#read(...row));
    this.violation = this.ofType('VIOLATION')[0];
    this.stories = this.ofType('STORY');
    this.grants = this.flights.filter(flight =>
      flight.kind === 'GRANT' && flight.fate === 'ARRIVE' && !/^pre/i.test(flight.text));
  }

  #add(time, node, type, text, more) {
    const event = {number: this.events.length, time, node, type, text, who: this.nodes[node] ?? '', ...more};
    this.events.push(event);
    return event;
  }

  #read(time, node, type, what) {
    if (type === 'STATE') {
      this.#readState({time, node, ...what});
    } else if (type === 'CUTS') {
      this.cuts.push({time, links: what});
    } else if (type === 'SEND') {
      const flight = {time, from: node, until: Infinity, ...what};
      this.#sent.set(what.id, flight);
      this.flights.push(flight);
      flight.event = this.#addMessage(time, node, type, '', flight);
    } else if (type === 'ARRIVE' || type === 'LOSE') {
      let flight = this.#sent.get(what);
      if (!flight) return; // sent before the part that was kept
      if (flight.fate) this.flights.push(flight = {...flight});
      Object.assign(flight, {until: time, fate: type});
      this.#addMessage(time, node, type, type === 'LOSE' ? 'lost: ' : 'arrives: ', flight);
    } else {
      this.#add(time, node, type, what, {routine: type === 'ROUTINE'});
    }
  }

  #addMessage(time, node, type, prefix, flight) {
    return this.#add(time, node, type, prefix + flight.text, {
      flight, term: flight.term, routine: flight.kind === 'ROUTINE',
      who: `${this.nodes[flight.from]}→${this.nodes[flight.to]}`,
    });
  }

  #readState(state) {
    const {time, node, role, term, commit} = state;
    const before = this.states[node].at(-1);
    this.states[node].push(state);
    const changed = before?.role !== role || before.term !== term;
    if (changed || before.paused !== state.paused) this.phases[node].push(state);
    if (!before || role === 'down') return;
    if (changed) this.#add(time, node, role === 'leader' ? 'ELECTED' : 'ROLE', `is ${role} in term ${term}`, {term});
    if (commit > before.commit) {
      this.#add(time, node, role === 'leader' ? 'COMMIT' : 'LEARN', `commits up to index ${commit}`, {term, commit});
    }
  }

  ofType(type) {
    return this.events.filter(event => event.type === type);
  }

  statesAt(time) {
    return this.states.map(states => at(states, time) ?? states[0]);
  }

  lastIndex(state) {
    return this.entries[state.lastEntry]?.index ?? 0;
  }

  /** Returns the entries of a node's log from an index on, by index. */
  logOf(state, first) {
    const log = new Map();
    for (let entry = this.entries[state.lastEntry]; entry?.index >= first; entry = this.entries[entry.previous]) {
      log.set(entry.index, entry);
    }
    return log;
  }

  /** Counts the votes that have reached a candidate, with its own. */
  votesOf({node, term, voter}, time) {
    const granted = this.grants.filter(vote => vote.to === node && vote.term === term && vote.until <= time);
    return new Set(granted.map(vote => vote.from)).size + (voter ? 1 : 0);
  }

  number(time) {
    return this.timed ? (time / 1e6).toFixed(3) : String(Math.floor(time));
  }

  clock(time) {
    return this.timed ? `${this.number(time)} ms` : `step ${this.number(time)}`;
  }
}

/**
 * Maps times to places on the lanes. A message takes microseconds and a timeout a tenth of a second, so by default each
 * moment with a shown event gets one unit of room, and a wait gets room by its logarithm.
 */
class Axis {
  constructor(run, shown, linear) {
    const times = [...new Set([run.start, ...shown.map(event => event.time), run.end])];
    const meanGap = (run.end - run.start) / times.length;
    const room = gap => !run.timed ? gap : linear ? gap / meanGap : 1 + Math.log2(1 + gap / 2e6);
    let place = 0;
    this.moments = times.map((time, i) => ({time, place: place += i && room(time - times[i - 1])}));
    this.length = place;
  }

  #convert(value, from, to) {
    const i = lastAtMost(this.moments, value, moment => moment[from]);
    const left = this.moments[i], right = this.moments[i + 1];
    if (!left || !right) return (left ?? right)[to];
    return left[to] + (right[to] - left[to]) * (value - left[from]) / (right[from] - left[from]);
  }

  place(time) {
    return this.#convert(time, 'time', 'place');
  }

  time(place) {
    return this.#convert(place, 'place', 'time');
  }
}
