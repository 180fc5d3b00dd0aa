// The stage of a report: the sentence, the time bar, the controls and the curtain.
import type { Page } from '@playwright/test';
import {
  expect, expectAccessible, expectNoSidewaysScroll, picturePath, test, WIDTHS, writeReport,
} from './fixture.ts';
import { button, clock, curtain, momentOf, press, sentence, sentenceAt } from './stage.ts';

/** Everything in the document, with its title and all attributes, but without the page's own code. */
const documentText = (page: Page) => page.evaluate(() => {
  const copy = document.documentElement.cloneNode(true) as HTMLElement;
  for (const code of copy.querySelectorAll('style, script:not([type])')) code.remove();
  return copy.outerHTML;
});

test('with a curtain a report opens before the first fault, and Next and Back go by stops', async ({ page }) => {
  const { url, data } = writeReport('zombie-leader', '--curtain');
  const stops = data.moments.flatMap(({ line }, at) => (line >= 0 && at >= momentOf(data, 'pause b2') ? [at] : []));
  await page.goto(url);
  await expect(clock(page)).toHaveText(/^(9\.\d+|10\.000) s$/);
  await expect(sentence(page)).not.toHaveText(sentenceAt(data, stops[0]));
  for (const stop of stops) {
    await button(page, 'Next').click();
    await expect(sentence(page)).toHaveText(sentenceAt(data, stop));
  }
  await button(page, 'Back').click();
  await expect(sentence(page)).toHaveText(sentenceAt(data, stops[stops.length - 2]));
  await page.locator('.rail li:has(+ [aria-current]) button').click();
  await expect(sentence(page)).toHaveText(sentenceAt(data, stops[stops.length - 3]));
});

test('the time bar shows the real time between stops, and a fault as a band', async ({ page }) => {
  const { url, data } = writeReport('zombie-leader', '--curtain');
  await page.goto(`${url}#m${momentOf(data, 'resume b2')}`);
  const start = page.locator('.rail li', { hasText: '+6.2 s' });
  const band = page.getByRole('group', { name: 'Faults' }).getByRole('button', { name: /^pause b2/ });
  const [from, to, box] = await Promise.all([start, page.locator('.rail [aria-current]'), band].map(async (one) => {
    return (await one.boundingBox()) ?? { x: NaN, width: NaN };
  }));
  expect(Math.abs(box.x - from.x)).toBeLessThan(3);
  expect(Math.abs(box.x + box.width - to.x)).toBeLessThan(3);
});

test('the keys and the small buttons go through the moments between stops', async ({ page }) => {
  const { url, data } = writeReport('zombie-leader');
  const at = data.moments.findIndex(({ says, line }, i) => says && line < 0 && data.moments[i - 1]?.line >= 0);
  await page.goto(`${url}#m${at - 1}`);
  await press(page, '.');
  await expect(sentence(page)).toHaveText(data.moments[at].says ?? '');
  await page.reload();
  await expect(sentence(page)).toHaveText(data.moments[at].says ?? '');
  await button(page, 'Previous moment').click();
  await expect(sentence(page)).toHaveText(sentenceAt(data, at - 1));
  await press(page, 'End');
  await expect(clock(page)).toHaveText('60.000 s');
  await expect(curtain(page)).toContainText('PASS WITH LOSS');
});

test('Play goes by moments at the chosen speed, and Next does not wait for it', async ({ page }) => {
  const { url, data } = writeReport('zombie-leader');
  await page.clock.install();
  await page.goto(url);
  await page.clock.pauseAt(Date.now() + 3_600_000);
  const secondsAfterPlaying = async (speed: string) => {
    await press(page, 'Home');
    await page.getByLabel('Speed').selectOption(speed);
    await button(page, 'Play').click();
    for (let i = 0; i < 10; i++) await page.clock.runFor(500);
    return parseFloat(await clock(page).innerText());
  };
  expect(await secondsAfterPlaying('0.5')).toBeLessThan(await secondsAfterPlaying('8'));
  await page.goto(`${url}#m${momentOf(data, 'pause b2') - 1}`);
  await expect(clock(page)).toHaveText(/^(9\.\d+|10\.000) s$/);
  await button(page, 'Next').click();
  await expect(sentence(page)).toHaveText(sentenceAt(data, momentOf(data, 'pause b2')));
  await expect(button(page, 'Play')).toBeVisible();
});

test('the curtain leaves nothing about the future in the document, and one click lifts it', async ({ page }) => {
  const { url, data } = writeReport('zombie-leader', '--curtain');
  const now = momentOf(data, 'pause b2');
  const later = data.moments.slice(now + 1).flatMap(({ line }) => data.story[line] ?? []);
  const secrets = [
    data.title, data.about.slice(0, 60), data.file, 'PASS', '1,102', data.fingerprint, 'held back', 'exercised',
    ...later.flatMap((line) => [line.sentence, line.label, line.what]),
  ];
  const expectNoSecret = async () => {
    const text = await documentText(page);
    expect(secrets.filter((secret) => text.includes(secret))).toEqual([]);
  };
  await page.goto(url);
  await button(page, 'Next').click();
  await expectNoSecret();
  await button(page, 'Whole story').click();
  await expectNoSecret();
  await press(page, 'Escape l');
  for (const name of ['Story', 'Invariants', 'Events']) {
    await page.getByRole('tab', { name }).click();
    await expectNoSecret();
  }
  await page.getByRole('searchbox').fill('zk_session_closed');
  await press(page, 'Enter');
  await expect(page.getByRole('tab', { name: 'Events (0)' })).toBeVisible();
  await expect(page.locator('.details')).toContainText('10.000 s');
  await button(page, 'Lift the curtain').click();
  await expect(page.getByRole('tab', { name: /Events \([1-9]/ })).toBeVisible();
  await expect(page.locator('header')).toContainText('PASS WITH LOSS');
  expect(await page.title()).toContain(data.title);
});

test('two runs with the same past have the same lanes under the curtain', async ({ page }) => {
  const pictures = [];
  for (const later of [[], [{ at: '20s', pause: 'b1', for: '9s' }, { at: '21s', wipe: 'b3' }]]) {
    const { url } = writeReport({
      cluster: { mode: 'zookeeper', brokers: 3, topics: { t: { partitions: [[2, 3, 1]] } } },
      clients: [{ producer: 'p1', topic: 't', acks: 1, rate: '5/s', start: '1s' }],
      faults: [{ at: '10s', crash: 'b2' }, ...later],
    }, '--curtain');
    await page.goto(`${url}#f2`);
    await press(page, 'l 0');
    await expect.poll(() => page.locator('.picture canvas').first().getAttribute('aria-label')).toContain('to 60.000');
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => setTimeout(done, 100))));
    pictures.push(await page.locator('.lanes-view').screenshot());
  }
  expect(pictures[0].equals(pictures[1])).toBe(true);
});

test('a report opens on its result, and a failed run on its failure @short', async ({ page }) => {
  const { url, data } = writeReport('zombie-leader');
  await page.goto(url);
  await expect(curtain(page)).toContainText('PASS WITH LOSS');
  await expect(sentence(page)).toHaveText(sentenceAt(data, data.key));
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(data.title);
  await page.goto(writeReport('leader-crash', '--defect', 'controller-epoch-skips').url);
  await expect(curtain(page)).toContainText('FAIL: safety violated');
  await expect(curtain(page)).toContainText('controller-epoch-grows is broken');
});

test('"Why?" lists the causes, and a cause moves the cursor of both views @short', async ({ page }) => {
  const { url, data } = writeReport('zombie-leader');
  await page.goto(`${url}#m${momentOf(data, 'leader b3')}`);
  await button(page, 'Why?').click();
  const causes = page.getByRole('region', { name: 'Why?' });
  await expect(causes).toContainText('session of b2 expires');
  await causes.getByRole('button', { name: /b2.* is paused/ }).click();
  await expect(sentence(page)).toHaveText(sentenceAt(data, momentOf(data, 'pause b2')));
  await button(page, 'Lanes').click();
  await expect(page.locator('.details .headline')).toContainText('pause b2');
});

test('a story of three thousand lines has as few stops on the bar as a short one', async ({ page }) => {
  const { url, data } = writeReport('zombie-leader');
  await page.goto(`${url}#key`);
  const few = await page.locator('.rail li').count();
  expect(few).toBeLessThan(data.story.length);
  const faults = Array.from({ length: 1000 }, (_, i) => ({ at: `${2 * i}s`, expire_session: `b${(i % 3) + 1}` }));
  const long = writeReport({ cluster: { mode: 'zookeeper', brokers: 3 }, faults, until: '2000s' });
  expect(long.data.story.length).toBeGreaterThan(3000);
  await page.goto(`${long.url}#f500`);
  await expect(page.locator('.rail li')).toHaveCount(few);
  await press(page, 'End s');
  await expect(page.locator('.steps li')).toHaveCount(long.data.story.length);
});

for (const size of WIDTHS) {
  test.describe(`at ${size.width} pixels`, () => {
    test.use({ viewport: size, hasTouch: size.width < 700 });

    test('Back, Play and Next never move', async ({ page }) => {
      await page.goto(writeReport('zombie-leader', '--curtain').url);
      const places = () => page.locator('.transport-buttons button')
        .evaluateAll((all) => all.map((one) => JSON.stringify(one.getBoundingClientRect())));
      const first = await places();
      expect(first).toHaveLength(3);
      await expect(button(page, 'Next')).toBeInViewport({ ratio: 1 });
      await (size.width < 700 ? button(page, 'Next').tap() : button(page, 'Next').click());
      await expect(page.locator('.rail [aria-current]')).toContainText('b2');
      for (const key of 'j j j j j j j End Home s w l l Space'.split(' ')) {
        await press(page, key);
        expect(await places(), key).toEqual(first);
        await expectNoSidewaysScroll(page);
      }
    });

    test('axe-core finds nothing serious, in light and dark', async ({ page }) => {
      const { url, data } = writeReport('zombie-leader');
      await page.goto(`${url}#m${data.key}`);
      for (const [colorScheme, keys] of [['light', 'Shift'], ['dark', 'End s'], ['light', 'Escape k l']] as const) {
        await page.emulateMedia({ colorScheme });
        await press(page, keys);
        await expectAccessible(page);
        await page.screenshot({ path: picturePath(`report-${size.width}-${keys.slice(-1)}`) });
      }
    });
  });
}

test('the help explains every look of a cell that a loss shows', async ({ page }) => {
  const { url, data } = writeReport('zombie-leader');
  await page.goto(`${url}#m${data.key}`);
  const looksIn = (selector: string) => page.locator(selector).evaluateAll((cells) =>
    [...new Set(cells.flatMap((cell) => [...cell.classList]))].filter((name) => !name.startsWith('epoch-')));
  const drawn = await looksIn('.log .cell');
  expect(drawn).toContain('lost');
  await button(page, 'Help').click();
  await expect(page.getByRole('heading', { name: 'The picture' })).toBeInViewport();
  expect(await looksIn('.legend .cell')).toEqual(expect.arrayContaining(drawn));
  await expectAccessible(page);
  await page.screenshot({ path: picturePath('report-help') });
});
