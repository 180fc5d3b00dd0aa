import type { ComponentChildren, JSX } from 'preact';
import { useSay } from './language.ts';

interface TransportProps {
  playing: boolean;
  canGoBack: boolean;
  canGoOn: boolean;
  onStep: (direction: number) => void;
  onPlay: (playing: boolean) => void;
  /** Further controls, which follow the three buttons. */
  children?: ComponentChildren;
}

/** Back, Play and Next. The buttons have the same place in every view, and keep the focus when they cannot act. */
export function Transport({ playing, canGoBack, canGoOn, onStep, onPlay, children }: TransportProps): JSX.Element {
  const say = useSay();
  const [back, next] = [say('Back'), say('Next')];
  return (
    <nav class="transport" aria-label={say('Steps')}>
      <div class="transport-buttons">
        <button class="btn" aria-label={back} aria-disabled={!canGoBack} onClick={() => onStep(-1)}>‹ {back}</button>
        <button class="btn play" aria-label={say(playing ? 'Stop playing' : 'Play')} aria-disabled={!canGoOn}
          onClick={() => onPlay(!playing)}>
          <svg viewBox="0 0 10 10" aria-hidden="true"><path d={playing ? 'M1 1h8v8H1z' : 'M1 0l9 5-9 5z'} /></svg>
          {say(playing ? 'Stop' : 'Play')}
        </button>
        <button class="btn" aria-label={next} aria-disabled={!canGoOn} onClick={() => onStep(1)}>{next} ›</button>
      </div>
      <div class="transport-extras">{children}</div>
    </nav>
  );
}
