// Draws the group at the present moment: the ring with the messages under way, and the logs.

function drawRing({run, theme, axis, flights, time}) {
  const pen = new Pen($('#ring'));
  const size = run.nodes.length, radius = size > 7 ? 15 : 19;
  const places = run.nodes.map((name, node) => {
    const angle = 2 * Math.PI * node / size, reach = size > 1 ? 82 : 0;
    return [pen.width / 2 + reach * Math.sin(angle), pen.height / 2 + 2 - reach * Math.cos(angle)];
  });
  const between = (from, to, share) => places[from].map((start, i) => start + (places[to][i] - start) * share);
  places.forEach((one, i) => places.slice(0, i).forEach(other => pen.line(...one, ...other, theme.line)));
  for (const [from, to] of at(run.cuts, time)?.links ?? []) {
    pen.line(...between(from, to, 0.5), ...places[to], theme.bad, 1.5, [3, 3]);
  }
  for (const flight of flights.filter(one => one.time <= time && time < one.until)) {
    const left = axis.place(flight.time);
    const share = (axis.place(time) - left) / (axis.place(flight.until) - left || 1);
    const margin = (radius + 6) / Math.hypot(...places[flight.from].map((start, i) => start - places[flight.to][i]));
    const way = margin + (1 - 2 * margin) * share * (flight.fate === 'ARRIVE' ? 1 : 0.5);
    const isAnswer = ['GRANT', 'DENY', 'ACCEPT', 'REJECT'].includes(flight.kind), colour = theme.message(flight);
    pen.circle(...between(flight.from, flight.to, way), flight.kind === 'ROUTINE' ? 1.5 : 3.5,
      isAnswer ? theme.card : colour, colour);
  }
  for (const state of run.statesAt(time)) {
    const {node, role, term, paused} = state, [x, y] = places[node];
    const colour = role === 'down' ? theme.line : theme.term(term), ink = role === 'leader' ? theme.card : theme.ink;
    pen.circle(x, y, radius, role === 'leader' || role === 'down' ? colour : theme.card, colour, state.voter ? 3 : 1,
      role.endsWith('candidate') ? [5, 3] : []);
    pen.text(run.nodes[node], x, y - 6, ink, 'center');
    pen.text(`t${term}`, x, y + 7, ink, 'center');
    const label = paused ? 'paused' : role === 'candidate' ? `votes: ${run.votesOf(state, time)}` : role;
    const outwards = y < pen.height / 2 ? -1 : 1;
    if (label !== 'follower') pen.text(label, x, y + (radius + 10) * outwards, theme.ink, 'center');
  }
}

const KEPT = {
  snapshot: 'in a snapshot', committed: 'committed', durable: 'on disk, not known here to be committed',
  memory: 'in memory only',
};

function logCell(theme, state, index, entry, leaders) {
  if (index <= state.base) return element('td', {className: 'snapshot', title: `${index}: ${KEPT.snapshot}`});
  if (!entry) return element('td');
  const kept = index <= state.commit ? 'committed' : index <= state.durable ? 'durable' : 'memory';
  const cell = element('td', {className: kept, title: `${index}/${entry.term} ${entry.label}\n${KEPT[kept]}`},
    entry.term);
  cell.style.setProperty('--term', theme.term(entry.term));
  cell.classList.toggle('members', entry.label.startsWith('members'));
  cell.classList.toggle('conflict', Boolean(leaders) && (leaders.term !== entry.term || leaders.label !== entry.label));
  return cell;
}

function logHeading(run, state, verdict) {
  const name = run.nodes[state.node];
  const vote = !state.voter ? ', non-voter' : state.votedFor < 0 ? '' : `, voted ${run.nodes[state.votedFor]}`;
  const log = `${state.role === 'down' ? 'last index' : `commit ${state.commit} of`} ${run.lastIndex(state)}`;
  return element('th', {className: new RegExp(`\\b${name}\\b`).test(verdict) ? 'blamed' : ''},
    element('b', {}, name), ` ${state.role}, term ${state.term}`,
    element('small', {}, log + vote));
}

/** Draws each log as one bar, pale where it is not known to be committed, and marks the part that the table shows. */
function drawWholeLogs(run, theme, states, longest, first, columns) {
  const pen = new Pen($('#whole'));
  if (longest < columns) return;
  const x = index => Math.round(pen.width * index / (longest + 1));
  pen.box(x(first - 1), 0, Math.max(2, x(columns)), pen.height, theme.line);
  for (const state of states) {
    for (const {index, term} of run.logOf(state, 1).values()) {
      const width = x(index) - x(index - 1);
      if (!width) continue;
      pen.faded(index <= Math.max(state.commit, state.base) ? 1 : 0.5, () =>
        pen.box(x(index - 1), 2 + 6 * state.node, width, 5, theme.term(term)));
    }
  }
}

/** Shows the indexes that the reader chose, else those of the chosen event, else the end of the leader's log. */
function drawLogs({run, theme, time, chosen, firstIndex}) {
  const states = run.statesAt(time);
  const columns = Math.max(3, Math.floor(($('#logs').clientWidth - 214) / 30));
  const leader = states.filter(state => state.role === 'leader').sort((a, b) => b.term - a.term)[0];
  const longest = Math.max(...states.map(state => run.lastIndex(state)));
  const verdict = time === run.violation?.time ? run.violation.text : '';
  const named = Number((verdict || chosen?.text)?.match(/(?<=index |entry )\d+|\d+(?=\/\d)/)?.[0]);
  const most = Math.max(1, longest - columns + 2);
  const usual = (leader ? run.lastIndex(leader) : longest) - columns + 3;
  const first = clamp(firstIndex ?? (named < usual + 2 || named >= usual + columns ? named - (columns >> 1) : usual),
    1, most);
  const indexes = Array.from({length: columns}, (unused, i) => first + i);
  const leaders = leader ? run.logOf(leader, Math.max(first, leader.base + 1)) : new Map();
  Object.assign($('#indexes'), {max: most, value: first}).style.visibility = most > 1 ? 'visible' : 'hidden';
  drawWholeLogs(run, theme, states, longest, first, columns);
  $('thead').replaceChildren(element('tr', {}, element('th', {}, 'log index'),
    ...indexes.map(index => element('th', {className: verdict && index === named ? 'blamed' : ''}, index))));
  $('tbody').replaceChildren(...states.map(state => {
    const log = run.logOf(state, first);
    return element('tr', {className: state.role}, logHeading(run, state, verdict),
      ...indexes.map(index => logCell(theme, state, index, log.get(index), leaders.get(index))));
  }));
}
