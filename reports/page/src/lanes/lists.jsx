import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { after, seconds } from './run.js';

const HIGH = 24, AROUND = 72;

// Scrolls what is current into the list's sight, with some of what is around it; the page stays where it is.
function useInSight(key) {
  const place = useRef(null);
  useEffect(() => {
    const list = place.current, item = list.querySelector('[aria-current]');
    if (!item) return;
    const top = item.offsetTop - AROUND, bottom = item.offsetTop + item.offsetHeight + AROUND;
    if (top < list.scrollTop) list.scrollTop = top;
    else if (bottom > list.scrollTop + list.clientHeight) list.scrollTop = bottom - list.clientHeight;
  }, [key]);
  return place;
}

export function Story({ run, row, go }) {
  // The last step that was told by then, at its first line.
  const current = run.story.reduce((best, line, i) => (line.row <= row && line.row > (run.story[best]?.row ?? -1) ? i : best), -1);
  const begins = run.story.findIndex((line) => line.t >= 0);
  const place = useInSight(current);
  return (
    <div class="scroll" ref={place}>
      {run.data.about && <p class="about">{run.data.about}</p>}
      {run.data.focus && <p class="about">{run.data.focus}</p>}
      <ol class="story">
        {run.story.map((line, i) => (
          <li key={i} aria-current={i === current ? 'step' : undefined} class={i === begins && i > 0 ? 'begins' : ''}>
            {i === 0 && begins !== 0 && <h3>Before 0 s: the cluster starts</h3>}
            <button class={`line ${line.ink}`} onClick={() => go(line.row)}>
              <span class="t">{seconds(line.t)}</span><span class="who">{line.who}</span>
              <span>{line.what}{line.why && <em> {line.why}</em>}</span>
            </button>
          </li>
        ))}
      </ol>
      {!run.isPartial && <Outcome {...{ run }} />}
    </div>
  );
}

export function Outcome({ run }) {
  const { data } = run;
  return (
    <section class="outcome" aria-label="Outcome">
      <p><strong>{data.verdict}</strong> {data.found.join(' · ')} · {data.score}</p>
      {data.proofs.map((text, i) => <pre key={i}>{text}</pre>)}
      {data.complaints.map((text, i) => <p key={i}>{text}</p>)}
      {data.losses && <p>{data.losses}</p>}
      {data.clients.map((text, i) => <p key={i}>{text}</p>)}
      <p>fingerprint {data.fingerprint} · {data.events.toLocaleString('en')} events{data.defects.length > 0 && ` · planted: ${data.defects.join(', ')}`}</p>
      {data.repeat && <p>again: <code>{data.repeat}</code></p>}
    </section>
  );
}

// Only the rows in sight are there: a hundred thousand scroll as one.
export function Rows({ run, row, go, chosen, wanted }) {
  const place = useRef(null);
  const [top, setTop] = useState(0);
  const [height, setHeight] = useState(300);
  const index = after(chosen, row) - 1;
  useLayoutEffect(() => {
    const watcher = new ResizeObserver(() => setHeight(place.current.clientHeight));
    watcher.observe(place.current);
    return () => watcher.disconnect();
  }, []);
  useLayoutEffect(() => {
    const list = place.current, y = index * HIGH;
    if (y < list.scrollTop) list.scrollTop = y;
    else if (y + HIGH > list.scrollTop + list.clientHeight) list.scrollTop = y + HIGH - list.clientHeight;
  }, [index, chosen, height]);
  const first = Math.max(0, Math.floor(top / HIGH) - 5), end = Math.min(chosen.length, Math.ceil((top + height) / HIGH) + 5);
  const items = [];
  for (let i = first; i < end; i++) {
    const id = chosen[i];
    items.push(
      <div key={id} id={`row-${id}`} role="option" aria-selected={id === row} aria-setsize={chosen.length} aria-posinset={i + 1}
        class={`event${run.isFault(id) ? ' fault' : ''}`} style={{ top: `${i * HIGH}px` }} onClick={() => go(id)}>
        <span class="t">{seconds(run.t[id])}</span><span class="who">{run.whoOf(id)}</span>
        <span class="what">{run.marks.some((mark) => mark.row === id) && <b class="bad">✖ </b>}{run.news(id, wanted)} <em>{run.label(id)}</em></span>
      </div>);
  }
  return (
    <div class="scroll rows" ref={place} role="listbox" tabIndex={0} aria-label="Events"
      aria-activedescendant={chosen[index] === row ? `row-${row}` : undefined} onScroll={(event) => setTop(event.target.scrollTop)}>
      <div style={{ height: `${chosen.length * HIGH}px` }}>{items}</div>
      {chosen.length === 0 && <p class="about">No event fits{run.isPartial && ' so far'}. Press Escape in the search to show all again.</p>}
    </div>
  );
}

export function Invariants({ run, go }) {
  const markOf = (one) => run.marks.find((mark) => mark.name === one.name);
  const word = (one) => {
    if (one.held && run.isPartial) return 'not broken so far';
    if (one.held) return one.exposures > 0 ? '✔ held' : '– not exercised';
    return markOf(one).fails ? '✖ BROKEN' : `✖ broken, ${markOf(one).note}`;
  };
  const rank = (one) => (one.held ? (one.exposures > 0 ? 1 : 2) : 0);
  const rows = run.data.invariants.map((one, i) => ({ ...one, promise: run.data.promises[i] })).sort((a, b) => rank(a) - rank(b));
  return (
    <div class="scroll reading" tabIndex={0} aria-label="Invariants">
      <ul class="invariants">
        {rows.map((one) => {
          const mark = markOf(one);
          return (
            <li key={one.name} class={one.held ? (one.exposures > 0 ? '' : 'dim') : 'bad'}>
              <strong>{one.name}</strong> <span class="word">{word(one)}{one.exposures > 0 && ` · exercised ${one.exposures === 1 ? 'once' : `${one.exposures.toLocaleString('en')} times`}`}</span>
              <p>{one.promise}</p>
              {mark && <p>{one.what} <button onClick={() => go(mark.row)}>go to {seconds(run.t[mark.row])} s</button></p>}
            </li>
          );
        })}
      </ul>
    </div>
  );
}
