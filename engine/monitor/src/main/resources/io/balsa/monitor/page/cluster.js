// Asks every member for its state and merges the answers, so the page outlives the node that served it.

const TIMEOUT_MS = 4000;
const WINDOW_S = 300;
const MAX_TERMS = 20;
const MAX_NOTES = 20;

/** Keeps what one address has answered. */
class Source {
  state = null;
  answers = false;
  refusal = null;
  points = [];
  /** When this page lost the node, and when it had it back. */
  notes = [];
  settled = false;
  #asking = false;
  #aheadMs = 0;

  constructor(url) {
    this.url = url;
  }

  async ask(login, cluster) {
    // The node slows down repeated wrong passwords, so a refused one is not sent again.
    if (this.#asking || (this.refusal?.status === 401 && this.refusal.login === login)) return;
    this.#asking = true;
    const wasLost = this.state && !this.answers;
    const answered = this.answers;
    try {
      const response = await fetch(`${this.url}state?after=${this.points.at(-1)?.second ?? 0}`, {
        headers: {...login},
        credentials: 'include',
        signal: AbortSignal.timeout(TIMEOUT_MS),
      });
      this.refusal = response.ok ? null : {status: response.status, text: await response.text(), login};
      const state = response.ok ? await response.json() : null;
      this.answers = state != null && state.cluster === (cluster ?? state.cluster);
      if (this.answers) {
        this.state = state;
        this.#aheadMs = state.nowMs - Date.now();
        this.points = [...this.points, ...state.points].slice(-WINDOW_S);
      }
    } catch {
      this.answers = false;
      this.refusal = null;
    } finally {
      this.#asking = false;
      this.settled = true;
    }
    if (answered && !this.answers && !this.refusal) this.#note('TROUBLE', 'stopped answering this page');
    if (wasLost && this.answers) this.#note('RELIEF', 'answers this page again');
  }

  /** Dates an event by the node's clock, so that it sorts among the node's own. */
  #note(kind, text) {
    this.notes = [...this.notes, {atMs: Date.now() + this.#aheadMs, kind, text}].slice(-MAX_NOTES);
  }
}

export class Cluster {
  home = new Source(location.origin + location.pathname);
  #login = null;
  #peers = new Map();

  signIn(authorization) {
    this.#login = {authorization};
  }

  /** Asks all members, and those that they name. */
  ask() {
    const ask = async source => {
      await source.ask(this.#login, source === this.home ? null : this.home.state.cluster);
      await Promise.all(this.#discover().map(ask));
    };
    return Promise.all(this.#sources().map(ask));
  }

  /** Follows the list of members, and returns the sources that are new. */
  #discover() {
    const known = this.#peers;
    const urls = this.best()?.state.members.filter(member => member.page && member.id !== this.home.state.id)
      .map(member => member.page) ?? [...known.keys()];
    this.#peers = new Map(urls.map(url => [url, known.get(url) ?? new Source(url)]));
    return [...this.#peers.values()].filter(source => !known.has(source.url));
  }

  #sources() {
    return [this.home, ...this.#peers.values()];
  }

  /** Returns the sources that have ever answered, each node once. */
  #known() {
    const known = this.#sources().filter(source => source.state && source.state.cluster === this.home.state.cluster);
    return known.filter(source => source === known.find(first => first.state.id === source.state.id));
  }

  /** Returns the source that knows most: the leader of the newest term if it answers. */
  best() {
    const rank = ({state}) => 3 * state.term + (state.leader != null) + (state.role === 'LEADER');
    return this.#known().filter(source => source.answers).sort((a, b) => rank(b) - rank(a))[0];
  }

  refusal() {
    return this.#sources().find(source => source.refusal)?.refusal;
  }

  /** Returns the present states of the members that answer. */
  states() {
    return this.#known().filter(source => source.answers).map(source => source.state);
  }

  /** Tells whether a member has answered this page before, and does not now. */
  hasLost(id) {
    return this.#known().some(source => source.state.id === id && !source.answers && !source.refusal);
  }

  /** Returns, for each second up to the newest, the points of all members with the leader's first. */
  seconds() {
    const last = Math.floor(this.best().state.nowMs / 1000);
    const seconds = Array.from({length: WINDOW_S}, (_, i) => ({second: last - WINDOW_S + 1 + i, points: []}));
    for (const source of this.#known()) {
      for (const point of new Map(source.points.map(each => [each.second, each])).values()) {
        seconds[point.second - seconds[0].second]?.points[point.leads ? 'unshift' : 'push'](point);
      }
    }
    return seconds.slice(Math.min(WINDOW_S - 30, Math.max(0, seconds.findIndex(each => each.points.length))));
  }

  /** Returns the last terms that had a leader, oldest first, each as the first member to learn of it saw it. */
  terms() {
    const changes = this.#known().flatMap(source => source.state.leaders).sort((a, b) => a.atMs - b.atMs);
    const first = new Map(changes.filter(change => change.leader >= 0).reverse().map(change => [change.term, change]));
    const terms = [...first.values()].sort((a, b) => a.term - b.term).slice(-MAX_TERMS);
    const {leader, nowMs, leaders} = this.best().state;
    const endMs = leader == null && leaders.at(-1)?.leader < 0 ? leaders.at(-1).atMs : nowMs;
    return terms.map((term, i) => {
      const next = terms[i + 1];
      const untilMs = Math.max(term.atMs, next ? next.atMs - next.leaderlessMs : endMs);
      return {...term, untilMs, nextMs: next?.atMs ?? nowMs};
    });
  }

  /** Returns the events of all members, newest first. An event of the group comes once, and without an id. */
  notes() {
    const seen = new Set();
    return this.#known()
      .flatMap(({state, notes}) => [...state.notes, ...notes].map(note => ({...note, id: state.id})))
      .sort((a, b) => a.atMs - b.atMs)
      .flatMap(note => note.kind !== 'GROUP' ? [note]
        : seen.has(note.text) ? [] : seen.add(note.text) && [{...note, id: null}])
      .reverse();
  }
}
