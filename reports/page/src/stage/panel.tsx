import type { ComponentChildren, JSX } from 'preact';
import type { Tone } from './words.ts';

interface PanelProps {
  /** A few words above the title, such as "Predict · 1 of 4". */
  tag: ComponentChildren;
  tone?: Tone;
  title?: ComponentChildren;
  /** Buttons with the class `btn`, and notes as `span` elements. They stay in sight when the text scrolls. */
  actions?: ComponentChildren;
  children?: ComponentChildren;
}

/** The content of the curtain, or of its place once the curtain is lifted. */
export function Panel({ tag, tone, title, actions, children }: PanelProps): JSX.Element {
  const isLong = typeof title === 'string' && title.length > 64;
  return (
    <>
      <div class="panel-text reading" tabIndex={0} role="group" aria-label="Text of the panel">
        <p class="panel-tag" data-ink={tone}>{tag}</p>
        {title && <h2 class={isLong ? 'long' : undefined}>{title}</h2>}
        {children}
      </div>
      {actions && <div class="panel-actions">{actions}</div>}
    </>
  );
}
