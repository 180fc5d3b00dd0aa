// A run as the program wrote it (reports/page/page_data.h), decoded once into columns that are quick to ask.

export const MESSAGE = 0;
const TIMER = 1, CONNECTED = 2, DISCONNECTED = 3, FAULT = 6;
const ENDED_BY_START = ['crash', 'power_loss', 'stop', 'wipe'];

const DIGIT_VALUES = new Uint8Array(128);
[...'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'].forEach((digit, value) => {
  DIGIT_VALUES[digit.charCodeAt(0)] = value;
});

// A long column is a string in Base64 VLQ (reports/state/page_columns.h). Its values can exceed 32 bits.
function valuesOf(column) {
  if (typeof column !== 'string') return column;
  const values = new Float64Array(column.length);
  let count = 0;
  for (let at = 0; at < column.length;) {
    const first = DIGIT_VALUES[column.charCodeAt(at++)];
    let size = (first & 31) >> 1;
    for (let digit = first, weight = 16; digit >= 32; weight *= 32) {
      digit = DIGIT_VALUES[column.charCodeAt(at++)];
      size += (digit & 31) * weight;
    }
    values[count++] = first & 1 ? -size : size;
  }
  return values.subarray(0, count);
}

function summed(column, Column) {
  const steps = valuesOf(column);
  const out = new Column(steps.length);
  let value = 0;
  for (let i = 0; i < steps.length; i++) out[i] = value += steps[i];
  return out;
}

// How many numbers each shape takes: its '#' outside strings.
function holes(shape) {
  let count = 0, inString = false;
  for (let i = 0; i < shape.length; i++) {
    if (inString && shape[i] === '\\') i++;
    else if (shape[i] === '"') inString = !inString;
    else if (shape[i] === '#' && !inString) count++;
  }
  return count;
}

function filled(shape, numbers, at) {
  let out = '', inString = false;
  for (let i = 0; i < shape.length; i++) {
    const c = shape[i];
    if (inString && c === '\\') out += c + shape[++i];
    else if (c === '#' && !inString) out += numbers[at++];
    else { if (c === '"') inString = !inString; out += c; }
  }
  return JSON.parse(out);
}

// Index of the first value above `wanted`.
export function after(sorted, wanted, from = 0, to = sorted.length) {
  while (from < to) {
    const middle = (from + to) >> 1;
    if (sorted[middle] <= wanted) from = middle + 1; else to = middle;
  }
  return from;
}

// With more numbers than this a row has only those that differ from the last row of its shape (reports/state/page_columns.h).
const FEW = 8;

class Details {
  constructor(shapes, counts, columns) {
    this.shapes = shapes;
    this.shape = valuesOf(columns.shape);
    this.begins = new Int32Array(this.shape.length);
    let end = 0;
    this.shape.forEach((shape, i) => { this.begins[i] = end; end += counts[shape]; });
    const numbers = this.numbers = new Float64Array(end), given = valuesOf(columns.numbers), last = [];
    let from = 0;
    this.shape.forEach((shape, i) => {
      const count = counts[shape], begin = this.begins[i];
      if (count <= FEW) {
        for (let n = 0; n < count; n++) numbers[begin + n] = given[from++];
        return;
      }
      if (shape in last) numbers.copyWithin(begin, last[shape], last[shape] + count);
      last[shape] = begin;
      let at = begin;
      for (let left = given[from++]; left > 0; left--) {
        at += given[from++];
        numbers[at++] = given[from++];
      }
    });
  }
  of(i) { return filled(this.shapes[this.shape[i]], this.numbers, this.begins[i]); }
}

// The values that a field had, and since which row.
class Fields {
  constructor(data) {
    this.list = data.fields.map(([node, partition, name, isText], id) => ({ id, node, partition, name, isText }));
    this.texts = data.texts;
    const field = Int32Array.from(valuesOf(data.state.field)), value = valuesOf(data.state.value);
    this.row = summed(data.state.row, Int32Array);
    this.field = field;
    const count = new Int32Array(this.list.length + 1);
    for (const f of field) count[f + 1]++;
    for (let f = 0; f < this.list.length; f++) count[f + 1] += count[f];
    this.begins = count;
    this.rows = new Int32Array(field.length);
    this.values = new Float64Array(field.length);
    const at = count.slice();
    for (let i = 0; i < field.length; i++) {
      const to = at[field[i]]++;
      this.rows[to] = this.row[i];
      this.values[to] = value[i];
    }
    this.byNode = [];
    for (const f of this.list) (this.byNode[f.node] ??= []).push(f);
  }
  find(node, name, partition = -1) {
    return (this.byNode[node] ?? []).find((f) => f.name === name && f.partition === partition);
  }
  // After the step of that row.
  at(field, row) {
    const i = after(this.rows, row, this.begins[field.id], this.begins[field.id + 1]) - 1;
    return i < this.begins[field.id] ? undefined : this.shown(field, this.values[i]);
  }
  shown(field, value) { return field.isText ? this.texts[value] : value; }
  changes(field) {
    const out = [];
    for (let i = this.begins[field.id]; i < this.begins[field.id + 1]; i++) {
      out.push({ row: this.rows[i], value: this.shown(field, this.values[i]) });
    }
    return out;
  }
  changedIn(row) {
    const out = [];
    for (let i = after(this.row, row - 1); i < this.row.length && this.row[i] === row; i++) {
      const field = this.list[this.field[i]];
      out.push({ field, before: this.at(field, row - 1), after: this.at(field, row) });
    }
    return out;
  }
}

// Decodes a member at its first use. The picture needs none of the large ones, so a long run opens without them.
function lazily(object, name, decode) {
  const keep = (owner, value) => Object.defineProperty(owner, name, { value, writable: true })[name];
  Object.defineProperty(object, name, {
    configurable: true,
    enumerable: false,
    get: () => keep(object, decode()),
    set(value) { keep(this, value); },
  });
}

export class Run {
  // The type checker cannot see the members that `lazily` defines, so those that TypeScript files use are declared.
  /** @type {ArrayLike<number>} */ node;
  /** @type {ArrayLike<number>} */ peer;
  /** @type {Uint8Array} */ level;
  /** @type {Fields} */ fields;

  constructor(data) {
    this.data = data;
    this.nodes = data.nodes;
    this.partitions = data.partitions;
    const rows = data.rows;
    this.t = summed(rows.t, Float64Array);
    this.count = this.t.length;
    // `back`: how many rows back lies what sent the message or armed the timer; 0: it came from the plan.
    for (const name of ['kind', 'node', 'peer', 'what', 'via', 'back']) lazily(this, name, () => valuesOf(rows[name]));
    const counts = data.shapes.map(holes);
    lazily(this, 'details', () => new Details(data.shapes, counts, rows));
    lazily(this, 'factRow', () => summed(data.facts.row, Int32Array));
    lazily(this, 'factWhat', () => valuesOf(data.facts.what));
    lazily(this, 'factDetails', () => new Details(data.shapes, counts, data.facts));
    lazily(this, 'fields', () => new Fields(data));
    this.number = new Int32Array(this.count);  // of events, from 1, as the program counts them
    const events = valuesOf(rows.event);
    let number = 0;
    for (let i = 0; i < this.count; i++) this.number[i] = events?.[i] ?? (this.isFault(i) ? 0 : ++number);
    // 0: a change; 1: a message or a connection beyond routine; 2: everything else.
    lazily(this, 'level', () => Uint8Array.from(rows.level));
    this.firstRow = Math.max(0, after(this.t, -1));
    this.marks = this.findMarks();
    const stops = new Map(data.moments.map((moment) => [moment.line, Math.max(0, moment.row)]));
    this.story = data.story.map((line, i) => ({ ...line, row: stops.get(i) }));
  }

  // The run as it is known after a row, which is what the curtain leaves visible.
  upTo(row) {
    const isPast = (one) => one.row <= row;
    const fields = Object.create(this.fields);
    fields.changes = (field) => this.fields.changes(field).filter(isPast);
    // The effect of a fault is a total over the whole run.
    const faults = this.data.faults.filter(isPast).map((fault) => ({ ...fault, effect: '' }));
    const marks = this.marks.filter(isPast).map((mark) => ({ ...mark, exposures: 0 }));
    const invariants = this.data.invariants.map(({ name }) => marks.find((mark) => mark.name === name) ?? { name, held: true });
    // The extra microsecond keeps the roles that begin at this row.
    const data = { ...this.data, faults, invariants, about: '', focus: '', repeat: '', until: this.t[row] + 1 };
    // The terse form of a line can tell how long something will last.
    const story = this.story.filter(isPast).map((line) => ({ ...line, what: line.sentence, why: '' }));
    return Object.assign(Object.create(this), { isPartial: true, data, fields, marks, story });
  }

  isFault(i) { return this.kind[i] >= FAULT; }
  text(i) { return this.data.texts[i]; }
  faultOf(i) { return this.data.faults.find((fault) => fault.row === i); }
  whoOf(i) {
    if (!this.isFault(i)) return this.nameOf(this.node[i]);
    const { kind, undo, act } = this.faultOf(i);
    if (undo) return ENDED_BY_START.includes(kind) ? 'ACT' : 'CLEAR';
    return kind === 'resume' || kind === 'heal' ? 'CLEAR' : act ? 'ACT' : 'FAULT';
  }
  nameOf(node) { return node === this.nodes.length ? 'cluster' : (this.nodes[node]?.name ?? ''); }
  cause(i) { return this.back[i] > 0 ? i - this.back[i] : -1; }
  // A timer that was set when it went off before has no other cause.
  isPeriodic(i) {
    const before = this.cause(i);
    return before >= 0 && this.kind[i] === TIMER && this.kind[before] === TIMER && this.what[i] === this.what[before] && this.node[i] === this.node[before];
  }

  rowOfEvent(number) {
    // Faults have rows as well, and most events of a large run have none.
    let i = 0;
    while (i < this.count && this.number[i] < number) i++;
    return Math.min(i, this.count - 1);
  }
  findMarks() {
    return this.data.invariants.map((row, i) => ({ ...row, promise: this.data.promises[i] })).filter((row) => !row.held).map((row) => ({
      ...row,
      row: row.event > 0 ? this.rowOfEvent(row.event) : this.count - 1,
      fails: row.promised && !row.expected,
      // Why it is no failure.
      note: row.expected ? 'as expected' : row.promised ? '' : 'as known of this version',
    })).sort((a, b) => a.row - b.row);
  }

  label(i) {
    const what = this.text(this.what[i]), peer = this.nameOf(this.peer[i]);
    switch (this.kind[i]) {
      case MESSAGE: return `${what} from ${peer}`;
      case TIMER: return `timer ${what}`;
      case CONNECTED: return `connection with ${peer} is open`;
      case DISCONNECTED: return `connection with ${peer} is gone`;
      default: return what;
    }
  }
  // What was told there, first what comes seldom.
  factsOf(i) {
    const out = [];
    for (let f = after(this.factRow, i - 1); f < this.factRow.length && this.factRow[f] === i; f++) {
      out.push({ name: this.text(this.factWhat[f]), isNotable: this.data.facts.notable[f] === '1', fields: this.factDetails.of(f) });
    }
    return out.sort((a, b) => b.isNotable - a.isNotable);
  }
  // What changed there, by the names that scenarios use, and of the rest what some words are looked for in.
  news(i, wanted = []) {
    const names = [];
    for (let f = after(this.factRow, i - 1); f < this.factRow.length && this.factRow[f] === i; f++) {
      const name = this.text(this.factWhat[f]);
      if (this.data.facts.notable[f] === '1' || wanted.some((word) => name.includes(word))) names.push(name);
    }
    return [...new Set(names)].join(', ');
  }
  // All of it in one line: what is broken, what changed, what happened.
  told(i) {
    const broken = this.marks.filter((mark) => mark.row === i).map((mark) => `${mark.name} is broken`);
    return [...broken, this.news(i), this.label(i)].filter(Boolean).join(' · ');
  }
  // The partitions that a row is about: of a broken invariant, else of what was told, else those that changed, first those
  // that lost their leader.
  partitionsOf(i) {
    const known = (names) => names.map((name) => this.partitions.indexOf(name)).filter((id) => id >= 0);
    const broken = known(this.marks.filter((mark) => mark.row === i).map((mark) => mark.partition));
    if (broken.length > 0) return broken;
    const told = known(this.factsOf(i).map((fact) => fact.fields.partition));
    if (told.length > 0) return told;
    const changed = this.fields.changedIn(i).filter((one) => one.field.partition >= 0);
    const led = changed.filter((one) => one.field.name === 'role' && one.before === 'leader');
    return (led.length > 0 ? led : changed).map((one) => one.field.partition);
  }
  // Where to begin: at what was broken, else at the first fault, else at the first line of the story.
  opening() {
    const worst = this.marks.find((mark) => mark.fails) ?? this.marks[0];
    if (worst) return worst.row;
    const fault = this.data.faults.find((one) => this.t[one.row] >= 0);
    if (fault) return fault.row;
    return this.story.find((line) => line.t >= 0)?.row ?? this.firstRow;
  }
}

export const seconds = (us) => {
  const ms = Math.trunc(us / 1000);
  return `${ms < 0 ? '-' : ''}${Math.trunc(Math.abs(ms) / 1000)}.${String(Math.abs(ms) % 1000).padStart(3, '0')}`;
};
