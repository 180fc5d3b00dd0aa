// The picture on the first screen: a healthy cluster that keeps writing records until the visitor breaks it.
import type { JSX } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { RunData, Target } from '../data.ts';
import type { Engine } from '../engine/client.ts';
import type { Embedded } from '../engine/requests.ts';
import { useFlights } from '../picture/attention.ts';
import { Cluster } from '../picture/cluster.tsx';
import { withWording } from '../picture/layers.ts';
import { addressOf } from '../playground/address.ts';
import { FaultMenu } from '../playground/fault_menu.tsx';
import { type FaultMembers, timeAfter, withEdits, withFault } from '../playground/scenario_text.ts';
import { cursorAt, cursorAtTime } from '../stage/cursor.ts';
import { clockText, SECOND } from '../stage/words.ts';
import { answerOf } from './progress.ts';
import { useTexts } from './texts.ts';

const MOMENT_MS = 800;
/** The loop starts when the logs already hold a few records. */
const LOOP_START = 6 * SECOND;

interface LiveProps {
  engine: Engine;
  embedded: Embedded;
  /** A scenario. The picture shows its cluster without its faults. */
  scenario: string;
  language: string;
}

interface LoopProps extends Pick<LiveProps, 'embedded' | 'language'> {
  text: string;
  data: RunData;
}

function Loop({ embedded, text, data, language }: LoopProps): JSX.Element {
  const texts = useTexts();
  const first = cursorAtTime(data, LOOP_START).moment;
  const [moment, setMoment] = useState(first);
  const [isPlaying, setPlaying] = useState(!matchMedia('(prefers-reduced-motion: reduce)').matches);
  const [menu, setMenu] = useState<{ target: Target; place: DOMRect }>();
  useEffect(() => {
    if (!isPlaying || menu) return undefined;
    const timer = setTimeout(setMoment, MOMENT_MS, moment + 2 < data.moments.length ? moment + 1 : first);
    return () => { clearTimeout(timer); };
  }, [isPlaying, menu, moment]);
  const box = useRef<HTMLDivElement>(null);
  const worded = useMemo(() => withWording(data, language), [data, language]);
  useFlights(box, worded, moment, 1);
  const breakIt = async (members: FaultMembers) => {
    const at = timeAfter(data, moment);
    location.hash = await addressOf(withFault(text, members, at, data.until), at);
  };
  const { t, line, says } = data.moments[moment];
  return (
    <>
      <div class="live-head">
        <time>{clockText(t)}</time>
        <p>{language !== 'en' ? texts.liveHeadline : line < 0 ? says : data.story[line].sentence}</p>
        <span>{texts.liveHint}</span>
        <button class="quiet" onClick={() => { setPlaying(!isPlaying); }}>
          {isPlaying ? texts.pause : texts.play}
        </button>
      </div>
      <div class="live-picture" ref={box}>
        <Cluster data={data} moment={moment} picked={menu?.target} language={language}
          onPick={(target, place) => { setMenu({ target, place }); }} />
      </div>
      {menu && (
        <FaultMenu kinds={embedded.catalogue.faults} data={data} row={cursorAt(data, moment).row} {...menu}
          onFault={(members) => void breakIt(members)} onClose={() => { setMenu(undefined); }} />
      )}
    </>
  );
}

export function LiveCluster({ engine, embedded, scenario, language }: LiveProps): JSX.Element {
  const texts = useTexts();
  const [text] = useState(() => withEdits(scenario, [{ path: ['faults'] }, { path: ['$schema'] }]));
  const [data, setData] = useState<RunData | Error>();
  useEffect(() => {
    engine.ask('run', { text }).then(answerOf).then(({ run }) => { setData(run); }, (error: unknown) => {
      setData(error as Error);
    });
  }, []);
  return (
    <section class="live" aria-label={texts.livePicture}>
      {data instanceof Error ? <p role="alert">{data.message}</p>
        : data && <Loop {...{ embedded, text, data, language }} />}
    </section>
  );
}
