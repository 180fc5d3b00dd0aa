import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { layoutOf, sceneOf, timeOf } from './layout.js';
import { paintCursor, paintScene, rowAt, tonesOf } from './paint.js';
import { seconds } from './run.js';

const LOOKS = ['(prefers-color-scheme: dark)', '(forced-colors: active)'].map((query) => matchMedia(query));

// The colours of the page, again whenever they may have changed.
function useTones(box, size) {
  const [look, setLook] = useState(0);
  useLayoutEffect(() => {
    const changed = () => setLook((now) => now + 1);
    for (const query of LOOKS) query.addEventListener('change', changed);
    return () => { for (const query of LOOKS) query.removeEventListener('change', changed); };
  }, []);
  return useMemo(() => (box.current ? tonesOf(box.current) : {}), [look, size]);
}

export function Picture({ run, row, view, chosen, isSearch, go, zoom, pan }) {
  const box = useRef(null), below = useRef(null), above = useRef(null), drag = useRef(null);
  const [size, setSize] = useState({ width: 0, height: 0 });
  const [scroll, setScroll] = useState(0);
  const [hover, setHover] = useState({ row: -1 });
  const [partition, setPartition] = useState(0);
  const scene = useMemo(() => sceneOf(run), [run]);
  const layout = useMemo(() => layoutOf(scene, size, partition), [scene, size, partition]);
  const tone = useTones(box, size);

  useLayoutEffect(() => {
    const measure = () => setSize({ width: box.current.clientWidth, height: box.current.clientHeight });
    measure();
    const watcher = new ResizeObserver(measure);
    watcher.observe(box.current);
    return () => watcher.disconnect();
  }, []);
  // What the step is about is in sight: its partition and its node.
  useLayoutEffect(() => {
    const about = run.partitionsOf(row), isShown = (id) => id >= layout.first && id < layout.first + layout.count;
    if (about.length > 0 && !about.some(isShown)) setPartition(about[0]);
  }, [run, row, layout.count]);
  useLayoutEffect(() => {
    const lane = layout.lanes.get(run.node[row]), list = box.current;
    if (!lane || layout.tall <= layout.height) return;
    if (lane.top - list.scrollTop < layout.head) list.scrollTop = lane.top - layout.head - 12;
    else if (lane.bottom - list.scrollTop > layout.height) list.scrollTop = lane.bottom - layout.height + 12;
  }, [row, layout]);
  useEffect(() => {
    if (size.width) paintScene(below.current, { run, scene, layout, view, scroll, tone, chosen, isSearch });
  }, [run, scene, layout, view, scroll, tone, chosen, isSearch]);
  useEffect(() => {
    if (size.width) paintCursor(above.current, { run, layout, view, scroll, tone, row, hover: hover.row });
  }, [run, layout, view, scroll, tone, row, hover]);

  const at = (event) => {
    const place = above.current.getBoundingClientRect();
    return [event.clientX - place.left, event.clientY - place.top];
  };
  const near = (event) => rowAt({ run, layout, view, scroll }, ...at(event), chosen);
  const wheel = (event) => {
    event.preventDefault();
    if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) return pan(Math.sign(event.deltaX || event.deltaY) * 0.08);
    return zoom(event.deltaY > 0 ? 1.25 : 0.8, timeOf(layout, view)(Math.min(layout.right, Math.max(layout.left, at(event)[0]))));
  };
  useEffect(() => {
    const canvas = above.current;
    canvas.addEventListener('wheel', wheel, { passive: false });
    return () => canvas.removeEventListener('wheel', wheel);
  });
  const moved = (event) => {
    const [x, y] = at(event);
    if (!drag.current) return setHover({ row: near(event), x, y });
    if (Math.hypot(x - drag.current.from[0], y - drag.current.from[1]) > 3) drag.current.far = true;
    if (!drag.current.far) return undefined;
    pan((drag.current.x - x) / (layout.right - layout.left));
    box.current.scrollTop += drag.current.y - y;
    Object.assign(drag.current, { x, y });
    return undefined;
  };
  const released = (event) => {
    const wasFar = drag.current?.far;
    drag.current = null;
    const found = wasFar ? -1 : near(event);
    if (found >= 0) go(found);
  };
  const canvas = { width: `${size.width}px`, height: `${size.height}px` };
  return (
    <section class="picture" aria-label="Lanes of the nodes over time">
      <div class="lanes" ref={box} onScroll={(event) => setScroll(event.target.scrollTop)}>
        <div style={{ height: `${layout.tall}px` }}><div class="stage" style={canvas}>
          <canvas ref={below} style={canvas} role="img"
            aria-label={`Lanes of ${scene.lanes.length} nodes from ${seconds(view.from)} to ${seconds(view.to)} seconds. The lists beside it say the same in words.`} />
          <canvas ref={above} class="above" aria-hidden="true" style={canvas}
            onPointerDown={(event) => { const [x, y] = at(event); drag.current = { from: [x, y], x, y, far: false }; event.target.setPointerCapture(event.pointerId); }}
            onPointerMove={moved} onPointerUp={released} onPointerLeave={() => { drag.current = null; setHover({ row: -1 }); }} />
        </div></div>
      </div>
      {hover.row >= 0 && <p class="hint" aria-hidden="true" style={{ top: `${hover.y + 14}px`, ...(hover.x > size.width / 2 ? { right: `${size.width - hover.x}px` } : { left: `${hover.x}px` }) }}>
        <b>{seconds(run.t[hover.row])} s {run.whoOf(hover.row)}</b> {run.told(hover.row)}</p>}
      <footer>
        <Legend {...{ scene }} />
        {layout.count < run.partitions.length && <Partitions {...{ run, layout, setPartition }} />}
      </footer>
    </section>
  );
}

// What this run's picture has in it.
function Legend({ scene }) {
  const tones = new Set(scene.lanes.flatMap((lane) => [...lane.process, ...lane.controller, ...lane.replicas.flatMap((one) => one.spans)]).map((span) => span.tone));
  const keys = [['controller', 'C', 'controller'], ['candidate', 'V', 'candidate'], ['leader', 'L', 'leader'], ['follower', 'F', 'follower'], ['paused', 'P', 'paused']];
  return (
    <p class="legend" aria-hidden="true">
      {keys.filter(([tone]) => tones.has(tone)).map(([tone, letter, name]) => <span key={tone}><i class={`key ${tone}`}>{letter}</i> {name}</span>)}
      {tones.has('down') && <span><b>×</b> down</span>}
      <span><b>●</b> change</span><span><b>↓</b> message</span>
    </p>
  );
}

// "orders-0 to 3", or both names if they are of two topics.
function range(names) {
  const first = names[0], last = names.at(-1), number = last.lastIndexOf('-') + 1;
  if (names.length === 1) return first;
  return `${first} to ${first.startsWith(last.slice(0, number)) ? last.slice(number) : last}`;
}

function Partitions({ run, layout: { first, count }, setPartition }) {
  const groups = [];
  for (let at = 0; at < run.partitions.length; at += count) groups.push(run.partitions.slice(at, at + count));
  return (
    <label class="partitions" title="Choose others (p)">Showing <select aria-label="Partitions that are shown" id="partitions" value={first} onChange={(event) => setPartition(+event.target.value)}>
      {groups.map((names, i) => <option key={names[0]} value={i * count}>{run.data.alike ? names.join(', ') : range(names)}</option>)}
    </select> of {run.partitions.length} partitions</label>
  );
}
