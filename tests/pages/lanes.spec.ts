// The lanes of a report. picture.spec.ts runs the checks of lanes.ts on the whole library.
import { readFileSync, statSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { expect, expectNoSidewaysScroll, picturePath, type Report, ROOT, test, writeReport } from './fixture.ts';
import { button, press } from './stage.ts';

/** Without an address, the cursor is at the first fault of the scenario or at the failure. */
async function openLanes(page: Page, { url, data }: Report, address = ''): Promise<void> {
  const fault = data.faults.findIndex(({ kind }) => kind !== 'create_topic');
  await page.goto(url + (address || (data.verdict === 'FAIL' || fault < 0 ? '' : `#f${fault + 1}`)));
  if (await page.locator('.lanes-view').count() === 0) await button(page, 'Lanes').click();
  await button(page, 'Lanes').blur();
}

const hash = (page: Page) => page.evaluate(() => location.hash);
const eventNumber = async (page: Page) => Number((await page.locator('.details .number').innerText()).split('#')[1]);

/** The number of pixels of the lanes that have a colour of the page's style. */
const pixelsOf = (page: Page, colour: string) => page.evaluate((name) => {
  const canvas = document.querySelector<HTMLCanvasElement>('.picture canvas');
  const sample = new OffscreenCanvas(1, 1).getContext('2d');
  const all = canvas?.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height);
  if (!canvas || !sample || !all) return -1;
  sample.fillStyle = getComputedStyle(canvas).getPropertyValue(`--${name}`).trim();
  sample.fillRect(0, 0, 1, 1);
  const [wanted] = new Uint32Array(sample.getImageData(0, 0, 1, 1).data.buffer);
  return new Uint32Array(all.data.buffer).filter((pixel) => pixel === wanted).length;
}, colour);

test('keys step, search, filter, zoom and list themselves, and the address follows', async ({ page }) => {
  await openLanes(page, writeReport('zombie-controller'));
  await expect(page.locator('.details .number')).toHaveCount(0);
  expect(await hash(page)).toBe('#f2&lanes'); // the first fault created the topic
  await press(page, 'j');
  const first = await eventNumber(page);
  await press(page, 'ArrowDown');
  const second = await eventNumber(page);
  expect(second).toBeGreaterThan(first);
  expect(await hash(page)).toBe(`#e${second}&lanes`);
  await press(page, 'k');
  expect(await eventNumber(page)).toBe(first);
  await press(page, 'n n');
  await expect(page.locator('.causes')).toContainText('pause b1');
  await press(page, 'N f');
  await expect(page.locator('.tools select').first()).toHaveValue('1');
  await press(page, '/');
  await expect(page.getByRole('searchbox')).toBeFocused();
  await page.keyboard.type('truncates');
  await press(page, 'Enter');
  await expect(page.locator('.details')).toContainText('truncates');
  const span = () => page.locator('.picture canvas').first().getAttribute('aria-label');
  const before = await span();
  await press(page, 'Escape + ?');
  expect(await span()).not.toBe(before);
  await expect(page.getByRole('dialog')).toBeVisible();
  await press(page, 'Escape');
  await expect(page.locator('dialog')).toHaveCount(0);
});

test('the addresses of events and faults open those steps', async ({ page }) => {
  const { url } = writeReport('zombie-controller');
  await page.goto(`${url}#e4000`);
  if (await page.locator('.lanes-view').count() === 0) await press(page, 'l');
  expect(await eventNumber(page)).toBe(4000);
  await page.goto(`${url}#f3`);
  await expect(page.locator('.details .headline')).toHaveText('resume b1');
});

test('a failed run opens at the broken invariant, with the state before and after', async ({ page }) => {
  await openLanes(page, writeReport('leader-crash', '--defect', 'controller-epoch-skips'));
  await expect(page.locator('header')).toContainText('FAIL: safety violated');
  await expect(page.locator('.details')).toContainText('controller-epoch-grows is broken');
  await expect(page.locator('.details')).toContainText('before');
});

test('an invariant that an old version never kept is shown as known', async ({ page }) => {
  await openLanes(page, writeReport('logs-part-for-ever'));
  await page.getByRole('tab', { name: 'Invariants' }).click();
  await page.locator('.invariants li', { hasText: /^believed-isr-complete/ }).getByRole('button').click();
  await expect(page.locator('.details'))
    .toContainText('believed-isr-complete of t-0 is broken, as known of this version');
});

test('every partition can be chosen, and the partition of a step comes into sight', async ({ page }) => {
  const assignment = Array.from({ length: 18 }, (_, first) => [0, 1, 2].map((i) => ((first + i) % 6) + 1));
  const topics = { a: { partitions: assignment.slice(0, 1) }, t: { partitions: assignment.slice(1) } };
  const scenario = {
    cluster: { mode: 'zookeeper', version: '3.9', brokers: 6, topics },
    clients: [{ producer: 'p1', topic: 't', acks: 'all', rate: '50/s', start: '1s' }],
    faults: [{ at: '10s', crash: 'leader(t-10)' }],
    until: '20s',
  };
  await openLanes(page, writeReport(scenario));
  const menu = page.locator('#partitions');
  const expectInSight = async (partition: number) => {
    const perGroup = Number(await menu.locator('option').nth(1).getAttribute('value'));
    await expect(menu).toHaveValue(String(partition - (partition % perGroup)));
  };
  await expect(menu.locator('option').first()).toHaveText(/^a-0 to t-/);
  await expect(page.locator('.partitions')).toContainText('of 18 partitions');
  await expectInSight(5); // the crashed broker leads t-4, t-10 and t-16
  await press(page, 'p');
  await expect(menu).toBeFocused();
  await menu.selectOption('0');
  await expect(menu).toHaveValue('0');

  const failed = writeReport(scenario, '--defect', 'commits-alone');
  await openLanes(page, failed);
  type Invariant = { held: boolean; event: number; partition: string };
  const { invariants } = failed.data as unknown as { invariants: Invariant[] };
  const [broken] = invariants.filter((one) => !one.held).sort((a, b) => a.event - b.event);
  await expectInSight(failed.data.partitions.indexOf(broken.partition));
});

test('the lanes draw the messages of the listed events only', async ({ page }) => {
  await openLanes(page, writeReport('zombie-controller'));
  await expect.poll(() => pixelsOf(page, 'message')).toBeGreaterThan(100);
  await page.getByRole('searchbox').fill('nosuch');
  await expect.poll(() => pixelsOf(page, 'message')).toBe(0);
  await expect(page.locator('#list')).toContainText('No event fits');
  await expect(page.locator('.lanes-view [role=status]')).toHaveText('0 events found');
});

test('the arrow keys step, except where the focused element has a use for them', async ({ page }) => {
  await openLanes(page, writeReport('zombie-controller'));
  for (const place of ['.time', 'ol.story button', '.play']) {
    await page.locator(place).first().focus();
    const before = await hash(page);
    await press(page, 'ArrowRight');
    expect(await hash(page), place).not.toBe(before);
  }
  const here = await hash(page);
  await page.locator('.details').focus();
  await press(page, 'ArrowDown');
  await page.locator('#tab-story').focus();
  await press(page, 'ArrowRight');
  await expect(page.locator('#tab-events')).toBeFocused();
  await expect(page.getByRole('listbox')).toBeVisible();
  expect(await hash(page)).toBe(here);
  await press(page, '? j');
  expect(await hash(page)).toBe(here);
  await press(page, 'Escape');
  await expect(page.locator('#tab-events')).toBeFocused();
});

function luminanceOf(colour: string): number {
  const [red, green, blue] = (colour.match(/\d+/g) ?? []).map((part) => Number(part) / 255)
    .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

// axe-core cannot see the colours on a canvas.
test('every text and every bar of the lanes has enough contrast, in light and dark', async ({ page }) => {
  await openLanes(page, writeReport('leader-crash'));
  const bars = 'leader follower controller candidate paused leaderless isr fault act cursor';
  const expectContrast = async (inks: string, grounds: string, least: number) => {
    const colours = await page.locator('.lanes-view').evaluate((view, names) => names.map((name) => {
      view.style.outlineColor = `var(--${name}, transparent)`;
      return getComputedStyle(view).outlineColor;
    }), `${inks} ${grounds}`.split(' '));
    expect(colours.filter((colour) => !colour.startsWith('rgb('))).toEqual([]);
    const light = colours.map((colour) => luminanceOf(colour) + 0.05);
    inks.split(' ').forEach((ink, i, all) => grounds.split(' ').forEach((ground, g) => {
      const ratio = light[i] / light[all.length + g];
      expect(Math.max(ratio, 1 / ratio), `${ink} on ${ground}`).toBeGreaterThanOrEqual(least);
    }));
  };
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    await expectContrast('ink dim bad good fault act', 'bg panel select', 4.5);
    await expectContrast('onbar', bars, 4.5);
    await expectContrast(`${bars} running routine message edge`, 'bg', 3);
  }
});

test('the page is dark in the dark, and only its lists scroll in a small window', async ({ page }) => {
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.setViewportSize({ width: 800, height: 600 });
  await openLanes(page, writeReport('quorum-leader-paused'));
  const background = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  expect(background.match(/\d+/g)?.map((part) => Number(part) < 64)).toEqual([true, true, true]);
  await expectNoSidewaysScroll(page);
  expect(await page.locator('.lanes-view').evaluate((view) => view.scrollTop + scrollY)).toBe(0);
});

test('with forced colours, the current line has a frame and the lanes are drawn', async ({ page }) => {
  await page.emulateMedia({ forcedColors: 'active' });
  await openLanes(page, writeReport('quorum-leader-paused'));
  await expect(page.locator('[aria-current] .line')).toHaveCSS('outline-style', 'solid');
  await expect.poll(() => pixelsOf(page, 'controller')).toBeGreaterThan(100);
});

test('every control has a name, and a screen reader hears each step once', async ({ page }) => {
  await openLanes(page, writeReport('zombie-controller'));
  const nameless = await page.locator('button, input, select, [role=tab], [role=toolbar], [role=img], main section')
    .evaluateAll((all: HTMLElement[]) => all.filter((one) => !(one.innerText || one.ariaLabel || one.closest('label')))
      .map((one) => one.outerHTML));
  expect(nameless).toEqual([]);
  const spoken = page.locator('output, [aria-live]');
  await expect(spoken).toHaveCount(1);
  await expect(spoken).toContainText('10.000 seconds, FAULT: pause b1');
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 3_600_000);
  await press(page, 'Space');
  await expect(spoken).toHaveText('Playing');
  await press(page, 'Space');
  await page.getByRole('tab', { name: 'Events' }).click();
  await press(page, 'j');
  await expect(page.locator('[role=option][aria-selected=true]')).toHaveCount(1);
});

test('a hundred thousand events open, and can be shown all at once', async ({ page }) => {
  const text = readFileSync(`${ROOT}/scenarios/library/zombie-controller.json`, 'utf8');
  const report = writeReport(JSON.parse(text.replace('"20/s"', '"800/s"').replace('"count": 2000', '"count": 60000')));
  expect(report.data.events).toBeGreaterThanOrEqual(100_000);
  await openLanes(page, report);
  await press(page, 'f f');
  await expect(page.locator('#tab-events')).toHaveText(/\(\d{3},\d{3}\)/);
  await page.screenshot({ path: picturePath('lanes-long') });
});

test('the packed columns of a long run give the same events as the arrays of a short run', async ({ page }) => {
  const cluster = { brokers: 3, topics: { t: { partitions: [[1, 2, 3]] } } };
  const clients = [{ producer: 'p1', topic: 't', acks: 'all', rate: '500/s' }];
  const shown = [];
  for (const [until, isPacked] of [['2s', false], ['20s', true]] as const) {
    const report = writeReport({ cluster, clients, until });
    expect(readFileSync(report.path, 'utf8').includes('"rows":{"t":"')).toBe(isPacked);
    await openLanes(page, report, '#e1500');
    const details = [];
    for (let event = 1500; event < 1506; event++) {
      await page.goto(`${report.url}#e${event}`);
      await expect.poll(() => eventNumber(page)).toBe(event);
      details.push((await page.locator('.details').innerText()).replace(report.words[0], 'FILE'));
    }
    shown.push(details);
  }
  expect(shown[0].join()).toMatch(/records_appended/);
  expect(shown[1]).toEqual(shown[0]);
});

test('the page of thirty brokers with ten thousand partitions is small, and tells what changed', async ({ page }) => {
  const report = writeReport({
    cluster: { mode: 'kraft', brokers: 30, topics: { t: { partitions: 10_000, replicas: 3 } } },
    faults: [{ at: '10s', crash: 'b17', for: '20s' }],
    until: '60s',
  });
  expect(statSync(report.path).size).toBeLessThan(8_000_000);
  await openLanes(page, report);
  await expect(page.locator('ol.story')).toContainText('b17 fenced');
  await page.screenshot({ path: picturePath('lanes-large') });
});
