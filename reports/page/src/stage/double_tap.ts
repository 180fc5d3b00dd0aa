// The first tap of a double tap can put another control under the finger, such as the answer to the next question.

const INTERVAL_MS = 500;
/** How far the two taps can lie apart, in pixels. */
const REACH = { mouse: 4, finger: 30 };

interface Tap {
  x: number;
  y: number;
  time: number;
  reach: number;
  control: Element | null;
  text: string;
}

function controlOf({ target }: Event): Element | null {
  return target instanceof Element ? target.closest('label') ?? target.closest('a, button, input') : null;
}

/** Swallows the second tap if it hits another control than the first tap did. Repeated taps on Next still count. */
export function ignoreStrayTaps(): void {
  let first: Tap | undefined;
  let reach = REACH.mouse;
  const isAtFirst = ({ clientX, clientY }: MouseEvent) =>
    first !== undefined && Math.hypot(clientX - first.x, clientY - first.y) <= first.reach;
  const forget = () => (first = undefined);
  addEventListener('keydown', forget, true);
  addEventListener('pointermove', (event) => isAtFirst(event) || forget(), true);
  addEventListener('pointerdown', (down) => (reach = down.pointerType === 'mouse' ? REACH.mouse : REACH.finger), true);
  addEventListener('click', (event) => {
    if (event.detail === 0) return; // a key, or a script
    const control = controlOf(event);
    const text = control?.textContent ?? '';
    const isSecond = first && isAtFirst(event) && (event.timeStamp - first.time < INTERVAL_MS || event.detail > 1);
    if (first && isSecond && (control !== first.control || text !== first.text)) {
      event.preventDefault();
      event.stopPropagation();
    } else {
      first = { x: event.clientX, y: event.clientY, time: event.timeStamp, reach, control, text };
    }
  }, true);
}
