// The parts of the stage, as a user finds them.
import type { Locator, Page } from '@playwright/test';
import type { RunData } from '../../reports/page/src/data.ts';

export const button = (page: Page, name: string | RegExp): Locator => page.getByRole('button', { name, exact: true });
export const sentence = (page: Page): Locator => page.locator('.sentence > span');
export const clock = (page: Page): Locator => page.locator('.sentence time');
export const curtain = (page: Page): Locator => page.getByRole('region', { name: /^(Curtain|질문과 설명)$/ });

/** Shows all controls of free play, unless they are shown already. */
export async function showMore(page: Page): Promise<void> {
  const more = button(page, 'More');
  if (await more.getAttribute('aria-pressed') === 'false') await more.click();
  await more.blur();
}

/** Presses keys, whose names are separated by spaces. */
export async function press(page: Page, keys: string): Promise<void> {
  for (const key of keys.split(' ')) await page.keyboard.press(key);
}

/** The index of the first moment whose story line contains a text. */
export function momentOf(data: RunData, text: string): number {
  const moment = data.moments.findIndex(({ line }) => data.story[line]?.what.includes(text));
  if (moment < 0) throw new Error(`no story line contains "${text}"`);
  return moment;
}

export const sentenceAt = (data: RunData, moment: number): string => data.story[data.moments[moment].line].sentence;
