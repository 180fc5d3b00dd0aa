// Where everything of the picture lies. What does not fit below the lanes is reached by choosing other partitions.
import { controllerSpans, faultBars, highWatermarks, isrSpans, processSpans, replicaSpans } from './spans.js';

export const AXIS = 20, BAR = 16, THIN = 15, STRIP = 38, FAULT_ROW = 18, MARK_ROW = 16;
const GAP = 12, WIDEST_GAP = 64, RIGHT = 8, MARK_ROWS = 3;
const ORDER = ['zookeeper', 'controller', 'broker', 'client'];
export const FONT = 'Inter, ui-sans-serif, system-ui, "DejaVu Sans", sans-serif';
const ruler = document.createElement('canvas').getContext('2d');

export function widthOf(text, size, bold = false) {
  ruler.font = `${bold ? '600 ' : ''}${size}px ${FONT}`;
  return ruler.measureText(text).width;
}

// A text without its end, where there is no room for all of it.
export function cut(text, room, size, bold = false) {
  if (widthOf(text, size, bold) <= room) return text;
  let to = text.length - 1;
  while (to > 0 && widthOf(`${text.slice(0, to)}…`, size, bold) > room) to--;
  return to > 0 ? `${text.slice(0, to)}…` : '';
}
// The end of a name tells it from its neighbours: orders-0, orders-1.
export function nameCut(text, room, size, bold = false) {
  let from = 0;
  while (from < text.length && widthOf((from ? '…' : '') + text.slice(from), size, bold) > room) from++;
  return (from ? '…' : '') + text.slice(from);
}

// What depends neither on the part of the run that is shown nor on the room for it.
export function sceneOf(run) {
  const used = new Set(run.node);
  const lanes = run.nodes.map((node, id) => ({ ...node, id })).filter((node) => used.has(node.id))
    .sort((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind) || a.id - b.id)
    .map((lane) => ({
      ...lane,
      process: processSpans(run, lane.id),
      controller: controllerSpans(run, lane.id),
      replicas: run.partitions.map((name, id) => ({ name, id, spans: lane.kind === 'broker' ? replicaSpans(run, lane.id, id) : [] }))
        .filter((replica) => replica.spans.length > 0),
    }));
  const copies = run.partitions.map((_, id) => lanes.filter((lane) => lane.replicas.some((one) => one.id === id)).length);
  const alike = (id) => (run.data.alike?.[id] > 1 ? ` ×${run.data.alike[id].toLocaleString('en')}` : '');
  const strips = new Map();
  const stripOf = (id) => {
    if (!strips.has(id)) {
      const marks = highWatermarks(run, id);
      strips.set(id, { name: run.partitions[id] + alike(id), id, isr: isrSpans(run, id), marks, rows: marks.map((mark) => mark[0]) });
    }
    return strips.get(id);
  };
  const widest = Math.max(...lanes.map((lane) => widthOf(lane.name, 12, true)), ...run.partitions.map((name, id) => widthOf(name + alike(id), 12, true) + 28));
  return {
    lanes, stripOf, copies: Math.max(1, ...copies), partitions: run.partitions.length,
    markRows: Math.min(MARK_ROWS, run.marks.length), left: Math.round(Math.min(150, Math.max(92, widest + 14))), ...faultBars(run),
  };
}

// As many partitions as there is room for, of them the one that is asked for.
export function layoutOf(scene, { width, height }, partition) {
  const head = AXIS + scene.levels * FAULT_ROW + scene.markRows * MARK_ROW;
  const bare = head + scene.lanes.length * (BAR + GAP) + GAP;
  const fitting = Math.max(1, Math.floor((height - bare) / (scene.copies * THIN + STRIP)));
  const count = Math.min(scene.partitions, fitting), first = count ? partition - (partition % count) : 0;
  const shown = Array.from({ length: Math.min(count, scene.partitions - first) }, (_, i) => first + i);
  const lanes = scene.lanes.map((lane) => ({ lane, replicas: lane.replicas.filter((one) => shown.includes(one.id)) }));
  const needed = head + shown.length * STRIP + lanes.reduce((sum, one) => sum + BAR + one.replicas.length * THIN, 0);
  const gap = Math.max(GAP, Math.min(WIDEST_GAP, (height - needed) / (lanes.length + 0.5)));
  let y = head + gap / 2;
  const places = new Map();
  for (const { lane, replicas } of lanes) {
    const top = y, wire = y + BAR / 2, bottom = y + BAR + replicas.length * THIN, isThin = lane.controller.length === 0;
    // Messages end where the lane's bars do.
    places.set(lane.id, { lane, replicas, top, wire, bottom, above: isThin ? wire - 3 : top, below: replicas.length === 0 && isThin ? wire + 3 : bottom });
    y = bottom + gap;
  }
  const strips = shown.map((id) => { const top = y; y += STRIP; return { strip: scene.stripOf(id), top }; });
  return { lanes: places, strips, first, count, head, left: scene.left, right: width - RIGHT, width, height, tall: Math.max(y, height) };
}

// From times to places, and back.
export const placeOf = ({ left, right }, view) => (t) => left + ((t - view.from) / (view.to - view.from)) * (right - left);
export const timeOf = ({ left, right }, view) => (x) => view.from + ((x - left) / (right - left)) * (view.to - view.from);
