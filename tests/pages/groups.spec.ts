// Making and breaking a consumer group in free play.
import { readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { Page } from '@playwright/test';
import { expectClearPicture } from './drawn.ts';
import { expect, expectAccessible, fencepost, picturePath, scratchPath, test, writePlayground } from './fixture.ts';
import { goOn, holdPlayback, passTerms } from './lesson_files.ts';
import { button, clock, curtain, sentence, showMore } from './stage.ts';

const node = (page: Page, name: string) => page.locator(`.view-picture [data-node="${name}"]`).first();
const count = (page: Page, size: string) => page.getByRole('group', { name: size, exact: true }).locator('b');
const groupBox = (page: Page) => page.getByRole('checkbox', { name: 'Group' });
const settled = (page: Page) => expect(page.locator('.toast')).toHaveCount(0);

test.beforeEach(({ page }) => page.emulateMedia({ reducedMotion: 'reduce' }));

async function makeGroup(page: Page): Promise<void> {
  await page.goto(`${writePlayground().url}#new`);
  await showMore(page);
  await button(page, 'More partitions').click();
  await groupBox(page).click();
  await button(page, 'More consumers').click();
  await expect(count(page, 'Consumers')).toHaveText('2');
}

async function open(page: Page, topics: object, member: object): Promise<void> {
  const [file, html] = [scratchPath('group.json'), scratchPath('group.html')];
  const clients = [{ producer: 'p1', topic: 't', rate: '0.5/s', keys: 100 }, { topic: 't', subscribe: true, ...member }];
  writeFileSync(file, JSON.stringify({ cluster: { mode: 'kraft', brokers: 3, topics }, clients, until: '30s' }));
  expect(fencepost('playground', file, '-o', html)).toMatchObject({ status: 0 });
  await page.goto(pathToFileURL(html).href);
  await showMore(page);
}

async function goTo(page: Page, seconds: number): Promise<void> {
  await settled(page);
  await page.getByRole('slider', { name: 'Time' }).fill(String(seconds * 1e6));
}

async function inject(page: Page, name: string, fault: string): Promise<void> {
  await node(page, name).click();
  await page.getByRole('dialog').getByText(fault, { exact: true }).click();
  await expect(curtain(page)).toContainText('Fault added');
}

/** Saves the scenario, and has the program check its run. The file must load without a warning. */
async function expectSavedRun(page: Page, expectations: object[]): Promise<object> {
  await settled(page);
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save').click()]);
  const scenario = JSON.parse(readFileSync(await download.path(), 'utf8')) as object;
  const path = scratchPath('saved.json');
  writeFileSync(path, JSON.stringify({ ...scenario, expect: expectations }));
  const { status, stdout, stderr } = fencepost('run', path);
  expect([status, stderr], stdout).toEqual([0, '']);
  return scenario;
}

const assigned = (member: string, partition: string) => ({ fact: 'partition_assigned', node: member, partition });

test('a group shares the partitions, and a crashed member gets the countdown, Skip and Restart', async ({ page }) => {
  await makeGroup(page);
  await expect(groupBox(page)).toBeChecked();
  await goTo(page, 20);
  await expectClearPicture(page);
  await expectAccessible(page);
  await page.screenshot({ path: picturePath('group-made') });
  await inject(page, 'reader2', 'Crash');
  await goTo(page, 30);
  await expect(curtain(page)).toContainText(/In 3[2-5][\d.]* s, .*reader2/);
  await expect(button(page, 'Restart reader2')).toBeVisible();
  await expectClearPicture(page);
  await expect(page.locator('.view-picture .commit').first()).toHaveText(/committed offset [1-9]/);
  await page.screenshot({ path: picturePath('group-countdown') });
  expect(await page.locator('.view-picture').evaluate((view) => view.scrollHeight - view.clientHeight)).toBe(0);
  await button(page, /^Skip 3/).click();
  await expect(sentence(page)).toContainText('reader2');
  await expect(curtain(page)).not.toContainText(/(Trouble|Outage).*have a leader/);
  await page.screenshot({ path: picturePath('group-expired') });
  const expiry = parseFloat(await clock(page).innerText());
  const between = [expiry - 0.01, expiry + 0.01].map((time) => `${time.toFixed(3)}s`);
  await expectSavedRun(page, [{ fact: 'member_removed', consumer: 'reader2', between }, assigned('reader', 't-1')]);
  await goTo(page, 72);
  await page.screenshot({ path: picturePath('group-taken-over') });
  await button(page, 'Restart reader2').click();
  await expectSavedRun(page, [{ ...assigned('reader2', 't-1'), between: ['72s', '80s'] }]);
  await page.getByTitle('t-1 on b1').click();
  await expect(page.locator('.log .commit')).toHaveText(/committed offset [1-9]/);
  await expect(page.locator('.replica .card', { hasText: 'group coordinator' })).toHaveCount(1);
  await expectClearPicture(page);
  await page.screenshot({ path: picturePath('group-partition') });
});

test('the topic on groups marks the coordinator and the committed offset', async ({ page }) => {
  await holdPlayback(page);
  await page.goto(`${writePlayground().url}#lesson=111`);
  await passTerms(page);
  for (const answer of ['one', 'after about 45 s', 'all five']) {
    await expect(curtain(page)).toBeVisible();
    while (!await button(page, answer).isVisible()) await goOn(page);
    await button(page, answer).click();
    await expect(button(page, answer)).toBeHidden();
  }
  await expect(sentence(page)).toContainText('r2 continues t-0 at offset 2');
  const log = page.getByTitle('t-0 on b1');
  await expect(log).toContainText('billing committed offset 2');
  await expect(log.locator('i:has(.commit-mark)')).toHaveText('E');
  await expect(node(page, 'b1')).toContainText('group coordinator');
  await expect(node(page, 'b2')).not.toContainText('coordinator');
  await expect(page.locator('.duty').first()).toHaveText('down, not in the group');
  await page.screenshot({ path: picturePath('group-topic') });
});

test('a member restarts cleanly, and a dissolved group leaves nothing behind', async ({ page }) => {
  await makeGroup(page);
  await inject(page, 'reader2', 'Restart');
  await expectSavedRun(page, [{ ...assigned('reader', 't-1'), between: ['10s', '15s'] }]);
  await groupBox(page).click();
  await expect(curtain(page)).toContainText('Without a group');
  expect(JSON.stringify(await expectSavedRun(page, []))).not.toMatch(/group|offsets|subscribe|stop/);
  await button(page, 'Undo').click();
  await expect(groupBox(page)).toBeChecked();
  await button(page, 'Fewer consumers').click({ clickCount: 2 });
  await expect(groupBox(page)).toBeDisabled();
  expect(JSON.stringify(await expectSavedRun(page, []))).not.toMatch(/reader|offsets/);
});

test('a written group gets another static member, and still reads on two brokers', async ({ page }) => {
  await open(page, { t: { partitions: 2 } }, { consumer: 'r1', config: { 'group.id': 'g', 'group.instance.id': 'a' } });
  await button(page, 'More consumers').click();
  await button(page, 'Fewer brokers').click();
  await expect(count(page, 'Brokers')).toHaveText('2');
  await expect(node(page, 'r2')).toBeVisible();
  await expect(page.locator('body')).not.toContainText('52 partitions');
  await expectSavedRun(page, [assigned('r1', 't-0'), assigned('r2', 't-1')]);
});

test('the controls pass over an internal topic, and over a member that has not started', async ({ page }) => {
  const topics = { __consumer_offsets: { partitions: 5 }, t: { partitions: 2 } };
  await open(page, topics, { consumer: 'r1', start: '20s', config: { 'group.id': 'g' } });
  await expect(count(page, 'Partitions')).toHaveText('2');
  await expect(page.locator('.repair')).toHaveCount(0);
  await button(page, 'Crash the leader').click();
  expect(await expectSavedRun(page, [])).toMatchObject({ faults: [{ crash: 'leader(t-0)' }] });
});
