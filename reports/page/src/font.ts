// eslint-disable-next-line @typescript-eslint/triple-slash-reference -- an import cannot load an ambient module
/// <reference path="./assets.d.ts" />
import url from '@fontsource-variable/inter/files/inter-latin-wght-normal.woff2?inline';

/**
 * Adds the page's font, so that labels have the same widths on every system. A font made from bytes is ready at once,
 * and the content policy does not have to allow any source of fonts.
 */
export function loadFont(): void {
  const bytes = Uint8Array.from(atob(url.slice(url.indexOf(',') + 1)), (letter) => letter.charCodeAt(0));
  document.fonts.add(new FontFace('Inter', bytes, { weight: '100 900' }));
}
