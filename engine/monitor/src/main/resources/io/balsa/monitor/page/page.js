// Shows the cluster, once a second.
import {DECADES, LINEAR, chart} from './charts.js';
import {Cluster} from './cluster.js';
import {UNKNOWN, age, bytes, clock, compact, count, element, fill, nanos} from './format.js';

const STAGES = {
  queue: ['Queue', 'from the caller to the Raft loop'],
  send: ['Send', 'from the append to the network'],
  force: ['Leader disk', 'from the append to the leader’s disk'],
  follower_force: ['Follower disk', 'from arrival to the slowest follower’s disk'],
  commit: ['Commit', 'from the append to a majority'],
  apply: ['Apply', 'from the commit to the result'],
  answer: ['Answer', 'completing the caller'],
  total: ['Total', 'from the proposal to its answer'],
};
const DISK_FULL = 'disk is full';
const NOTE_TONES = {TROUBLE: 'bad', RELIEF: 'good'};
const $ = selector => document.querySelector(selector);
const percent = share => `${100 * Math.max(0, Math.min(1, share || 0))}%`;
const bar = (tone, ...shares) =>
  element(`div.bar.${tone}`, {}, shares.map(share => element('i', {style: {width: percent(share)}})));
const logLine = (atMs, ...rest) => element('li', {}, element('span.muted', {}, clock(atMs)), rest);
const orElse = (items, text) => items.length ? items : element('li.muted', {}, text);

const cluster = new Cluster();
const showThroughput = chart($('#throughput'), ['log entries', 'Raft reads'], count, compact, LINEAR);
const showLatency = chart($('#latency'), ['p50', 'p99'], nanos, nanos, DECADES);
let chosenStage = 'total';

/** Judges a member by its own answer, if there is one, and by what the best informed member says of it. */
function judge(member, best) {
  const own = cluster.states().find(state => state.id === member.id);
  const troubles = [...new Set([member.why, ...own?.troubles ?? []].filter(Boolean))];
  if (own?.store?.full) troubles.push('store is full');
  if (own && !own.health.ready && !troubles.length) troubles.push(own.health.reason);
  if (own && own.leader == null && !troubles.length) troubles.push('no leader');
  const diskIsFull = troubles.includes(DISK_FULL);
  const leaderJudges = best.role === 'LEADER';
  if (!own && (leaderJudges ? member.silent : cluster.hasLost(member.id) || (best.leader == null && member.page))) {
    return {member, lost: true, tone: 'bad', text: `lost: ${leaderJudges ? member.why : 'does not answer'}`};
  }
  if (troubles.length) {
    return {member, own, diskIsFull, tone: own && !own.health.live ? 'bad' : 'warn', text: troubles.join('; ')};
  }
  if (!own && cluster.hasLost(member.id)) return {member, tone: 'warn', text: 'no answer to this page'};
  return own || leaderJudges ? {member, own, tone: 'good', text: 'in step'}
    : {member, tone: '', text: member.page ? 'no answer to this page' : 'not known to this node'};
}

function showVerdict(tone, verdict, detail) {
  $('#verdict').className = tone;
  fill($('#verdict'), verdict);
  fill($('#detail'), detail);
  document.title = `${verdict} · ${cluster.home.state?.name || 'Balsa'}`;
}

/** Stands apart from the members' troubles, since a comparison without a hash blames nobody. */
function showDifference(difference) {
  $('#difference').hidden = !difference;
  fill($('#difference'), difference && `Warning: ${difference}.`);
}

function showSummary(best, rows, difference) {
  const leads = `Node ${best.leader} leads in term ${best.term}`;
  const troubled = rows.filter(row => row.tone && row.tone !== 'good');
  const describe = some => some.map(row => `Node ${row.member.id}${row.lost ? ' is' : ':'} ${row.text}.`).join(' ');
  const voters = rows.filter(row => row.member.votes);
  const majority = Math.floor(voters.length / 2) + 1;
  const leader = rows.find(row => row.member.id === best.leader);
  const lost = rows.filter(row => row.lost).map(row => `node ${row.member.id}`);
  const losses = lost.length ? ` Lost: ${lost.join(', ')}.` : '';
  if (best.leader == null) {
    showVerdict('bad', 'No leader: writes and linearizable reads are refused',
      `An election needs ${majority} of ${voters.length} voters.${losses}`);
  } else if (leader?.diskIsFull) {
    showVerdict('bad', 'The leader’s disk is full: writes are refused', describe(troubled));
  } else if (best.store?.full) {
    showVerdict('bad', 'The store is full: writes that add data are refused',
      `Reads and deletes go on. Delete keys, or give the nodes more heap. ${leads}.${losses}`);
  } else if (leader?.lost) {
    showVerdict('warn', `The leader, node ${best.leader}, does not answer`, describe(troubled));
  } else if (troubled.length) {
    // The trouble comes first, since a tab shows only the start of its title.
    const ids = troubled.filter(row => row.lost || !lost.length).map(row => row.member.id);
    const who = ids.length > 1 ? `Nodes ${ids.join(', ')} are` : `Node ${ids[0]} is`;
    showVerdict('warn', `${who} ${lost.length ? 'lost' : 'in trouble'}. ${leads}`, describe(troubled));
  } else if (difference) {
    showVerdict('warn', `The members’ states differ. ${leads}`, 'All members go on serving.');
  } else if (best.role !== 'LEADER') {
    showVerdict('', leads, `As node ${best.id} sees it. The leader’s own page shows all members.`);
  } else {
    showVerdict('good', leads, rows.length > 1 ? `All ${rows.length} members are in step.` : 'It is the only member.');
  }
}

/** Shows keys and fill as the best informed member has them, and the clients of all that answer. */
function showStore({store}) {
  $('#store').hidden = !store;
  if (!store) return;
  const share = store.bytes / store.limit;
  const tone = store.full ? 'bad' : share > 0.9 ? 'warn' : 'good';
  const states = cluster.states();
  const clients = states.reduce((sum, state) => sum + (state.store?.clients ?? 0), 0);
  const noun = (number, one) => number === 1 ? one : `${one}s`;
  const figure = (selector, value, ...rest) => element(selector, {}, element('b', {}, value), ...rest);
  fill($('#store'),
    figure('div', count(store.keys), noun(store.keys, 'key')),
    figure('div', count(clients), `${noun(clients, 'connection')} at ${states.length} ${noun(states.length, 'node')}`),
    figure(`div.fill.${tone}`, `${Math.round(100 * share)}%`, `full: ${bytes(store.bytes)} of ${bytes(store.limit)}`,
      bar(tone, share)));
}

function noteLine(note) {
  return logLine(note.atMs, element('span.who', {}, note.id == null ? 'Group' : `Node ${note.id}`),
    element(`p.state.${NOTE_TONES[note.kind] ?? ''}`, {}, note.text));
}

function spaceCell(label, space, describe) {
  const share = space?.used / space?.size;
  return element('td', {'data-label': label, title: space && `${bytes(space.used)} of ${bytes(space.size)} used`},
    space ? [describe(space), bar(share > 0.9 ? 'warn' : '', share)] : UNKNOWN);
}

function memberRow({member, own, lost, tone, text}, best) {
  const role = member.id === best.leader && !lost ? 'leader' : !member.votes ? 'learner'
    : own?.role.toLowerCase().replace('_', '-') ?? (tone === 'good' ? 'follower' : 'voter');
  const number = (label, value, note) =>
    element('td.number', {'data-label': label}, count(value), note && element('small', {}, note));
  const snapshot = own?.snapshot;
  return element('tr', {id: `node-${member.id}`},
    element('td', {}, element('a', {href: member.page}, element('b', {}, `Node ${member.id}`)),
      element(`span.role.${role}`, {}, role), element('small', {}, member.address)),
    element(`td.state.${tone}`, {}, text),
    number('Term', own?.term),
    number('Applied', own?.applied),
    number('Lag', own?.leader != null ? Math.max(member.lag ?? 0, own.commit - own.applied) : member.lag),
    number('Snapshot', snapshot?.index || null,
      snapshot?.writing ? 'writing' : snapshot?.atMs && `${age(own.nowMs - snapshot.atMs)} ago`),
    spaceCell('Disk', own?.disk, disk => `${bytes(disk.size - disk.used)} free`),
    spaceCell('Heap', own?.heap, heap => bytes(heap.used)));
}

function showCharts() {
  const seconds = cluster.seconds();
  const times = seconds.map(each => each.second);
  const series = pick => seconds.map(({points}) => points.length ? pick(points) ?? null : null);
  const slowest = points => points.map(point => point.stages[chosenStage]).sort((a, b) => b[1] - a[1])[0];
  showThroughput([times, series(points => points[0].entries),
    series(points => points.reduce((sum, point) => sum + point.reads, 0))]);
  showLatency([times, series(points => slowest(points)?.[0]), series(points => slowest(points)?.[1])]);
  fill($('#stage'), STAGES[chosenStage][1]);
}

function showStages() {
  const measured = cluster.states()
    .flatMap(state => state.stages.filter(stage => (state.role === 'LEADER') !== (stage.name === 'follower_force')))
    .sort((a, b) => b.p99Ns - a.p99Ns);
  const decades = ns => Math.log10(Math.max(1, ns / 1000));
  const place = ns => decades(ns) / Math.max(3, Math.ceil(decades(measured[0].p99Ns)));
  for (const [name, [label]] of Object.entries(STAGES)) {
    const stage = measured.find(each => each.name === name);
    const style = stage && {left: percent(place(stage.p50Ns)), right: percent(1 - place(stage.p99Ns))};
    $(`#stage-${name}`).setAttribute('aria-pressed', name === chosenStage);
    fill($(`#stage-${name}`), element('span', {}, label), element('span.range', {}, stage && element('i', {style})),
      element('span', {}, nanos(stage?.p50Ns)), element('span', {}, nanos(stage?.p99Ns)));
  }
}

function showElections(best) {
  const terms = cluster.terms();
  const fromMs = terms[0]?.atMs ?? best.nowMs;
  const share = ms => ms / Math.max(1, best.nowMs - fromMs);
  const span = (tone, startMs, endMs, title) => element(`span.${tone}`,
    {title, style: {left: percent(share(startMs - fromMs)), width: percent(share(endMs - startMs))}},
    share(endMs - startMs) > 0.2 && title);
  const gap = wholeMs => wholeMs > 0 ? nanos(1e6 * wholeMs) : 'less than 1 ms';
  const ids = new Set([...best.members.map(member => member.id), ...terms.map(term => term.leader)]);
  fill($('#timeline'), [...ids].flatMap(id => [
    element('small', {}, `Node ${id}`),
    element('div.lane', {}, terms.filter(term => term.leader === id).flatMap(term => [
      span('', term.atMs, term.untilMs, `term ${term.term}`),
      term.nextMs > term.untilMs && span('bad', term.untilMs, term.nextMs, 'election')])),
  ]), element('small.ends', {}, element('span', {}, clock(fromMs)), element('span', {}, 'now')));
  fill($('#elections'), orElse(terms.map((term, i) => logLine(term.atMs,
    element('p', {}, `Node ${term.leader} leads term ${term.term}`,
      i > 0 && element('span.muted', {}, `, elected ${gap(term.leaderlessMs)} after the loss was noticed`))))
    .reverse(), 'No leader has been elected yet.'));
}

function jobRow(job) {
  const tone = {running: 'good', failed: 'bad'}[job.state] ?? '';
  const time = job.state !== 'running' ? `${job.state} after ${age(job.ageMs)}`
    : `running for ${age(job.ageMs)}${job.etaMs > 0 ? `, about ${age(job.etaMs)} left` : ''}`;
  return element('li', {},
    element('div', {}, element('b', {}, job.name), element('span.role', {}, job.id), element('small', {}, time)),
    job.phases.map(phase => element('div', {}, `${phase.name} ${count(phase.done)} of ${count(phase.tasks)}`,
      element('span.muted', {}, phase.running && ` · ${phase.running} running`,
        phase.failures && ` · ${phase.failures} failed`),
      bar(tone, phase.done / phase.tasks, phase.running / phase.tasks))),
    job.message && element(`p.state.${job.state === 'running' ? 'warn' : tone}`, {}, job.message));
}

function workerRow({name, running, failed, silentMs}) {
  const silent = silentMs > 3000;
  return element('li', {}, element(`p.state.${failed || silent ? 'warn' : 'good'}`, {}, element('b', {}, name),
    element('span.muted', {}, running ? ` · ${count(running)} running` : ' · idle',
      failed && ` · ${count(failed)} failed`, silent && ` · silent for ${age(silentMs)}`)));
}

function show() {
  const source = cluster.best();
  const refusal = source ? null : cluster.refusal();
  const needsLogin = refusal?.status === 401;
  $('#login').hidden = !needsLogin;
  $('main').hidden = needsLogin || !cluster.home.state;
  $('main').classList.toggle('stale', !source);
  const difference = source?.state.stateDifference;
  showDifference(difference);
  if (needsLogin) {
    const wrong = refusal.login != null;
    showVerdict(wrong ? 'bad' : '', 'Sign in', wrong ? 'Wrong user or password.' : 'Use any user of this cluster.');
  } else if (!source) {
    showVerdict('bad', 'No member answers', refusal?.text ?? 'The page keeps trying.');
  } else {
    const best = source.state;
    const rows = best.members.map(member => judge(member, best));
    fill($('#cluster'), 'cluster ', best.name && [element('b', {}, best.name), ' · '], best.cluster);
    $('#metrics').href = `${(cluster.home.answers ? cluster.home : source).url}metrics`;
    showSummary(best, rows, difference);
    showStore(best);
    fill($('#members'), rows.map(row => memberRow(row, best)));
    showCharts();
    showStages();
    showElections(best);
    $('#jobs-section').hidden = !best.jobs;
    fill($('#jobs'), orElse((best.jobs ?? []).map(jobRow).reverse(), 'No job has been submitted.'));
    $('#workers-section').hidden = !best.workers;
    fill($('#workers'), orElse((best.workers ?? []).map(workerRow), 'The service has no worker.'));
    fill($('#events'), orElse(cluster.notes().map(noteLine), 'None so far.'));
  }
}

for (const [name, [, title]] of Object.entries(STAGES)) {
  $('#stages').appendChild(element('button', {id: `stage-${name}`, title})).addEventListener('click', () => {
    chosenStage = name;
    show();
  });
}

/** Shows the answers of one round together, and does not wait long for a member that hangs. */
async function poll() {
  if (document.hidden) return;
  await Promise.race([cluster.ask(), new Promise(resolve => setTimeout(resolve, 600))]);
  if (cluster.home.settled) show();
}

/** Members take their readings at full seconds. Asking between two gets the same second from all. */
function pollEachSecond() {
  setTimeout(pollEachSecond, 1300 - Date.now() % 1000);
  poll();
}

$('#login').addEventListener('submit', event => {
  event.preventDefault();
  const {user, password} = event.target.elements;
  const utf8 = new TextEncoder().encode(`${user.value}:${password.value}`);
  cluster.signIn(`Basic ${btoa(String.fromCharCode(...utf8))}`);
  password.value = '';
  poll();
});
document.addEventListener('visibilitychange', poll);
pollEachSecond();
