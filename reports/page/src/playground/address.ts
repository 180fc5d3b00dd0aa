// A scenario as part of an address: compressed with zlib, whose checksum reveals damage, and encoded in base64url.

/** A slice of this size inflates to about a megabyte at most, so a small link cannot take much memory. */
const SLICE = 1024;
const DAMAGED = 'This link is damaged or incomplete. Ask the sender for the whole link, or for the saved file.';

export async function encodeScenario(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('deflate'));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  return base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/** Returns null as soon as the text exceeds the limit. */
async function inflate(bytes: Uint8Array<ArrayBuffer>, limit: number): Promise<string | null> {
  let offset = 0;
  const slices = new ReadableStream<BufferSource>({
    pull(controller) {
      if (offset < bytes.length) controller.enqueue(bytes.subarray(offset, (offset += SLICE)));
      else controller.close();
    },
  });
  const reader = slices.pipeThrough(new DecompressionStream('deflate')).getReader();
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let text = '';
  let size = 0;
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    size += part.value.length;
    if (size > limit) {
      await reader.cancel();
      return null;
    }
    text += decoder.decode(part.value, { stream: true });
  }
  return text + decoder.decode();
}

export type Decoded = { text: string } | { problem: string };

/** Returns the scenario of a link, or a message for the user. `limit` is the largest size of the text in bytes. */
export async function decodeScenario(code: string, limit: number): Promise<Decoded> {
  const problem = `The scenario in this link is larger than the limit of ${limit.toLocaleString('en')} bytes.`;
  if (code.length > 2 * limit) return { problem };
  try {
    const letters = atob(code.replaceAll('-', '+').replaceAll('_', '/'));
    const text = await inflate(Uint8Array.from(letters, (letter) => letter.charCodeAt(0)), limit);
    return text === null ? { problem } : { text };
  } catch {
    return { problem: DAMAGED };
  }
}

/** The address of a scenario. `t` is the time at which the cursor starts. */
export async function addressOf(text: string, t?: number): Promise<string> {
  return `#s=${await encodeScenario(text)}${t === undefined ? '' : `&t=${t}`}`;
}
