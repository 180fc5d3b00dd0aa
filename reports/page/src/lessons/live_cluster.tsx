// The picture on the first screen: a healthy cluster that keeps writing records until the visitor breaks it.
import type { JSX } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { RunData, Target } from '../data.ts';
import type { Engine } from '../engine/client.ts';
import type { Embedded } from '../engine/requests.ts';
import { useFlights } from '../picture/attention.ts';
import { Cluster } from '../picture/cluster.tsx';
import { classOfLayers, LAYERS, withWording } from '../picture/layers.ts';
import { addressOf } from '../playground/address.ts';
import { FaultMenu } from '../playground/fault_menu.tsx';
import { type FaultMembers, timeAfter, withFault } from '../playground/scenario_text.ts';
import { FIRST_CLUSTER } from '../playground/starter.ts';
import { cursorAt, cursorAtTime } from '../stage/cursor.ts';
import { clockText, SECOND } from '../stage/words.ts';
import { answerOf } from './progress.ts';
import { useTexts } from './texts.ts';

const MOMENT_MS = 800;
/** The loop starts when the logs already hold a few records. */
const LOOP_START = 14 * SECOND;

interface LiveProps {
  engine: Engine;
  embedded: Embedded;
  language: string;
}

interface LoopProps extends Pick<LiveProps, 'embedded' | 'language'> {
  data: RunData;
}

function Loop({ embedded, data, language }: LoopProps): JSX.Element {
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
  const [hasDetails, setDetails] = useState(false);
  const layers = hasDetails ? LAYERS : [];
  const worded = useMemo(() => withWording(data, { language, layers }), [data, language, hasDetails]);
  useFlights(box, worded, moment, 1);
  const breakIt = async (members: FaultMembers) => {
    const at = timeAfter(data, moment);
    location.hash = await addressOf(withFault(FIRST_CLUSTER, members, at, data.until), at);
  };
  const { t, line, says } = data.moments[moment];
  return (
    <>
      <div class="live-head">
        <time>{clockText(t)}</time>
        <p>{language !== 'en' || !hasDetails ? texts.liveHeadline : line < 0 ? says : data.story[line].sentence}</p>
        <span>{texts.liveHint}</span>
        <button class="quiet" aria-pressed={hasDetails} onClick={() => { setDetails(!hasDetails); }}>
          {texts.details}
        </button>
        <button class="quiet" onClick={() => { setPlaying(!isPlaying); }}>
          {isPlaying ? texts.pause : texts.play}
        </button>
      </div>
      <div class={`live-picture ${classOfLayers(layers)}`} ref={box}>
        <Cluster data={worded} moment={moment} picked={menu?.target} isCourse
          picksOnlyNodes={!hasDetails} hidesQuorum={!hasDetails}
          onPick={(target, place) => { setMenu({ target, place }); }} />
      </div>
      {menu && (
        <FaultMenu kinds={embedded.catalogue.faults} data={data} row={cursorAt(data, moment).row} {...menu}
          onFault={(members) => void breakIt(members)} onClose={() => { setMenu(undefined); }} />
      )}
    </>
  );
}

export function LiveCluster({ engine, embedded, language }: LiveProps): JSX.Element {
  const texts = useTexts();
  const [data, setData] = useState<RunData | Error>();
  useEffect(() => {
    engine.ask('run', { text: FIRST_CLUSTER, lanes: false }).then(answerOf)
      .then(({ run }) => { setData(run); }, (error: unknown) => { setData(error as Error); });
  }, []);
  return (
    <section class="live" aria-label={texts.livePicture}>
      {data instanceof Error ? <p role="alert">{data.message}</p>
        : data && <Loop {...{ embedded, data, language }} />}
    </section>
  );
}
