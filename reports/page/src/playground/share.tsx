import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { addressOf } from './address.ts';

export function saveFile(name: string, text: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'application/json' }));
  link.download = name;
  link.click();
  URL.revokeObjectURL(link.href);
}

/** Returns false if the browser has no clipboard or refuses it. */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}

export interface ShareProps {
  text: string;
  /** The end of the address. */
  place: string;
  hasRefusedDraft: boolean;
}

export function Share({ text, place, hasRefusedDraft }: ShareProps): JSX.Element {
  const [link, setLink] = useState('');
  const [result, setResult] = useState('');
  useEffect(() => {
    void addressOf(text).then((address) => setLink(new URL(address + place, location.href).href));
  }, [text, place]);
  const copy = async () => setResult(await copyText(link) ? 'The link is copied.'
    : 'The browser did not allow copying. Select the link and copy it yourself.');
  return (
    <div class="form">
      <h2>Share</h2>
      <p>The link holds the scenario that runs, the step and the view. Nothing is sent to a server.</p>
      {hasRefusedDraft && <p data-ink="bad">The link does not hold your edited text, because that text cannot run.</p>}
      {location.protocol === 'file:' && (
        <p>This page is a local file. Others can add the part from # onward to the address of their own copy.</p>
      )}
      <div class="popup-actions">
        <button class="btn go" onClick={() => void copy()}>Copy</button>
        <input readOnly aria-label="Link" value={link} onFocus={(event) => event.currentTarget.select()} />
      </div>
      <p role="status">{result}</p>
    </div>
  );
}
