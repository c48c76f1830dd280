// Draws the run over time: the strip with all of it, and the lanes around the present.

const GUTTER = 36;
const MAX_ARROWS = 2500;
/** By kind of message: the width of its arrow, and its dashes. */
const STROKES = {
  ASK_VOTE: [1.5, [5, 3]], GRANT: [1.5, [2, 2]], DENY: [1, [2, 2]], APPEND: [1.6], ACCEPT: [0.8], REJECT: [1],
  SNAPSHOT: [3], OTHER: [0.8, [8, 2]], ROUTINE: [0.5],
};

function drawOverview({run, theme, time}, lanes) {
  const pen = new Pen($('#overview'));
  const x = moment => pen.width * (moment - run.start) / (run.end - run.start || 1);
  const bar = (from, to, y, height, colour) => pen.box(x(from), y, Math.max(1, x(to) - x(from)), height, colour);
  spans(run.cuts, run.start, run.end, (cut, from, to) => {
    if (cut.links.length) bar(from, to, 0, pen.height, theme.badGround);
  });
  run.phases.forEach((phases, node) => spans(phases, run.start, run.end, ({role, term}, from, to) => {
    const height = role === 'leader' || role === 'down' ? 5 : 1;
    bar(from, to, 10.5 + 6 * node - height / 2, height, role === 'down' ? theme.line : theme.term(term));
  }));
  pen.faded(0.1, () => bar(lanes.from, lanes.to, 0, pen.height, theme.ink));
  pen.box(x(time) - 1, 0, 2, pen.height, theme.ink);
  if (run.violation) pen.box(x(run.violation.time) - 4, 0, 4, pen.height, theme.bad);
}

/** One drawing of the lanes. It remembers what is where, for the pointer. */
class Lanes {
  #pen = new Pen($('#lanes'));
  #targets = [];
  #view;
  #origin;
  #pitch;

  constructor(view) {
    const {axis, zoom, run} = this.#view = view;
    const room = (this.#pen.width - GUTTER - 50) / zoom;
    this.#origin = clamp(axis.place(view.time) - 0.6 * room, 0, Math.max(0, axis.length - room)) - 10 / zoom;
    this.#pitch = (this.#pen.height - 40) / run.nodes.length;
    this.from = this.timeAt(GUTTER);
    this.to = this.timeAt(this.#pen.width);
    this.#drawGround();
    this.#drawArrows();
    run.phases.forEach(phases => spans(phases, this.from, this.to, (...span) => this.#drawPhase(...span)));
    this.#drawMarks();
    this.#drawPresent();
    if (zoom >= 30) this.#labelArrows();
  }

  timeAt(x) {
    return this.#view.axis.time(this.#origin + (x - GUTTER) / this.#view.zoom);
  }

  /** Returns the event of the arrow or mark nearest to a point, if one is near. */
  eventAt(x, y) {
    let nearest, least = 7;
    for (const [event, x1, y1, x2 = x1, y2 = y1] of this.#targets) {
      const dx = x2 - x1, dy = y2 - y1;
      const along = clamp(((x - x1) * dx + (y - y1) * dy) / (dx * dx + dy * dy || 1), 0, 1);
      const distance = Math.hypot(x - x1 - along * dx, y - y1 - along * dy);
      if (distance <= least) [nearest, least] = [event, distance];
    }
    return nearest;
  }

  #x(time) {
    return GUTTER + (this.#view.axis.place(time) - this.#origin) * this.#view.zoom;
  }

  /** Node -1, the whole group, has its marks above the first lane. */
  #y(node) {
    return node < 0 ? 26 : Math.round(22 + (node + 0.5) * this.#pitch);
  }

  #drawGround() {
    const pen = this.#pen, {run, theme, axis, zoom} = this.#view;
    spans(run.cuts, this.from, this.to, ({links}, from, to) => {
      // The smaller side of a partition lacks the most links.
      const lacking = run.nodes.map((name, node) => links.filter(link => link.includes(node)).length);
      lacking.forEach((count, node) => pen.faded(count === Math.max(1, ...lacking) ? 1 : count ? 0.3 : 0, () =>
        pen.box(this.#x(from), this.#y(node) - this.#pitch / 2, this.#x(to) - this.#x(from), this.#pitch,
          theme.badGround)));
    });
    const every = Math.ceil(130 / zoom);
    for (let place = Math.ceil(axis.place(this.from) / every) * every; place <= axis.place(this.to); place += every) {
      const x = this.#x(axis.time(place));
      pen.line(x, 0, x, pen.height, theme.line, 0.5);
      pen.text(run.clock(axis.time(place)), x + 4, pen.height - 9, theme.soft);
    }
  }

  #drawPhase({node, role, term, paused}, from, to) {
    const pen = this.#pen, {theme, run} = this.#view;
    const x = this.#x(from), y = this.#y(node), width = Math.max(1, this.#x(to) - x) + (to === run.end ? 30 : 0);
    const colour = theme.term(term), idle = role === 'down' || paused;
    const labels = role === 'down' ? [role] : [`${paused ? 'paused ' : ''}${role}, term ${term}`, String(term)];
    const label = labels.find(words => pen.widthOf(words) + 10 < width) ?? '';
    if (role === 'follower' && !idle) {
      pen.box(x, y - 1.5, width, 3, colour);
      if (label) pen.box(x + 3, y - 7, pen.widthOf(label) + 6, 14, theme.card);
    } else {
      pen.box(x, y - 8, width, 16, idle ? theme.line : colour);
      if (role !== 'leader' && !idle && width > 2) pen.box(x + 1, y - 7, width - 2, 14, theme.card);
    }
    pen.text(label, x + 6, y + 0.5, idle ? theme.ink : role === 'leader' ? theme.card : colour);
  }

  #drawArrows() {
    const {flights, theme} = this.#view;
    // Only arrows with an end in sight: the others would lie across the lanes and say nothing.
    const inSight = time => time >= this.from && time <= this.to;
    const visible = flights.filter(flight =>
      inSight(flight.time) || (flight.fate === 'ARRIVE' && inSight(flight.until)));
    if (visible.length > MAX_ARROWS) {
      this.#pen.text(`Zoom in to see ${visible.length} messages`, GUTTER + 10, 26, theme.soft);
    } else {
      visible.forEach(flight => this.#drawArrow(flight));
    }
  }

  #drawArrow(flight) {
    const pen = this.#pen, {theme, chosen, run} = this.#view;
    const side = Math.sign(flight.to - flight.from), arrives = flight.fate === 'ARRIVE';
    const edge = (node, time) => at(run.phases[node], time)?.role === 'follower' ? 2 : 8;
    const x1 = this.#x(flight.time), y1 = this.#y(flight.from);
    const x2 = arrives ? this.#x(flight.until) : x1 + 12 + 6 * Math.abs(flight.to - flight.from);
    const y2 = this.#y(flight.to) - side * (arrives ? edge(flight.to, flight.until) : 0.4 * this.#pitch);
    const colour = theme.message(flight), [width, dash] = STROKES[flight.kind];
    const isChosen = chosen?.flight === flight;
    pen.faded(isChosen ? 1 : arrives && x2 - x1 < pen.width / 2 ? 0.85 : 0.35, () =>
      pen.line(x1, y1, x2, y2, colour, width + (isChosen ? 2 : 0), dash));
    if (arrives) {
      const angle = Math.atan2(y2 - y1, x2 - x1), size = 5 + 2 * width;
      const barb = turn => [x2 - size * Math.cos(angle + turn), y2 - size * Math.sin(angle + turn)];
      pen.shape(colour, [x2, y2], barb(0.4), barb(-0.4));
    } else if (flight.fate) {
      pen.cross(x2, y2, theme.bad);
    }
    this.#targets.push([flight.event, x1, y1, x2, y2]);
  }

  /** Names the messages that leave at the present moment, one for each receiver. */
  #labelArrows() {
    const pen = this.#pen, {theme, shown, time} = this.#view;
    const leaving = this.#targets.filter(([event]) => event.flight && event.time === at(shown, time)?.time);
    for (const [event, , y1, x2, y2] of new Map(leaving.map(arrow => [arrow[0].flight.to, arrow])).values()) {
      const width = pen.widthOf(brief(event)) + 6;
      const x = Math.min(x2 + 6, pen.width - width), y = y2 - 14 * Math.sign(y2 - y1);
      pen.box(x, y - 7, width, 14, theme.card);
      pen.text(brief(event), x + 3, y, theme.message(event.flight));
    }
  }

  #drawMarks() {
    const pen = this.#pen, {shown, theme, zoom} = this.#view;
    const marks = shown.slice(lastAtMost(shown, this.from - 1) + 1, lastAtMost(shown, this.to) + 1)
      .filter(({type}) => type === 'FAULT' || (zoom > 1 && (type === 'COMMIT' || type === 'ACTION')));
    const taken = new Map(); // by lane: where the next mark is, at which a label must end
    for (const event of marks.reverse()) {
      const x = this.#x(event.time), y = this.#y(event.node) - 16;
      const colour = {FAULT: theme.bad, COMMIT: theme.term(event.term), ACTION: theme.soft}[event.type];
      const room = (taken.get(event.node) ?? pen.width) - x - 13;
      const labels = event.commit ? [`commit ${event.commit}`, event.commit] : [event.text, event.text.split(',')[0]];
      const label = labels.find(words => pen.widthOf(words) < room);
      if (label) {
        pen.faded(0.85, () => pen.box(x + 5, y - 7, pen.widthOf(label) + 4, 14, theme.card));
        pen.text(label, x + 7, y, colour);
      }
      if (event.type === 'FAULT') pen.shape(colour, [x - 5, y - 4], [x + 5, y - 4], [x, y + 6]);
      else if (event.type === 'COMMIT') pen.shape(colour, [x - 4, y], [x, y - 5], [x + 4, y], [x, y + 5]);
      else pen.circle(x, y, 1.5, colour, colour);
      taken.set(event.node, x);
      this.#targets.push([event, x, y]);
    }
  }

  #drawPresent() {
    const pen = this.#pen, {run, theme, time} = this.#view;
    const x = this.#x(time);
    if (time < run.end) pen.faded(0.4, () => pen.box(x, 0, pen.width, pen.height - 18, theme.card));
    pen.line(x, 0, x, pen.height, theme.ink, 1.5);
    if (run.violation) {
      const end = this.#x(run.violation.time);
      pen.line(end, 0, end, pen.height, theme.bad, 2.5);
      pen.box(end - 32, 0, 64, 18, theme.bad);
      pen.text('violation', end, 9, theme.card, 'center');
    }
    pen.box(0, 0, GUTTER, pen.height, theme.card);
    run.nodes.forEach((name, node) => pen.text(name, 11, this.#y(node), theme.ink));
  }
}
