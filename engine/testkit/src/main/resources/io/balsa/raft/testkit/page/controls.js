// Holds what the reader has chosen, and connects it to buttons, keys and pointer.

const run = await Run.unpack($('#run').textContent).catch(error => {
  $('#title').textContent = `This page is damaged, or the browser is too old: ${error}`;
  throw error;
});
/** The zoom is in pixels for each unit of the axis. */
const view = {run, theme: readTheme(), time: run.start, zoom: 9};
let lanes, animation, linkTimer;

function drawMoving() {
  lanes = new Lanes(view);
  drawOverview(view, lanes);
  drawRing(view);
  $('#clock').value = run.clock(view.time);
}

function draw() {
  drawLogs(view);
  drawStory(view);
  drawEvents(view, choose);
  drawMoving();
}

function layOut() {
  const all = $('#routine').checked;
  view.shown = run.events.filter(event => all || !event.routine);
  view.flights = run.flights.filter(flight => all || !flight.event.routine);
  view.axis = new Axis(run, view.shown, $('#linear').checked);
}

function goTo(time, chosen) {
  cancelAnimationFrame(animation);
  animation = undefined;
  $('#play').textContent = 'Play';
  Object.assign(view, {time: clamp(time, run.start, run.end), chosen, firstIndex: undefined});
  draw();
  clearTimeout(linkTimer); // browsers limit how often the address may change
  linkTimer = setTimeout(() => history.replaceState(null, '', `#t=${Math.floor(view.time)}`), 200);
}

function choose(event) {
  if (event?.routine && !$('#routine').checked) $('#routine').click();
  if (event) goTo(event.time, event);
}

function neighbour(items, backwards) {
  return backwards ? at(items, Math.ceil(view.time) - 1) : items[lastAtMost(items, view.time) + 1];
}

function step(backwards) {
  goTo(neighbour(view.axis.moments, backwards)?.time ?? view.time);
}

function jump(type, backwards) {
  const events = run.ofType(type);
  choose(neighbour(events, backwards) ?? events.at(backwards ? -1 : 0));
}

function nextMatch(backwards) {
  const matches = view.matches ?? [], position = matches.indexOf(view.chosen);
  choose((position < 0 ? neighbour(matches, backwards) : matches[position + (backwards ? -1 : 1)])
    ?? matches.at(backwards ? -1 : 0));
}

function zoomBy(factor) {
  view.zoom = clamp(view.zoom * factor, Math.min(9, (lanesWidth() / view.axis.length)), 400);
  drawMoving();
}

const lanesWidth = () => $('#lanes').clientWidth - GUTTER - 50;
const timeAhead = units => view.axis.time(view.axis.place(view.time) + units);

function playOrPause() {
  if (animation) return goTo(view.time);
  goTo(view.time < run.end ? view.time : run.start);
  $('#play').textContent = 'Pause';
  let lastFrame;
  animation = requestAnimationFrame(function frame(now) {
    const seconds = Math.min(0.25, (now - (lastFrame ?? now)) / 1000), before = at(run.events, view.time);
    lastFrame = now;
    view.time = timeAhead(seconds * $('#speed').value * (run.timed ? 8 : 0.8));
    if (view.time >= run.end) return goTo(run.end);
    if (at(run.events, view.time) === before) drawMoving(); else draw();
    animation = requestAnimationFrame(frame);
  });
}

function showTip(pointer) {
  const event = lanes.eventAt(pointer.offsetX, pointer.offsetY), tip = $('#tip');
  tip.hidden = !event;
  if (!event) return;
  const fate = event.flight && ({ARRIVE: `, arrives at ${run.clock(event.flight.until)}`, LOSE: ', lost'}[
    event.flight.fate] ?? ', still under way at the end');
  tip.textContent = `${event.who} ${event.text}\n${run.clock(event.time)}${fate ?? ''}`;
  tip.style.left = `${clamp(pointer.clientX + 12, 0, innerWidth - 330)}px`;
  tip.style.top = `${pointer.clientY + 16}px`;
}

function connectPointer() {
  const strip = $('#overview'), canvas = $('#lanes');
  strip.onpointerdown = strip.onpointermove = pointer => {
    if (pointer.buttons) goTo(run.start + (run.end - run.start) * pointer.offsetX / strip.clientWidth);
  };
  let drag;
  canvas.onpointerdown = pointer => {
    canvas.setPointerCapture(pointer.pointerId);
    drag = {x: pointer.clientX, place: view.axis.place(view.time)};
  };
  canvas.onpointermove = pointer => {
    if (!drag) return showTip(pointer);
    drag.moved ||= Math.abs(pointer.clientX - drag.x) > 4;
    if (drag.moved) goTo(view.axis.time(drag.place + (drag.x - pointer.clientX) / view.zoom));
  };
  canvas.onpointerup = pointer => {
    const event = lanes.eventAt(pointer.offsetX, pointer.offsetY);
    if (drag && !drag.moved) goTo(event?.time ?? lanes.timeAt(pointer.offsetX), event);
  };
  canvas.onlostpointercapture = canvas.onpointerleave = () => {
    drag = undefined;
    $('#tip').hidden = true;
  };
  canvas.addEventListener('wheel', wheel => {
    wheel.preventDefault();
    if (wheel.ctrlKey || wheel.metaKey) zoomBy(Math.exp(-wheel.deltaY / 300));
    else goTo(timeAhead((wheel.deltaX + wheel.deltaY) / view.zoom));
  }, {passive: false});
}

/** Key, button and action. */
const COMMANDS = [
  [' ', '#play', playOrPause],
  ['arrowright', '#step', () => step(false)],
  ['arrowleft', '#back', () => step(true)],
  ['home', '#first', () => goTo(run.start)],
  ['end', null, () => goTo(run.end)],
  ['l', '#leader', input => jump('ELECTED', input.shiftKey)],
  ['f', '#fault', input => jump('FAULT', input.shiftKey)],
  ['v', '#violation', () => choose(run.violation)],
  ['+', '#in', () => zoomBy(2)],
  ['-', '#out', () => zoomBy(0.5)],
  ['/', null, () => $('#search').focus()],
  ['?', '#help', () => $('#guide').showModal()],
];

function onKey(key) {
  if (key.target === $('#search') && key.key === 'Enter') nextMatch(key.shiftKey);
  const isTaken = key.ctrlKey || key.metaKey || key.altKey || $('#guide').open
    || key.target.matches(key.key === ' ' ? 'input, select' : '#search, #indexes, select');
  const command = COMMANDS.find(([name]) => name === key.key.toLowerCase());
  if (command && !isTaken) {
    key.preventDefault();
    command[2](key);
  }
}

function connectControls() {
  COMMANDS.filter(([, button]) => button).forEach(([, button, action]) => $(button).onclick = action);
  const redrawAfter = change => input => {
    change(input.target.value);
    draw();
  };
  $('#routine').onchange = $('#linear').onchange = redrawAfter(layOut);
  $('#search').oninput = redrawAfter(query => view.matches = query.trim() ? search(run, query) : undefined);
  $('#indexes').oninput = redrawAfter(index => view.firstIndex = Number(index));
  matchMedia('(prefers-color-scheme: dark)').onchange = redrawAfter(() => view.theme = readTheme());
  addEventListener('keydown', onKey);
  addEventListener('resize', draw);
  addEventListener('hashchange', followLink);
}

function followLink() {
  goTo(Number(location.hash.match(/^#t=(\d+)$/)?.[1] ?? run.violation?.time ?? run.start));
}

function describeRun() {
  const count = (number, noun) => `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;
  const leaders = run.ofType('ELECTED').length, faults = run.ofType('FAULT').length;
  document.title = $('#title').textContent = run.title;
  document.body.style.setProperty('--nodes', run.nodes.length);
  $('#summary').textContent = [count(run.nodes.length, 'node'), count(leaders, 'leader'), count(faults, 'fault'),
    count(run.ofType('SEND').length, 'message'), run.timed ? `${(run.end / 1e9).toFixed(2)} s` : count(run.end, 'step'),
  ].join(' · ') + (run.dropped ? ` · ${count(run.dropped, 'earlier event')} left out (-Dbalsa.pages.events)` : '');
  $('#about').textContent = run.about;
  $('#violation').hidden = !run.violation;
  $('#verdict').textContent = run.violation?.text ?? '';
  $('#leader').disabled = !leaders;
  $('#fault').disabled = !faults;
  document.querySelectorAll('.timed').forEach(control => control.hidden = !run.timed);
}

describeRun();
layOut();
view.zoom = clamp(lanesWidth() / view.axis.length, run.timed ? 9 : 36, 120);
connectPointer();
connectControls();
followLink();
