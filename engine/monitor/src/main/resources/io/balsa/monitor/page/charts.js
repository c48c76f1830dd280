// Draws two series over time with uPlot. The figures above show the newest second, or the one under the pointer.
import {clock, element, fill} from './format.js';

const HEIGHT = 140;
const color = (name, alpha = '') => () => getComputedStyle(document.body).getPropertyValue(name).trim() + alpha;

export const LINEAR = {range: (_, min, max) => [0, Math.max(4, 1.1 * max)]};
/** Shows nanoseconds by decades, so that one stall does not flatten the rest. */
export const DECADES = {
  distr: 3,
  range: (_, min, max) => max > 0 ? [Math.floor(Math.log10(min)), Math.floor(Math.log10(max)) + 1].map(n => 10 ** n)
    : [1e5, 1e7],
};
const powersOfTen = (self, axis, min, max) =>
  Array.from({length: Math.round(Math.log10(max / min)) + 1}, (_, n) => min * 10 ** n);

/** Returns the function that shows new data: [seconds, first series, second series]. */
export function chart(parent, labels, formatFigure, formatTick, scale) {
  const figures = parent.appendChild(element('div.figures'));
  const showFigures = ({data, cursor}) => fill(figures, labels.map((label, i) =>
    element('span', {}, element('b', {}, formatFigure(data[i + 1].at(cursor.idx ?? -1))), label)));
  const axis = {
    stroke: color('--muted'),
    font: `11px ${getComputedStyle(document.body).fontFamily}`,
    ticks: {show: false},
    grid: {stroke: color('--line'), width: 1},
  };
  // A value between two gaps has no line, so it gets a dot.
  const isolated = ({data}, series) => data[series]
    .flatMap((value, i, all) => value != null && all[i - 1] == null && all[i + 1] == null ? [i] : []);
  const line = name => ({stroke: color(name), width: 1.5, points: {show: false, filter: isolated, size: 4, width: 2}});
  const plot = new uPlot({
    width: 300,
    height: HEIGHT,
    padding: [8, 2, 0, 0],
    legend: {show: false},
    cursor: {y: false, drag: {x: false}, sync: {key: 'time'}},
    scales: {y: scale},
    series: [{}, {...line('--good'), fill: color('--good', '1a')}, line('--second')],
    axes: [
      {
        ...axis, size: 22, space: 80, grid: {show: false},
        values: (self, ticks) => ticks.map(tick => // a label at the right edge would be cut off
          self.valToPos(self.scales.x.max, 'x') - self.valToPos(tick, 'x') < 24 ? '' : clock(1000 * tick).slice(-8)),
      },
      {
        ...axis, size: 48, space: 26, values: (_, ticks) => ticks.map(tick => formatTick(tick)),
        ...scale === DECADES && {splits: powersOfTen, filter: (_, ticks) => ticks},
      },
    ],
    hooks: {setCursor: [showFigures], setData: [showFigures]},
  }, [[], [], []], parent);
  new ResizeObserver(() => parent.clientWidth && plot.setSize({width: parent.clientWidth, height: HEIGHT}))
    .observe(figures);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => plot.redraw());
  return data => plot.setData(data);
}
