import type { Page } from '@playwright/test';
import { expect, expectNoSidewaysScroll, fencepost, type Report } from './fixture.ts';

const oneLine = (text: string) => text.replace(/\s+/g, ' ');

/** Checks that the lanes are painted and tell the story that `run` tells. The report must be open, with "#key". */
export async function checkLanes(page: Page, { data, words }: Report): Promise<void> {
  await page.keyboard.press('l');
  const listed = oneLine(await page.locator('ol.story').innerText());
  const told = oneLine(fencepost('run', '-v', ...words).stdout);
  expect(data.story.length).toBeGreaterThan(0);
  expect(data.story.filter((line) => !listed.includes(oneLine(line.what))), 'lines that the page lacks').toEqual([]);
  expect(data.story.filter((line) => !told.includes(oneLine(line.what))), 'lines that `run` lacks').toEqual([]);
  await page.waitForFunction(() => {
    const canvas = document.querySelector<HTMLCanvasElement>('.picture canvas');
    return canvas?.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height).data.some((value) => value !== 0);
  });
  await expectNoSidewaysScroll(page);
  await page.keyboard.press('l');
}
