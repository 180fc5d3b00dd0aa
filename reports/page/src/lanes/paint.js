// Paints the picture: lanes by node, time from left to right. What it shows by colour it also says by a letter or a word.
import { AXIS, BAR, FAULT_ROW, FONT, MARK_ROW, STRIP, THIN, cut, nameCut, placeOf, timeOf, widthOf } from './layout.js';
import { MESSAGE, after, seconds } from './run.js';

const TONES = ['ink', 'dim', 'line', 'bg', 'panel', 'leader', 'follower', 'controller', 'candidate', 'paused', 'running',
  'leaderless', 'isr', 'fault', 'act', 'bad', 'message', 'routine', 'cursor', 'onbar'];

export function tonesOf(element) {
  const style = getComputedStyle(element);
  return Object.fromEntries(TONES.map((name) => [name, style.getPropertyValue(`--${name}`).trim()]));
}

class Painter {
  constructor(canvas, { width, height }, tone) {
    const ratio = window.devicePixelRatio || 1;
    if (canvas.width !== Math.round(width * ratio) || canvas.height !== Math.round(height * ratio)) {
      canvas.width = Math.round(width * ratio);
      canvas.height = Math.round(height * ratio);
    }
    this.c = canvas.getContext('2d');
    this.c.setTransform(ratio, 0, 0, ratio, 0, 0);
    this.c.clearRect(0, 0, width, height);
    Object.assign(this, { width, height, tone, words: [] });
  }
  text(text, x, y, { color = this.tone.ink, size = 11, bold = false, align = 'left', on } = {}) {
    const { c } = this;
    c.font = `${bold ? '600 ' : ''}${size}px ${FONT}`;
    c.textAlign = align;
    c.textBaseline = 'middle';
    // On a bar its letters push away what lies there as well.
    if (on) {
      c.strokeStyle = on;
      c.lineWidth = 3;
      c.lineJoin = 'round';
      c.strokeText(text, x, y);
    }
    c.fillStyle = color;
    c.fillText(text, x, y);
  }
  // The longest of some texts that fits; written when all bars and dots are there, or they would cover it.
  later(texts, x, y, room, options) {
    const text = texts.find((one) => widthOf(one, 11, options.bold) <= room);
    if (text) this.words.push([text, x, y, options]);
    return text !== undefined;
  }
  write() {
    for (const word of this.words) this.text(...word);
    this.words = [];
  }
  line(x1, y1, x2, y2) { this.c.beginPath(); this.c.moveTo(x1, y1); this.c.lineTo(x2, y2); this.c.stroke(); }
  within(left, top, width, height, paint) {
    this.c.save();
    this.c.beginPath();
    this.c.rect(left, top, width, height);
    this.c.clip();
    paint();
    this.c.restore();
  }
}

// `chosen`: the rows that are listed; the picture shows the same ones.
export function paintScene(canvas, { run, scene, layout, view, scroll, tone, chosen, isSearch }) {
  const p = new Painter(canvas, layout, tone), x = placeOf(layout, view), { left, right, head, width, height } = layout;
  const clip = (from, to) => [Math.max(left, x(from)), Math.min(right, x(to))];
  const here = { run, layout, view, x, clip, tone, isSearch, rows: chosen.subarray(after(chosen, after(run.t, view.from - 1) - 1), after(chosen, after(run.t, view.to) - 1)) };
  p.within(left, 0, width - left, height, () => {
    grid(p, view, x);
    for (const { from, to } of scene.hurt) {
      p.c.fillStyle = tone.fault;
      p.c.globalAlpha = 0.1;
      p.c.fillRect(x(from), AXIS, x(to) - x(from), height);
      p.c.globalAlpha = 1;
    }
    for (const bar of scene.bars) faultBar(p, bar, here);
    broken(p, here);
    if (run.isPartial) {
      p.c.fillStyle = tone.line;
      p.c.globalAlpha = 0.55;
      p.c.fillRect(Math.max(left, x(run.data.until)), head, width, height);
      p.c.globalAlpha = 1;
    }
  });
  p.within(0, head, width, height - head, () => {
    p.c.translate(0, -scroll);
    gutter(p, layout, tone);
    p.within(left, 0, width - left, layout.tall, () => {
      messages(p, here, true);
      messages(p, here, false);
      for (const place of layout.lanes.values()) laneSpans(p, place, here);
      for (const place of layout.strips) partitionStrip(p, place, here);
      notes(p, here);
      p.write();
    });
  });
  p.text('faults', 8, AXIS + 7, { color: tone.dim });
  if (scene.markRows) p.text('broken', 8, AXIS + scene.levels * FAULT_ROW + 7, { color: tone.dim });
}

function ticks(view) {
  const span = view.to - view.from;
  let step = 10 ** Math.floor(Math.log10(span / 5));
  for (const times of [2, 2.5, 2]) if (span / step > 8) step *= times;
  const out = [];
  for (let t = Math.ceil(view.from / step) * step; t <= view.to; t += step) out.push(t);
  return { at: out, decimals: Math.max(0, Math.min(6, 6 - Math.floor(Math.log10(step) + 1e-9))) };
}

function grid(p, view, x) {
  p.c.lineWidth = 1;
  p.c.strokeStyle = p.tone.line;
  for (const t of ticks(view).at) p.line(Math.round(x(t)) + 0.5, AXIS - 4, Math.round(x(t)) + 0.5, p.height);
}

function faultBar(p, bar, { x, layout: { left, right } }) {
  const { c, tone } = p, top = AXIS + bar.level * FAULT_ROW, from = x(bar.from), to = Math.max(x(bar.to), from + 3);
  const color = bar.act ? tone.act : tone.fault, begin = Math.max(from, left) + 5, end = Math.min(right, x(bar.next) - 4);
  c.fillStyle = color;
  c.fillRect(from, top, to - from, FAULT_ROW - 3);
  const inside = Math.min(to, end) - begin - 3, behind = end - to - 4, text = `${bar.act ? '◆' : '⚡'} ${bar.text}`;
  if (to < left || from > right) return;
  if (widthOf(bar.text, 11, true) > inside && behind > inside) p.text(cut(text, behind, 11, true), to + 4, top + 8, { color, bold: true });
  else p.text(cut(bar.text, inside, 11, true), begin, top + 8, { color: tone.onbar, bold: true });
}

function block(p, span, top, high, [from, to], tone) {
  if (to <= from) return;
  p.c.fillStyle = tone[span.tone];
  p.c.fillRect(from, top, Math.max(1, to - from - 1), high);
  p.later(span.words, from + 4, top + high / 2 + 0.5, to - from - 6, { color: tone.onbar, bold: true, on: tone[span.tone] });
}

function hatch(p, x, y, width, height) {
  const { c } = p;
  p.within(x, y, width, height, () => {
    c.strokeStyle = p.tone.bg;
    c.globalAlpha = 0.35;
    c.lineWidth = 2;
    c.beginPath();
    for (let at = x - height; at < x + width; at += 7) { c.moveTo(at, y + height); c.lineTo(at + height, y); }
    c.stroke();
  });
}

function laneSpans(p, { lane, replicas, top }, { clip, tone }) {
  const wire = top + BAR / 2;
  for (const span of lane.process) {
    const [from, to] = clip(span.from, span.to);
    if (to <= from) continue;
    if (span.tone === 'running') {
      p.c.fillStyle = tone.running;
      p.c.fillRect(from, wire - 2, to - from - 1, 4);
    } else if (span.tone === 'down') {
      const fits = p.later(span.words, from + 6, wire, to - from - 8, { color: tone.dim });
      p.c.strokeStyle = tone.dim;
      p.c.lineWidth = 1;
      p.c.setLineDash([2, 4]);
      p.line(from + (fits ? widthOf(span.words[0], 11) + 10 : 0), wire, to, wire);
      p.c.setLineDash([]);
    } else {
      p.c.fillStyle = tone.paused;
      p.c.fillRect(from, top, to - from, BAR);
    }
  }
  for (const span of lane.controller) block(p, span, top, BAR - 1, clip(span.from, span.to), tone);
  // A paused controller is still one, by its own word: below the hatching.
  for (const span of lane.process) if (span.tone === 'paused') paused(p, span, top, clip(span.from, span.to), tone);
  replicas.forEach((replica, i) => {
    for (const span of replica.spans) block(p, span, top + BAR + i * THIN, THIN - 2, clip(span.from, span.to), tone);
  });
}

function paused(p, span, top, [from, to], tone) {
  if (to <= from) return;
  hatch(p, from, top, to - from, BAR);
  const text = span.words.find((one) => widthOf(one, 11, true) <= (to - from) * 0.4);
  if (!text) return;
  const room = widthOf(text, 11, true) + 8, middle = (from + to) / 2;
  p.c.fillStyle = tone.bg;
  p.c.fillRect(middle - room / 2, top + 1, room, BAR - 2);
  p.words.push([text, middle, top + BAR / 2, { bold: true, align: 'center' }]);
}

// From where to where a message is drawn, between the bars of two lanes.
const endsOf = (from, to) => (to.wire > from.wire ? [from.below, to.above - 1] : [from.above, to.below + 1]);

function arrowHead(c, at, y, down) {
  const back = down ? -6 : 6;
  c.moveTo(at, y); c.lineTo(at - 3, y + back); c.lineTo(at + 3, y + back); c.closePath();
}

// At most one arrow for each pair of lanes and pixel: more could not be told apart.
function messages(p, { run, layout, x, rows, tone }, routine) {
  const { c } = p, heads = [], seen = new Set();
  c.strokeStyle = c.fillStyle = routine ? tone.routine : tone.message;
  c.lineWidth = 1;
  c.beginPath();
  for (const i of rows) {
    if (run.kind[i] !== MESSAGE || run.peer[i] === run.node[i] || (run.level[i] === 2) !== routine) continue;
    const to = layout.lanes.get(run.node[i]), from = layout.lanes.get(run.peer[i]);
    if (!to || !from) continue;
    const at = x(run.t[i]), sent = run.cause(i), start = sent >= 0 ? x(run.t[sent]) : at;
    // One that was long on its way is seen whatever else arrives at that pixel.
    const key = (Math.round(at) * run.nodes.length + run.node[i]) * run.nodes.length + run.peer[i];
    if (seen.has(key) && at - start < 2) continue;
    seen.add(key);
    const [y1, y2] = endsOf(from, to);
    c.moveTo(start, y1);
    c.lineTo(at, y2);
    heads.push([at, y2, y2 > y1]);
  }
  // Where lines and heads touch they are a surface, and what lies in it is to be seen.
  const isDense = heads.length > layout.width;
  c.globalAlpha = isDense ? 0.4 : 1;
  c.stroke();
  c.globalAlpha = 1;
  if (isDense) return;
  c.beginPath();
  for (const head of heads) arrowHead(c, ...head);
  c.fill();
}

// A dot on the lane wherever something changed, or was found.
function notes(p, { run, layout, x, rows, tone, isSearch }) {
  p.c.fillStyle = tone.ink;
  p.c.strokeStyle = tone.bg;
  p.c.lineWidth = 2;
  const dots = [];
  let last = -1;
  for (const i of rows) {
    const lane = layout.lanes.get(run.node[i]);
    if ((run.level[i] !== 0 && !isSearch) || !lane || run.isFault(i)) continue;
    const at = Math.round(x(run.t[i])), key = at * 64 + run.node[i];
    if (key === last) continue;
    last = key;
    dots.push([at, lane.wire]);
  }
  // Their edges first: dots that touch are a line.
  for (const paint of ['stroke', 'fill']) {
    p.c.beginPath();
    for (const [at, y] of dots) { p.c.moveTo(at + 3.5, y); p.c.arc(at, y, 3.5, 0, 7); }
    p.c[paint]();
  }
}

function partitionStrip(p, { strip, top }, { run, x, clip, tone, layout: { left, right } }) {
  for (const span of strip.isr) block(p, span, top + 2, BAR, clip(span.from, span.to), tone);
  const { c } = p, floor = top + STRIP - 4, high = STRIP - BAR - 8;
  const most = strip.marks.reduce((max, mark) => Math.max(max, mark[1]), 1), end = Math.min(right, x(run.data.until));
  c.strokeStyle = tone.leader;
  c.lineWidth = 1.5;
  c.beginPath();
  let pen = -1, y = floor;
  for (const [row, offset] of strip.marks) {
    const at = row < 0 ? left : x(run.t[row]);
    const next = floor - (offset / most) * high;
    if (at < left) { y = next; continue; }
    if (at > end) break;
    if (pen < 0) { c.moveTo(left, y); pen = left; }
    if (at - pen >= 0.5 || next > y) { c.lineTo(at, y); c.lineTo(at, next); pen = at; }
    y = next;
  }
  if (pen < 0) c.moveTo(left, y);
  c.lineTo(end, y);
  c.stroke();
}

// A line for each broken invariant; its name where there is a row free for it.
function broken(p, { run, x, layout: { left, right, head } }) {
  const rows = Math.min(3, run.marks.length), ends = new Array(rows).fill(-Infinity);
  for (const mark of run.marks) {
    const at = Math.round(x(run.t[mark.row] ?? run.data.until)) + 0.5, color = mark.fails ? p.tone.bad : p.tone.act;
    if (at < left || at > right + 1) continue;
    p.c.strokeStyle = color;
    p.c.lineWidth = mark.fails ? 2 : 1;
    p.c.setLineDash(mark.fails ? [] : [4, 3]);
    p.line(at, AXIS, at, p.height);
    p.c.setLineDash([]);
    const text = `✖ ${mark.name}${mark.partition ? ` of ${mark.partition}` : ''}${mark.note && ` (${mark.note})`}`;
    const room = widthOf(text, 11, true) + 10, from = at + room > p.width ? at - room : at + 5;
    const row = ends.findIndex((end) => end < from);
    if (row < 0) continue;
    ends[row] = from + room;
    p.c.fillStyle = p.tone.bg;
    p.c.fillRect(from - 2, head - (rows - row) * MARK_ROW, room - 4, MARK_ROW - 1);
    p.text(text, from, head - (rows - row) * MARK_ROW + 7, { color, bold: true });
  }
}

function gutter(p, { lanes, strips, left }, tone) {
  for (const { lane, replicas, top, wire } of lanes.values()) {
    p.text(nameCut(lane.name, left - 14, 12, true), 8, wire, { bold: true, size: 12 });
    replicas.forEach((one, i) => p.text(nameCut(one.name, left - 14, 11), left - 6, top + BAR + i * THIN + 7, { color: tone.dim, align: 'right' }));
  }
  for (const { strip, top } of strips) {
    p.text(nameCut(strip.name, left - 40, 12, true), 8, top + 10, { bold: true, size: 12 });
    p.text('ISR', left - 6, top + 10, { color: tone.dim, align: 'right' });
    p.text('high watermark', left - 6, top + STRIP - 9, { color: tone.dim, size: 10, align: 'right' });
  }
}

// Times that the box of the cursor does not cover.
function axis(p, view, x, [from, to]) {
  const { at, decimals } = ticks(view);
  for (const t of at) {
    const text = `${(t / 1e6).toFixed(decimals)} s`, half = widthOf(text, 11) / 2 + 3;
    if (x(t) + half > p.width || (x(t) + half > from && x(t) - half < to)) continue;
    p.text(text, x(t), 8, { color: p.tone.dim, align: 'center' });
  }
}

// The row that is looked at: a line of time, its message, its node.
export function paintCursor(canvas, { run, layout, view, scroll, tone, row, hover }) {
  const p = new Painter(canvas, layout, tone), { c } = p, x = placeOf(layout, view), { left, right, head, width, height } = layout;
  const at = Math.round(x(run.t[row])) + 0.5, isIn = at >= left && at <= right + 1;
  const label = `${seconds(run.t[row])} s`, room = widthOf(label, 11, true) + 10, box = Math.max(left, Math.min(at - room / 2, width - room));
  axis(p, view, x, isIn ? [box, box + room] : [0, 0]);
  if (isIn) {
    c.strokeStyle = c.fillStyle = tone.cursor;
    c.lineWidth = 1;
    p.line(at, AXIS - 4, at, height);
    c.fillRect(box, 0, room, 16);
    p.text(label, box + room / 2, 8.5, { color: tone.onbar, bold: true, align: 'center' });
  }
  p.within(0, head, width, height - head, () => {
    c.translate(0, -scroll);
    if (isIn) cursorInLanes(p, { run, layout, x, tone, row, at });
    const there = hover >= 0 && hover !== row && layout.lanes.get(run.node[hover]);
    if (there) ring(p, x(run.t[hover]), there.wire, 1.5);
  });
}

function ring(p, x, y, width) {
  p.c.strokeStyle = p.tone.cursor;
  p.c.lineWidth = width;
  p.c.beginPath();
  p.c.arc(x, y, 6, 0, 7);
  p.c.stroke();
}

function cursorInLanes(p, { run, layout, x, tone, row, at }) {
  const { c } = p, { left, right } = layout;
  for (const { strip, top } of layout.strips) {
    const mark = strip.marks[after(strip.rows, row) - 1];
    if (!mark) continue;
    const text = mark[1].toLocaleString('en'), room = widthOf(text, 11, true) + 6, from = at + room > right ? at - room : at + 1;
    c.fillStyle = tone.bg;
    c.fillRect(from, top + BAR + 4, room, 14);
    p.text(text, from + 3, top + BAR + 11, { bold: true });
  }
  const lane = layout.lanes.get(run.node[row]), from = run.kind[row] === MESSAGE && layout.lanes.get(run.peer[row]);
  if (!lane) return;
  if (from && from !== lane) {
    const sent = run.cause(row), [y1, y2] = endsOf(from, lane);
    c.strokeStyle = c.fillStyle = tone.cursor;
    c.lineWidth = 2.5;
    p.line(sent >= 0 ? Math.max(left, x(run.t[sent])) : at, y1, at, y2);
    c.beginPath();
    arrowHead(c, at, y2, y2 > y1);
    c.stroke();
    c.fill();
  }
  ring(p, at, lane.wire, 2.5);
}

// The one of some rows that is nearest to a place of the picture; -1: none is near.
export function rowAt({ run, layout, view, scroll }, px, py, rows) {
  const time = timeOf(layout, view), t = time(px), reach = time(px + 12) - t;
  let best = -1, least = Infinity;
  for (let at = after(rows, after(run.t, t - reach - 1) - 1); at < rows.length && run.t[rows[at]] <= t + reach; at++) {
    const i = rows[at], lane = run.isFault(i) && py < layout.head ? null : layout.lanes.get(run.node[i]);
    const away = (Math.abs(run.t[i] - t) / reach) * 12 + (lane ? Math.abs(lane.wire - py - scroll) * 0.6 : Math.max(0, py - layout.head));
    if (away < least) { least = away; best = i; }
  }
  return best;
}
