import { Fragment, type JSX } from 'preact';
import { Legend } from '../picture/legend.tsx';
import { useSay } from './language.ts';
import { Popup } from './popup.tsx';

const KEYS = [
  ['→ ←', 'next and previous stop'], ['. ,', 'next and previous moment between the stops'], ['space', 'play or stop'],
  ['Home End', 'start and end of the run'], ['w', 'why did this happen?'], ['s', 'the whole story'],
  ['c p', 'the whole cluster, or one partition'], ['l', 'the lanes, or back to the picture'], ['?', 'this help'],
];

export function Help({ onClose }: { onClose: () => void }): JSX.Element {
  const say = useSay();
  return (
    <Popup label="Help" onClose={onClose}>
      {/* Otherwise the focus would go to the button, and scroll the top out of a small window. */}
      <h2 tabIndex={-1} autofocus>{say('The picture')}</h2>
      <Legend />
      <h2>Keys</h2>
      <dl>
        {KEYS.map(([keys, meaning]) => (
          <Fragment key={keys}>
            <dt>{keys.split(' ').map((key) => <kbd key={key}>{key}</kbd>)}</dt>
            <dd>{meaning}</dd>
          </Fragment>
        ))}
      </dl>
      <div class="popup-actions"><button class="btn" onClick={onClose}>Close</button></div>
    </Popup>
  );
}
