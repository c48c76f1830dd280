// Lists, finds and explains events.

/** Rows on each side of the present. */
const ROWS = 60;

/** The first pattern that fits an event's type, kind of message and text gives its explanation. */
const EXPLANATIONS = [
  [/^VIOLATION/, 'A check failed here. Step back, or search for the entry or node that it names.'],
  [/^LOSE/, 'The sender is not told of the loss. It sends again when no answer comes.'],
  [/^ELECTED/, 'A majority has voted for this node. Each node votes once in a term, so a term has one leader at most.'],
  [/^COMMIT/, 'A leader may commit an entry of its own term once a majority stores it. That commits all before it.'],
  [/^LEARN/, 'A follower learns what is committed from the leader or from a snapshot, and applies it in order.'],
  [/^ROLE .*pre-candidate|ASK_VOTE .*pre-?vote/i,
    'The node first asks whether it could win. Terms stay as they are, so a node that was cut off deposes no leader.'],
  [/^ROLE .*candidate/, 'The node begins a new term, votes for itself and asks the others for their votes.'],
  [/^ROLE/, 'A node follows when it starts, sees a higher term, hears a leader, or gives up leading.'],
  [/ASK_VOTE/, 'The candidate shows its last entry as index/term. A voter with a newer log refuses.'],
  [/GRANT .*pre-?vote/i, 'This node would vote for the asking one. The answer binds it to nothing.'],
  [/ GRANT /, 'The vote is on disk before it is sent, so the voter keeps it through a crash.'],
  [/ DENY /, 'A node refuses when it has voted in this term, has a newer term or log, or still hears a leader.'],
  [/ APPEND /, 'The follower accepts entries only if it holds the one before them ("prev"). That keeps logs equal.'],
  [/ ACCEPT /, 'The follower stores the log of the leader up to "match". The leader counts these answers to commit.'],
  [/ REJECT /, 'The follower lacks the preceding entry, and the leader goes back; or it knows a higher term.'],
  [/ SNAPSHOT /, 'The leader has dropped entries that the follower lacks, and sends the state that they led to.'],
  [/ ROUTINE .*Hello/, 'A handshake names both incarnations, so messages from before a restart are dropped.'],
  [/ ROUTINE .*Append/, 'Heartbeats keep followers from starting elections, and carry the commit index.'],
  [/TimeoutNow|campaign now/, 'The leader hands over: it asks an up-to-date follower to start an election at once.'],
  [/ReadQuestion|ReadAnswer/, 'A follower asks the leader up to which index it must apply before it serves a read.'],
  [/Readmission/i, 'A node that lost its disk votes again once it holds what a majority of the others has confirmed.'],
  [/truncate/, 'These entries conflict with the log of the leader, which replaces them.'],
  [/ forced up| forces?$/, 'The disk has made these entries durable: they survive a crash.'],
  [/^FAULT .*(crash|killed|power)/, 'The node loses its memory, and may lose entries that it had not forced to disk.'],
  [/^FAULT .*(partition|isolated|bridge|hear|cut to)/, 'Only a side with a majority can elect a leader and commit.'],
  [/^FAULT .*pauses/, 'The process stands still. It may wake up as the leader of a term that is over.'],
];

/** Of several events at one moment, the type that comes first here is explained. */
const PROMINENCE = ['VIOLATION', 'FAULT', 'ELECTED', 'ROLE', 'COMMIT', 'SEND', 'ARRIVE', 'LOSE', 'LEARN', 'ACTION',
  'DETAIL'];

/** Leaves out rounds and digests, which tooltips show and the search finds. */
const brief = ({text}) => text.replace(/ round=-?\d+|:[0-9a-f]{12,16}\b/g, '');

function explain({type, flight, text}) {
  return EXPLANATIONS.find(([pattern]) => pattern.test(`${type} ${flight?.kind} ${text}`))?.[1] ?? '';
}

/** Returns the events that contain all words. Numbers match as a whole: 7/2 does not find 17/25. */
function search(run, query) {
  const patterns = query.trim().replaceAll('->', '→')
    .split(/(?<!term)\s+/) // "term 5" is one word, and also finds "term=5"
    .map(word => word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&').replace(/\s/, '[ =]'))
    .map(word => new RegExp(word.replace(/^\d/, '\\b$&').replace(/\d$/, '$&(?!\\d)'), 'i'));
  return run.events.filter(({who, text}) => patterns.every(pattern => pattern.test(`${who} ${text}`)));
}

function drawStory({run, shown, chosen, time}) {
  const last = lastAtMost(shown, time);
  const present = shown.slice(lastAtMost(shown, shown[last]?.time - 1) + 1, last + 1);
  const event = chosen ?? PROMINENCE.map(type => present.find(one => one.type === type)).find(Boolean);
  const told = run.stories.filter(story => story.time === at(run.stories, time)?.time);
  const explained = event ? [element('b', {}, `${event.who} ${brief(event)}`), explain(event)] : [];
  $('#story').replaceChildren(element('div', {}, element('i', {}, told.map(story => story.text).join(' '))),
    ...explained);
}

function drawEvents({run, theme, shown, matches, chosen, time}, choose) {
  const listed = matches ?? shown;
  const middle = chosen ? lastAtMost(listed, chosen.number, event => event.number) : lastAtMost(listed, time);
  const first = Math.max(0, middle - ROWS), present = chosen?.time ?? at(shown, time)?.time;
  const rows = listed.slice(first, middle + ROWS).map(event => {
    const row = element('li', {className: event.type, title: event.text, onclick: () => choose(event)},
      element('time', {}, run.number(event.time)), element('b', {}, event.who), element('span', {}, brief(event)));
    row.classList.toggle('now', event.time === present);
    row.classList.toggle('future', event.time > time);
    row.classList.toggle('chosen', event === chosen);
    if (event.term) row.style.setProperty('--term', theme.term(event.term));
    return row;
  });
  const more = (event, words) => event ? element('li', {className: 'more', onclick: () => choose(event)}, words) : '';
  const list = $('#events');
  list.replaceChildren(more(listed[first - 1], 'earlier'), ...rows, more(listed[middle + ROWS], 'later'));
  list.scrollTop = (rows[middle - first]?.offsetTop ?? 0) - list.clientHeight * 0.6;
  $('#found').value = !matches ? '' : chosen && listed[middle] === chosen ? `${middle + 1} of ${matches.length}`
    : `${matches.length} found`;
}
