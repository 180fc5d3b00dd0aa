import { useLayoutEffect, useRef } from 'preact/hooks';

const KEYS = [
  ['j ↓ →', 'next step'], ['k ↑ ←', 'previous step'], ['J K', 'ten steps'], ['g G', 'first, last'],
  ['n N', 'next, previous line of the story'], ['v', 'next broken invariant'], ['c', 'go to the cause'], ['space', 'play, pause'],
  ['/', 'search; Enter finds the next one, Escape leaves'], ['f', 'show changes, messages, everything'],
  ['p', 'choose partitions, if there are many'], ['+ −', 'less, more time'], ['0', 'the whole run'], ['[ ]', 'earlier, later'],
  ['w', 'why did this happen?'], ['l', 'back to the picture'], ['?', 'these keys'],
];

export function Help({ close }) {
  const dialog = useRef(null);
  // An ordinary effect runs a frame later, and a key pressed in between would reach the lanes.
  useLayoutEffect(() => { dialog.current.showModal(); }, []);
  // Closed before it is taken away, it gives the focus back to where that was.
  const leave = () => dialog.current.close();
  return (
    <dialog ref={dialog} onClose={close} aria-label="Keys" onClick={(event) => { if (event.target === dialog.current) leave(); }}
      onKeyDown={(event) => { if (event.key === '?' || event.key === 'Escape') leave(); event.stopPropagation(); }}>
      <h2>Keys</h2>
      <dl>{KEYS.map(([keys, what]) => [<dt key={keys}>{keys.split(' ').map((key) => <kbd key={key}>{key}</kbd>)}</dt>, <dd>{what}</dd>])}</dl>
      <p>In the lanes a click selects a step, the wheel zooms, and dragging moves the lanes.</p>
      <p>The lanes and the list of events show what <em>Show</em> and <em>of</em> select. A search looks at every event.</p>
      <p>The address of a report ends with the selected step. Send it to show somebody this step.</p>
      <button onClick={leave} autofocus>Close</button>
    </dialog>
  );
}
