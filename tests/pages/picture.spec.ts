// The picture of the cluster. The screenshot of each key moment is left in BUILD/pictures.
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Page } from '@playwright/test';
import {
  expect, expectAccessible, expectNoSidewaysScroll, fencepost, picturePath, type Report, scenariosIn, scratchPath, test,
  WIDTHS, writeReport,
} from './fixture.ts';
import { labelFaults } from './label_faults.ts';
import { checkLanes } from './lanes.ts';

const [PHONE, LAPTOP] = WIDTHS;

async function open(page: Page, report: Report, address = 'key'): Promise<void> {
  await page.goto(`${report.url}#${address}`);
  await page.keyboard.press('p');
  await expect(page.locator('.cluster .board')).toBeVisible();
}

async function goTo(page: Page, moment: number): Promise<void> {
  await page.evaluate((hash) => new Promise((done) => {
    if (location.hash === hash) done(undefined);
    addEventListener('hashchange', done, { once: true });
    location.hash = hash;
  }), `#m${moment}`);
}

/** Checks the key moment at each width, and a few other moments on a laptop and on a phone. */
async function expectLegible(page: Page, name: string, { data }: Report): Promise<void> {
  const faults: string[] = [];
  const check = async (where: string) => faults.push(...(await labelFaults(page)).map((one) => `${where}: ${one}`));
  await page.screenshot({ path: picturePath(name) });
  const stops = data.moments.flatMap(({ line }, i) => (line < 0 ? [] : [i]));
  const others = [...[0.4, 0.8].map((share) => stops[Math.floor(stops.length * share)]), data.moments.length - 1];
  for (const size of [...WIDTHS.filter((one) => one !== LAPTOP), LAPTOP]) {
    await page.setViewportSize(size);
    for (const moment of size.width > LAPTOP.width ? [data.key] : [...others, data.key]) {
      await goTo(page, moment);
      await check(`moment ${moment} at ${size.width} px`);
    }
    await expectNoSidewaysScroll(page);
  }
  expect(faults).toEqual([]);
}

const hiddenHeight = (page: Page) =>
  page.locator('.view-picture').evaluate((view) => view.scrollHeight - view.clientHeight);
const rowOf = (page: Page, node: string) =>
  page.locator('.replica', { has: page.locator(`.card[data-node=${node}]`) });

for (const folder of ['library', 'lessons']) {
  for (const path of scenariosIn(`scenarios/${folder}`)) {
    const name = basename(path, '.json');
    if (/^1\d\d-/.test(name)) continue; // course.spec.ts checks every step of these topics
    test(`the picture of ${name} is legible and fits the window`, async ({ page }) => {
      const report = writeReport(path);
      await open(page, report);
      expect(await hiddenHeight(page), 'pixels that need scrolling').toBeLessThanOrEqual(0);
      await expectLegible(page, name, report);
      if (folder === 'library') await checkLanes(page, report);
    });
  }
}

const SEARCHES = [
  ['zombie-leader', '--lost'],
  ['tests/random/kraft-combined.json', '--defect', 'commits-alone'],
  ['tests/random/reassign.json', '--offline', '5s'],
];
for (const [i, words] of SEARCHES.entries()) {
  test(`the picture of what \`find ${words.join(' ')}\` writes is legible`, async ({ page }) => {
    const folder = scratchPath('found');
    expect([10, 11]).toContain(fencepost('find', ...words, '--jobs', '1', '--out', folder).status);
    const found = readdirSync(folder).find((name) => /-[0-9a-f]+\.json$/.test(name));
    const report = writeReport(join(folder, found!));
    await open(page, report);
    await expectLegible(page, `found-${i + 1}`, report);
  });
}

const numbers = (count: number, from = 1) => Array.from({ length: count }, (_, i) => from + i);
const LONG = 'payments.settlement-events.eu-central-1.compacted-v2';
const UNUSUAL: Record<string, object> = {
  'no topics': { cluster: { brokers: 3 }, faults: [{ at: '2s', crash: 'controller' }], until: '30s' },
  'only a quorum of combined nodes': {
    cluster: { mode: 'kraft', brokers: 3, controllers: ['b1', 'b2', 'b3'] },
    faults: [{ at: '2s', pause: 'controller', for: '6s' }], until: '15s',
  },
  'one replica': {
    cluster: { brokers: 1, topics: { t: { partitions: [[1]] } } },
    clients: [{ producer: 'p1', topic: 't', rate: '1/s', count: 5 }], faults: [{ at: '4s', pause: 'b1' }], until: '9s',
  },
  'seven replicas in two halves': {
    cluster: { brokers: 7, topics: { t: { partitions: [numbers(7)] } } },
    clients: [{ producer: 'p1', topic: 't', acks: 1, rate: '2/s', count: 80 }],
    faults: [{ at: '4s', cut: [['b1', 'b3', 'b5'], ['zookeeper', 'b2', 'b4', 'b6', 'b7']], for: '30s' }],
    until: '45s',
  },
  '300 brokers': {
    cluster: {
      mode: 'kraft', brokers: 300, racks: { north: numbers(100), south: numbers(100, 101), west: numbers(100, 201) },
      topics: { t: { partitions: [[1, 101, 201], [202, 2, 102]] } },
    },
    faults: [{ at: '1s', crash: 'b1' }, { at: '1s', pause: 'b150' }], until: '12s',
  },
  'long names and many clients': {
    title: 'The settlement cluster loses the power of one broker while three writers and three fraud detectors use it, '
      + 'and the broker is back a second later',
    cluster: {
      brokers: 3, racks: { 'europe-central-availability-zone-1a': [1, 2], 'asia-northeast-availability-zone-3c': [3] },
      topics: { [LONG]: { partitions: [[1, 2, 3], [2, 3, 1]] } },
    },
    clients: [
      ...numbers(3).map((i) => ({ producer: `settlement-writer-${i}`, topic: LONG, acks: 1, rate: '100/s' })),
      ...numbers(3).map((i) => ({ consumer: `fraud-detection-reader-${i}`, topic: LONG })),
    ],
    faults: [{ at: '3s', power_loss: 'b1', for: '1s' }], until: '6s',
  },
};
for (const [name, scenario] of Object.entries(UNUSUAL)) {
  test(`the picture of a cluster with ${name} is legible`, async ({ page }) => {
    const report = writeReport(scenario);
    await open(page, report);
    await expectLegible(page, name.replace(/\W+/g, '-'), report);
  });
}

test('the detector finds labels that overlap, leave their box or are clipped', async ({ page }) => {
  await open(page, writeReport('zombie-leader'));
  await page.evaluate(() => {
    const style = (selector: string) => document.querySelector<HTMLElement>(selector)!.style;
    style('.card .role').marginTop = '-1.2em';
    style('.client-pill').cssText = 'width: 1em; white-space: nowrap';
    style('.watermark').cssText = 'width: 3em; overflow: hidden';
  });
  const faults = await labelFaults(page);
  expect(faults).toContain('"b2" overlaps "follows b3"');
  expect(faults).toContain('"acks=1" leaves client-pill');
  expect(faults).toContain('"high watermark 450" leaves watermark ends');
});

// With acks=1 no write is slow, so the story has no stop that would lengthen the fault's band.
const reportWithShortBand = () => writeReport('lost-packets', '--set', 'acks=1');

test('the detector finds labels of the time bar that end in an ellipsis', async ({ page }) => {
  await open(page, reportWithShortBand());
  await page.evaluate(() => {
    const style = (selector: string) => document.querySelector<HTMLElement>(selector)!.style;
    style('.band-text').cssText = 'flex: none; width: 5em; overflow: hidden; text-overflow: ellipsis';
    style('.rail li:last-child span').width = '2em';
  });
  const faults = await labelFaults(page);
  expect(faults).toContain('"lose 10% of the packets between b2 and b3 for 20 s" ends in an ellipsis');
  expect(faults).toContain('"end of the run" ends in an ellipsis');
});

test('a band with too little room has a shorter label, and its tooltip has the whole text', async ({ page }) => {
  await open(page, reportWithShortBand());
  const band = page.locator('.band-text');
  await expect(band).toHaveText('lose 10% of the packets between b2 and b3 for 20 s');
  await page.setViewportSize(PHONE);
  await expect(band).toHaveText('loss between b2 and b3');
  await expect(band).toHaveAttribute('title', 'lose 10% of the packets between b2 (leader of t-0) and b3 for 20 s');
});

test('the picture says who leads, what is lost and why, and lost records stay to the end', async ({ page }) => {
  const report = writeReport('zombie-leader');
  await open(page, report);
  for (const moment of [report.data.key, report.data.moments.length - 1]) {
    await goTo(page, moment);
    await expect(page.locator('.card.leader')).toHaveAccessibleName(/^b3, leads, leader epoch 1/);
    await expect(rowOf(page, 'b2')).toContainText('1,102 acknowledged records lost');
    await expect(rowOf(page, 'b2').locator('.cell.lost').first()).toBeVisible();
    await expect(rowOf(page, 'b3').locator('.cell.lost')).toHaveCount(0);
    await expect(page.locator('.pill.loss')).toContainText('acks=1');
  }
});

test('a paused leader, a zombie and a leader differ in more than colour', async ({ page }) => {
  const report = writeReport('zombie-leader');
  const firstAt = (seconds: number) => report.data.moments.findIndex(({ t }) => t >= seconds * 1e6);
  await open(page, report, `m${firstAt(12)}`);
  const card = page.locator('.card[data-node=b2]');
  await expect(card).toContainText('paused');
  await expect(card).toHaveCSS('background-image', /repeating-linear-gradient/);
  await expect(rowOf(page, 'b2')).toContainText('expires in 4.2');
  const ringAt12 = await rowOf(page, 'b2').locator('.ring .left').getAttribute('stroke-dasharray');
  await goTo(page, firstAt(15));
  await expect(rowOf(page, 'b2')).toContainText('expires in 1.2');
  const ringAt15 = await rowOf(page, 'b2').locator('.ring .left').getAttribute('stroke-dasharray');
  expect(parseFloat(ringAt15!)).toBeLessThan(parseFloat(ringAt12!));
  await goTo(page, firstAt(31));
  await expect(card).toContainText('believes it leads');
  await expect(card).toHaveCSS('border-top-style', 'dashed');
  await expect(page.locator('.card[data-node=b3]')).toHaveCSS('border-top-style', 'solid');
});

test('a cut is drawn between the rows that it parts', async ({ page }) => {
  await open(page, writeReport('leader-cut-from-followers'));
  await expect(page.locator('.pill.cut')).toHaveText('Cut between b1 and b2 + b3');
  await expect(page.locator('.straight.cut')).toHaveCount(1);
  await expect(page.locator('.bracket.cut')).toHaveCount(1);
});

test('the picture follows the story until the reader chooses a log', async ({ page }) => {
  const report = writeReport('quorum-shorter-log');
  await open(page, report);
  const choice = page.getByRole('combobox', { name: 'The log that is shown' });
  await expect(rowOf(page, 'c2')).toContainText('1 vote of 2 needed');
  await choice.selectOption({ label: 't-0' });
  await goTo(page, report.data.key + 1);
  await expect(rowOf(page, 'b1')).toContainText('leads, leader epoch 0');
  await expect(page.locator('.others [data-node=c2]')).toContainText('candidate');
  await goTo(page, report.data.key);
  await expect(rowOf(page, 'c2')).toHaveCount(0);
  await choice.selectOption({ label: 'Follow the story' });
  await expect(rowOf(page, 'c2')).toBeVisible();
});

for (const colorScheme of ['light', 'dark'] as const) {
  test(`the picture is accessible in the ${colorScheme} scheme`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(colorScheme === 'dark' ? PHONE : LAPTOP);
    for (const name of ['zombie-leader', 'quorum-leader-paused']) {
      await open(page, writeReport(name));
      await expectAccessible(page);
    }
  });
}
