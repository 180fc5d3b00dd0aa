// Building and breaking a cluster by clicks.
import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { diceOf, expectClearPicture, expectImpact, expectSample, runJson } from './drawn.ts';
import { expect, expectAccessible, picturePath, scratchPath, test, writePlayground } from './fixture.ts';
import { button, clock, curtain, press, sentence } from './stage.ts';

test.beforeEach(async ({ page }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(`${writePlayground().url}#new`);
  await expect(sentence(page)).toBeVisible();
});

const settled = (page: Page) => expect(page.locator('.toast')).toHaveCount(0);

async function crash(page: Page, name: string): Promise<void> {
  await page.locator(`[data-node="${name}"]`).first().click();
  await page.getByRole('dialog').getByText('Crash', { exact: true }).click();
}

async function saved(page: Page): Promise<string> {
  await settled(page);
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save').click()]);
  const path = scratchPath('saved.json');
  await download.saveAs(path);
  return path;
}

test('crashes keep the order of their clicks, and a dead cluster ends with its impact', async ({ page }) => {
  for (const name of ['b2', 'b3', 'b1']) await crash(page, name);
  expect(JSON.parse(readFileSync(await saved(page), 'utf8'))).toMatchObject({
    faults: [{ at: '10.001s', crash: 'b2' }, { at: '10.002s', crash: 'b3' }, { at: '10.003s', crash: 'b1' }],
  });
  await press(page, 'End');
  await expect(curtain(page))
    .toContainText(/^Impact.*Writes and reads stopped for 49\.0 s.*25 records are still waiting/);
  await expect(page.locator('.queue')).toHaveAttribute('data-waiting', '25');
});

test('Play goes on after a fault', async ({ page }) => {
  await page.getByLabel('Speed').selectOption('4');
  await button(page, 'Play').click();
  await crash(page, 'b2');
  await expect(page.locator('[data-node="b3"]')).toHaveAccessibleName(/leads/);
});

test('records that were sent with acks=0 are shown as lost', async ({ page }) => {
  await page.getByLabel('acks', { exact: true }).selectOption('0');
  await settled(page);
  await page.locator('[data-node="b2"]').click();
  await page.getByText('Pause for 20 s').click();
  await settled(page);
  await press(page, 'End');
  await expect(page.locator('.cluster')).toContainText(/\d+ records lost: with acks=0/);
});

test('quick clicks all count, and a written record flies unless motion is reduced', async ({ page }) => {
  await button(page, 'More partitions').click({ clickCount: 2 });
  await button(page, 'Write a record').click();
  await expect(page.locator('.copy')).toHaveCount(9);
  await expect(page.locator('.summary')).toContainText('5 written · 1 waiting');
  await expectAccessible(page);
  await press(page, 'j');
  await expect(sentence(page)).toContainText('appends record');
  await expect(clock(page)).toHaveText('10.001 s');
  await expect(page.locator('.flight')).toHaveCount(0);
  await page.emulateMedia({ reducedMotion: 'no-preference' });
  await press(page, 'k j');
  await expect(page.locator('.flight')).toHaveAttribute('data-token', /^[A-Z]$/);
  await press(page, 'End');
  await expect(page.locator('.summary')).toContainText('31 written');
});

test('a change of mode keeps the session timeout, and two runs stand side by side', async ({ page }) => {
  await crash(page, 'b2');
  await settled(page);
  await button(page, 'Compare').click();
  await expect(page.locator('.sentence')).toContainText(/timeout\.ms=18000, the time with stopped writes rises/);
  await page.getByLabel('The change in B').selectOption('KRaft');
  await expect(page.locator('.sides p')).toContainText('broker.session.timeout.ms=6000');
  await expectAccessible(page);
  await button(page, 'Go on with B').click();
  await expect(curtain(page)).toContainText('are now broker.session.timeout.ms=6000');
});

for (let seed = 1; seed <= 6; seed++) {
  test(`random clicks ${seed} leave a clear picture, and a scenario with the same numbers`, async ({ page }) => {
    const dice = diceOf(seed);
    const clickAny = async (selector: string) => {
      const all = page.locator(selector);
      await all.nth(dice(await all.count())).click();
    };
    const actions = [
      () => clickAny('.toolbar :is(.btn, .stepper button):not(:disabled, [aria-disabled=true])'),
      () => button(page, 'More partitions').click(),
      () => press(page, ['j', 'j j j', 'k', '. . . .', 'c', 'p'][dice(6)]),
      () => clickAny('.view-picture button[data-node]').then(() => clickAny('dialog .item:not(:last-child)')),
    ];
    for (let clicks = 1; clicks <= 18; clicks++) {
      await actions[[0, 0, 0, 1, 2, 2, 3, 3][dice(8)]]();
      await settled(page);
      if (clicks % 3 === 0) await expectClearPicture(page);
    }
    await page.screenshot({ path: picturePath(`clicks-${seed}`) });
    const json = runJson(await saved(page));
    await press(page, 'c End');
    if (await button(page, 'Charts').count() > 0) await button(page, 'Charts').click();
    await expectImpact(page, json);
    await expectSample(page, json, 20_000_000 / json.impact.series.step_us);
  });
}
