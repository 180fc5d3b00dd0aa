// Measures the pages: `tests/pages/run PROGRAM --config scripts.config.ts benchmark`. It prints times and judges none.
import { readFileSync, statSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { expect, ROOT, test, writePlayground, writeReport } from './fixture.ts';

const ROUNDS = 5;

function print(what: string, times: number[]): void {
  const sorted = times.map(Math.round).sort((a, b) => a - b);
  console.log(`${what}: median ${sorted[ROUNDS >> 1]} ms (${sorted[0]} to ${sorted[ROUNDS - 1]} ms)`);
}

/** Resolves in the page, with the page's clock, after the frame that first shows an element. */
function paintedAt(selector: string): Promise<number> {
  return new Promise((resolve) => {
    const look = () => {
      if (document.querySelector(selector)) setTimeout(() => resolve(performance.now()));
      else requestAnimationFrame(look);
    };
    requestAnimationFrame(look);
  });
}

async function openingTimes(page: Page, url: string, selector = '[data-node]'): Promise<number[]> {
  const times = [];
  for (let round = 0; round < ROUNDS; round++) {
    await page.goto('about:blank');
    await page.goto(url, { waitUntil: 'commit' });
    times.push(await page.evaluate(paintedAt, selector));
  }
  return times;
}

test('the playground', async ({ page }) => {
  const { path, url } = writePlayground();
  console.log(`size of the file: ${statSync(path).size.toLocaleString('en')} bytes`);
  print('first screen', await openingTimes(page, url, 'a[href="#new"]'));
  print('first picture', await openingTimes(page, `${url}#new`));
  for (const address of ['#new', '#library=zombie-leader']) {
    const times = [];
    for (let round = 0; round < ROUNDS; round++) {
      await page.goto('about:blank');
      await page.goto(url + address);
      await page.locator('[data-node="b2"]').first().click();
      const crash = page.getByRole('dialog').getByText('Crash', { exact: true });
      const painted = page.evaluate(paintedAt, '.band');
      const clicked = await crash.evaluate((element: HTMLElement) => [performance.now(), element.click()][0]);
      times.push((await painted) - Number(clicked));
    }
    print(`a clicked fault in ${address}`, times);
  }
});

test('frames while a run plays', async ({ page }) => {
  await page.goto(`${writePlayground().url}#new`);
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await page.getByRole('button', { name: 'More partitions' }).dblclick();
  await expect(page.getByRole('group', { name: 'Partitions' })).toContainText('3');
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  const frames = await page.evaluate(async () => {
    let count = 0;
    const end = performance.now() + 5000;
    for (; performance.now() < end; count++) await new Promise(requestAnimationFrame);
    return count;
  });
  console.log(`Play: ${frames / 5} frames per second`);
});

test('a long report', async ({ page }) => {
  const text = readFileSync(`${ROOT}/scenarios/library/zombie-controller.json`, 'utf8');
  const scenario = JSON.parse(text.replace('"20/s"', '"750/s"').replace('"count": 2000', '"count": 90000')) as object;
  const { path, url, data } = writeReport(scenario);
  expect(data.events).toBeGreaterThanOrEqual(200_000);
  expect(data, 'a larger run would leave out most of its events').not.toHaveProperty('focus');
  const size = `${data.events.toLocaleString('en')} events, ${statSync(path).size.toLocaleString('en')} bytes`;
  print(`a report of ${size}`, await openingTimes(page, url));
});
