import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { useSay } from './language.ts';
import type { PlacedBand } from './rail.ts';
import { SECOND } from './words.ts';

/** What the playground lets the user do with a fault. `of` is the fault's index in the plan. */
export interface FaultEditor {
  /** The fault that was changed last. The curtain does not hide it, because the user has just placed it. */
  fresh?: number;
  canEdit: (of: number) => boolean;
  /** `to` gets the fault's time after all earlier changes, so quick moves add up. A fault with "when" has no time. */
  move: (of: number, to: (t?: number) => number) => void;
  remove: (of: number) => void;
  open: (of: number, place: DOMRect) => void;
}

const DRAG_THRESHOLD = 5;
const PIXELS_PER_SECOND = 20;
const TENTH = SECOND / 10;

/** The stops are not spaced by time, and they move with the fault. So a drag has a fixed scale and shows the time. */
const timeAfterDrag = (t: number, pixels: number) =>
  Math.max(0, Math.round((t + (pixels / PIXELS_PER_SECOND) * SECOND) / TENTH) * TENTH);

interface BandProps {
  band: PlacedBand;
  editor?: FaultEditor;
  onVisit: () => void;
}

function EditableBand({ band, editor }: { band: PlacedBand; editor: FaultEditor }): JSX.Element {
  const { of } = band.fault;
  const say = useSay();
  const press = useRef<{ x: number; isDrag: boolean }>(null);
  const [pixels, setPixels] = useState<number>();
  const dragged = (event: PointerEvent) => {
    if (!press.current || event.buttons === 0) return;
    press.current.isDrag ||= Math.abs(event.clientX - press.current.x) > DRAG_THRESHOLD;
    if (press.current.isDrag) setPixels(event.clientX - press.current.x);
  };
  const released = (event: PointerEvent) => {
    const start = press.current;
    if (start?.isDrag) editor.move(of, () => timeAfterDrag(band.t, event.clientX - start.x));
    setPixels(undefined);
  };
  const remove = () => {
    // The band is about to go, so the focus moves to the control next to it.
    document.querySelector<HTMLElement>('.scrubber')?.focus();
    editor.remove(of);
  };
  const keyPressed = (event: KeyboardEvent) => {
    const by = event.key === 'ArrowRight' ? 1 : event.key === 'ArrowLeft' ? -1 : 0;
    press.current = null;
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    if (by === 0 && event.key !== 'Delete' && event.key !== 'Backspace') return;
    event.preventDefault();
    if (by === 0) return remove();
    editor.move(of, (t = band.t) => Math.max(0, t + by * (event.shiftKey ? TENTH : SECOND)));
  };
  return (
    <div class="band-body" style={{ translate: `${pixels ?? 0}px` }}>
      <button class="band-text movable"
        title={`${band.text}. ${say('Drag or press ← → to move it; click to change it.')}`}
        onPointerDown={(event) => {
          press.current = { x: event.clientX, isDrag: false };
          event.currentTarget.setPointerCapture(event.pointerId);
        }}
        onPointerMove={dragged} onPointerUp={released} onPointerCancel={() => setPixels(undefined)}
        onKeyDown={keyPressed}
        onClick={(event) => press.current?.isDrag || editor.open(of, event.currentTarget.getBoundingClientRect())}>
        {pixels === undefined ? band.label : say(`move to ${(timeAfterDrag(band.t, pixels) / SECOND).toFixed(1)} s`)}
      </button>
      <button class="band-remove" aria-label={`${say('Remove')}: ${band.text}`} onClick={remove}>×</button>
    </div>
  );
}

/** A fault above the time bar. The line under its text shows how long the fault is in force. */
export function FaultBand({ band, editor, onVisit }: BandProps): JSX.Element {
  const style = {
    left: `${band.left}rem`, width: `${band.width}rem`, '--level': band.level,
    '--from': `${band.from - band.left}rem`, '--length': `${band.length}rem`,
  };
  return (
    <div class="band" style={style}>
      {editor && editor.canEdit(band.fault.of) ? <EditableBand band={band} editor={editor} /> : (
        <div class="band-body"><button class="band-text" title={band.text} onClick={onVisit}>{band.label}</button></div>
      )}
    </div>
  );
}
