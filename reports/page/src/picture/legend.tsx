import type { JSX } from 'preact';
import './legend.css';

/** The looks of a cell, as reports/scene/log_cells.cpp chooses them. */
const CELLS = [
  ['committed', 'A committed record. Records are named in the order of writing, and the colour is its leader epoch.'],
  ['open', 'A record above the high watermark. No consumer can read it yet.'],
  ['missing', 'A record that the leader has and this replica still lacks.'],
  ['disk', 'A record on the disk of a broker that is down.'],
  ['cut', 'A record that this replica has removed from its log.'],
  ['lost', 'An acknowledged record that the current leader lacks. The old leader holds it only until it truncates.'],
  ['twice', 'A record that is in the log twice, or that was committed although its producer gave up on it.'],
];

function Entry({ children, meaning }: { children: JSX.Element; meaning: string }): JSX.Element {
  return (
    <li>
      <div class="cluster sample" aria-hidden="true">{children}</div>
      {meaning}
    </li>
  );
}

/** Explains the marks of the picture with samples that use the picture's own styles. */
export function Legend(): JSX.Element {
  return (
    <ul class="legend">
      {CELLS.map(([look, meaning]) => (
        <Entry key={look} meaning={meaning}>
          <div class={`cell epoch-0 ${look}`}><span>{look !== 'missing' && 'A'}</span></div>
        </Entry>
      ))}
      <Entry meaning="The high watermark, as this replica knows it."><i class="post" /></Entry>
      <Entry meaning="The position of a consumer."><i class="triangle" /></Entry>
      <Entry meaning="A session, election or lag timer. The ring empties as the time runs out.">
        <svg class="ring" viewBox="0 0 28 28">
          <circle cx="14" cy="14" r="11" />
          <circle class="left" cx="14" cy="14" r="11" pathLength="1" stroke-dasharray=".7 1"
            transform="rotate(-90 14 14)" />
        </svg>
      </Entry>
    </ul>
  );
}
