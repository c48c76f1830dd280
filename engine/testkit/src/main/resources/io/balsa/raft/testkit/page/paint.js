// Colours, elements and strokes that all parts of the page use.

const $ = selector => document.querySelector(selector);

function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** Neighbouring terms get distant hues. Red is kept for faults. */
const HUES = [255, 150, 65, 310, 200, 110, 280, 345];

function readTheme() {
  const style = getComputedStyle(document.documentElement);
  const [card, ink, soft, line, bad, badGround, tone] =
    ['card', 'ink', 'soft', 'line', 'bad', 'bad-ground', 'term-tone'].map(name => style.getPropertyValue(`--${name}`));
  const term = number => number > 0 ? `oklch(${tone} ${HUES[(number - 1) % HUES.length]})` : soft;
  const message = flight => ['DENY', 'REJECT'].includes(flight.kind) ? bad : term(flight.term);
  return {card, ink, soft, line, bad, badGround, term, message};
}

/** Clears a canvas and draws on it in CSS pixels. */
class Pen {
  constructor(canvas) {
    this.width = canvas.clientWidth;
    this.height = canvas.clientHeight;
    canvas.width = this.width * devicePixelRatio;
    canvas.height = this.height * devicePixelRatio;
    this.context = canvas.getContext('2d');
    this.context.scale(devicePixelRatio, devicePixelRatio);
    this.context.font = '11px system-ui, sans-serif';
    this.context.textBaseline = 'middle';
  }

  faded(alpha, draw) {
    this.context.globalAlpha = alpha;
    draw();
    this.context.globalAlpha = 1;
  }

  box(x, y, width, height, colour) {
    this.context.fillStyle = colour;
    this.context.fillRect(x, y, width, height);
  }

  line(x1, y1, x2, y2, colour, width = 1, dash = []) {
    this.#path([[x1, y1], [x2, y2]]);
    this.#stroke(colour, width, dash);
  }

  shape(colour, ...points) {
    this.#path(points);
    this.context.fillStyle = colour;
    this.context.fill();
  }

  circle(x, y, radius, fill, rim, width = 2, dash = []) {
    this.context.beginPath();
    this.context.arc(x, y, radius, 0, 2 * Math.PI);
    this.context.fillStyle = fill;
    this.context.fill();
    this.#stroke(rim, width, dash);
  }

  cross(x, y, colour) {
    this.line(x - 3.5, y - 3.5, x + 3.5, y + 3.5, colour, 1.8);
    this.line(x - 3.5, y + 3.5, x + 3.5, y - 3.5, colour, 1.8);
  }

  text(words, x, y, colour, align = 'left') {
    Object.assign(this.context, {fillStyle: colour, textAlign: align}).fillText(words, x, y);
  }

  widthOf(words) {
    return this.context.measureText(words).width;
  }

  #path(points) {
    this.context.beginPath();
    points.forEach(point => this.context.lineTo(...point));
  }

  #stroke(colour, width, dash) {
    this.context.setLineDash(dash);
    Object.assign(this.context, {strokeStyle: colour, lineWidth: width}).stroke();
  }
}
