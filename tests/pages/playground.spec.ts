import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { deflateSync } from 'node:zlib';
import type { Locator, Page } from '@playwright/test';
import type { Catalogue } from '../../reports/page/src/engine/requests.ts';
import {
  expect, expectAccessible, expectNoSidewaysScroll, fencepost, picturePath, ROOT, scenariosIn, scratchPath, test,
  WIDTHS, writePlayground,
} from './fixture.ts';
import { labelFaults } from './label_faults.ts';
import { button, clock, curtain, press, sentence, showMore } from './stage.ts';

const CLUSTER = { mode: 'zookeeper', brokers: 3, topics: { t: { partitions: [[2, 3, 1]] } } };

const linkOf = (text: string | Buffer) => `#s=${deflateSync(text).toString('base64url')}`;
const node = (page: Page, name: string) => page.locator(`[data-node="${name}"]`).first();
const band = (page: Page) => page.locator('.band-text').first();
const item = (page: Page, title: string) => page.getByRole('dialog').getByText(title, { exact: true });

async function open(page: Page, address: string): Promise<void> {
  await page.goto(writePlayground().url + address);
  await expect(sentence(page)).toBeVisible();
  if (!address.startsWith('#lesson')) await showMore(page);
}

async function save(page: Page): Promise<{ path: string; text: string }> {
  const download = page.waitForEvent('download');
  await button(page, 'Save').click();
  const path = scratchPath('saved.json');
  await (await download).saveAs(path);
  return { path, text: readFileSync(path, 'utf8') };
}

const savedFaults = async (page: Page) => (JSON.parse((await save(page)).text) as { faults: object[] }).faults;

async function centreOf(element: Locator): Promise<{ x: number; y: number }> {
  const { x, y, width, height } = (await element.boundingBox()) ?? { x: NaN, y: NaN, width: 0, height: 0 };
  return { x: x + width / 2, y: y + height / 2 };
}

test('a first visitor crashes the leader within three clicks', async ({ page }) => {
  await page.goto(writePlayground().url);
  await page.getByText(/Break a cluster yourself/).first().click();
  await expect(node(page, 'b2')).toHaveAccessibleName(/leads/);
  await node(page, 'b2').click();
  await item(page, 'Crash').click();
  await expect(band(page)).toHaveAttribute('title', /^crash b2 \(leader of t-0\)/);
});

test('a clicked fault shows at once, and the saved scenario gives the same run @short', async ({ page }) => {
  await open(page, '#library=zombie-leader');
  await press(page, 'j j');
  await node(page, 'b3').click();
  await item(page, 'Pause for 20 s').click();
  await expect(curtain(page)).toContainText('Fault added at 16.206 s');
  await expect(node(page, 'b3')).toHaveAccessibleName(/paused/);
  await expect(clock(page)).toHaveText('16.206 s');
  await expect(sentence(page)).toContainText(/^b3.* is paused/);

  // The run is long enough to show what follows, and the library's expectations do not judge it.
  await press(page, 'End s');
  await expect(clock(page)).toHaveText('82.000 s');
  await expect(curtain(page)).toContainText('Impact over the whole run');
  const [, fingerprint] = /fingerprint ([0-9a-f]{16})/.exec(await page.locator('.outcome').innerText()) ?? [];
  expect(fencepost('run', (await save(page)).path).stdout).toContain(`fingerprint ${fingerprint} `);
});

test("a fault that is added just before the scenario's own fault comes first", async ({ page }) => {
  await open(page, '#library=zombie-leader');
  expect(await page.title() + await page.locator('#page').innerHTML()).not.toMatch(/wakes up|1,102|PASS|is elected/);
  await node(page, 'b3').click();
  await item(page, 'Crash').click();
  await expect(band(page)).toContainText('crash b3');
  await expect(sentence(page)).toContainText(/^b3.* crashes/);
});

test('racks and links have their own menus, and a node that is down can be started', async ({ page }) => {
  await open(page, '#new');
  await page.getByRole('button', { name: /^rack tokyo/ }).click();
  await item(page, 'Crash').click();
  await expect(band(page)).toContainText('crash b3');
  await node(page, 'b3').click();
  await item(page, 'Start').click();
  await expect(curtain(page)).toContainText('Fault added');
  await page.getByRole('button', { name: /^link / }).first().press('Enter');
  await item(page, 'Cut for 20 s').click();
  await expect(page.locator('.band-text', { hasText: 'cut' })).toBeVisible();
  expect(await savedFaults(page)).toMatchObject([{ crash: 'b3' }, { start: 'b3' }, { for: '20s' }]);
});

for (const mode of ['zookeeper', 'kraft'] as const) {
  test(`"More" adds every kind of fault of the catalogue in ${mode} mode`, async ({ page }) => {
    const [, json] = /id="playground">(.*?)<\/script>/s.exec(readFileSync(writePlayground().path, 'utf8')) ?? [];
    const { faults } = (JSON.parse(json) as { catalogue: Catalogue }).catalogue;
    const kinds = faults.filter((kind) => kind.modes.includes(mode));
    expect(kinds.length).toBeGreaterThan(15);
    const dynamic = mode === 'kraft' ? { version: '4.0', config: { 'kraft.version': 1 } } : {};
    await open(page, linkOf(JSON.stringify({ cluster: { ...CLUSTER, mode, ...dynamic } })));
    for (const { label } of kinds) {
      await node(page, 'b3').click();
      await item(page, 'More…').click();
      await item(page, label).click();
      await button(page, 'Add').press('Enter'); // a click this soon could count as a double click
      await expect(curtain(page), label).toContainText(/Fault added|The run restarted/);
      await button(page, 'Undo').click();
      await expect(curtain(page)).toContainText('Your turn');
    }
  });
}

test('a fault is moved by mouse and keyboard, and removed, with undo and redo', async ({ page }) => {
  const text = JSON.stringify({ cluster: CLUSTER, faults: [{ at: '5s', crash: 'b1' }, { at: '20s', crash: 'b3' }] });
  await open(page, linkOf(text));
  await press(page, 'j');
  const { x, y } = await centreOf(band(page));
  await page.mouse.move(x, y);
  await page.mouse.down();
  await page.mouse.move(x + 60, y, { steps: 3 });
  await expect(band(page)).toHaveText('move to 8.0 s');
  await page.mouse.up();
  await expect(curtain(page)).toContainText('Fault moved to 8.000 s');
  await band(page).focus();
  await press(page, 'ArrowRight ArrowRight Shift+ArrowLeft');
  await expect(curtain(page)).toContainText('Fault moved to 9.900 s');
  await expect(band(page)).toBeFocused();
  await press(page, 'Delete');
  await expect(curtain(page)).toContainText('Fault removed');
  expect(await savedFaults(page)).toEqual([{ at: '20s', crash: 'b3' }]);
  await press(page, 'Control+z');
  await expect(band(page)).toContainText('crash b1');
  expect(await savedFaults(page)).toEqual([{ at: '9.9s', crash: 'b1' }, { at: '20s', crash: 'b3' }]);
  await button(page, 'Faults').click();
  await item(page, 'crash b3').click();
  await button(page, 'Remove').click();
  await expect(curtain(page)).toContainText('Fault removed');
  await button(page, 'Undo').click();
  await expect(curtain(page)).not.toContainText('Fault removed');
  await button(page, 'Redo').click();
  await expect(button(page, 'Redo')).toBeDisabled();
  expect(await savedFaults(page)).toEqual([{ at: '9.9s', crash: 'b1' }]);
});

/** Holds back the page's requests to the engine. The returned function lets the next request through. */
async function holdRequests(page: Page): Promise<() => Promise<void>> {
  const held = await page.evaluateHandle(() => {
    const post = Worker.prototype.postMessage as (this: Worker, message: object) => void;
    const requests: (() => void)[] = [];
    Worker.prototype.postMessage = function (this: Worker, message: object) {
      requests.push(() => post.call(this, message));
    };
    return requests;
  });
  return async () => {
    await page.waitForFunction((requests) => requests.length > 0, held);
    await held.evaluate((requests) => requests.shift()?.());
  };
}

test('arrow keys add up when a run arrives between them', async ({ page }) => {
  await open(page, `${linkOf(JSON.stringify({ cluster: CLUSTER, faults: [{ at: '5s', crash: 'b1' }] }))}&t=5500000`);
  const release = await holdRequests(page);
  await band(page).focus();
  await press(page, 'ArrowRight ArrowRight');
  await release();
  await expect(curtain(page)).toContainText('Fault moved to 6.000 s');
  await press(page, 'Shift+ArrowLeft');
  await release();
  await release();
  await expect(curtain(page)).toContainText('Fault moved to 6.900 s');
});

test('a late key on a removed fault does not move the next fault', async ({ page }) => {
  const faults = [{ at: '5s', crash: 'b1' }, { at: '20s', crash: 'b3' }];
  await open(page, `${linkOf(JSON.stringify({ cluster: CLUSTER, faults }))}&t=5500000`);
  const release = await holdRequests(page);
  for (const key of ['Delete', 'ArrowRight']) await band(page).press(key);
  await release();
  await release();
  await expect(page.locator('.toast')).toHaveCount(0);
  expect(await savedFaults(page)).toEqual(faults.slice(1));
});

test('a fault that the loader refuses is explained, and changes nothing', async ({ page }) => {
  await open(page, '#new');
  await node(page, 'b3').click();
  await item(page, 'More…').click();
  await item(page, 'Crash').click();
  await page.getByRole('checkbox', { name: 'b3' }).uncheck();
  await button(page, 'Add').click();
  await expect(page.getByRole('alert')).toContainText('The change was not made');
  await expect(button(page, 'Undo')).toHaveCount(0);
});

test('removing faults keeps the comments between them, and quick undos all count', async ({ page }) => {
  const faults = '[\n// one\n{"at": "5s", "crash": "b1"},\n// two\n{"at": "6s", "crash": "b3"}\n]';
  const text = `{"cluster": ${JSON.stringify(CLUSTER)}, "faults": ${faults}}`;
  await open(page, `${linkOf(text)}&t=6500000`);
  for (const name of ['b1', 'b3']) {
    await button(page, new RegExp(`^Remove: crash ${name}`)).click();
    await expect(page.locator('.band-text', { hasText: name })).toHaveCount(0);
  }
  expect((await save(page)).text).toMatch(/"faults": \[\s*\/\/ one\s*\/\/ two\s*\]/);
  await press(page, 'Control+z Control+z');
  await expect(button(page, 'Undo')).toBeDisabled();
  expect((await save(page)).text).toBe(text);
});

test('the keyboard alone adds a fault', async ({ page }) => {
  await open(page, '#new');
  const isOnLeader = () => node(page, 'b2').evaluate((element) => element === document.activeElement);
  for (let tabs = 0; tabs < 40 && !(await isOnLeader()); tabs++) await press(page, 'Tab');
  await press(page, 'Enter ArrowDown Enter');
  await expect(band(page)).toContainText('pause b2');
  await expect(node(page, 'b2')).toBeFocused();
});

test('the menus restart the run, say so, and keep the comments of the text', async ({ page }) => {
  const clients = [{ producer: 'p1', topic: 't', acks: 1, rate: '1/s' }];
  await open(page, linkOf(`// my note\n${JSON.stringify({ cluster: CLUSTER, clients }, null, 2)}`));
  await page.getByLabel('Mode').selectOption('KRaft');
  await expect(curtain(page)).toContainText(/The run restarted.*KRaft/);
  await page.getByLabel('Version').selectOption('4.0');
  await expect(curtain(page)).toContainText(/The run restarted.*Kafka 4\.0/);
  await button(page, 'Settings').click();
  await page.getByRole('dialog').getByLabel('acks', { exact: true }).selectOption('all');
  await press(page, 'Escape');
  await expect(curtain(page)).toContainText(/The run restarted.*acks=all/);
  const { path, text } = await save(page);
  expect(text).toMatch(/^\/\/ my note\n/);
  expect(fencepost('run', path).stdout).toMatch(/Kafka 4\.0, KRaft.*acks=all/s);
});

test('"Why?" explains an event that is no line of the story, in the lanes', async ({ page }) => {
  await open(page, '#library=zombie-leader');
  await press(page, 'End l');
  await button(page, 'Lanes').blur();
  await page.getByRole('searchbox').fill('b1 LeaderAndIsr');
  await page.getByRole('option', { name: /^16\.\d+/ }).last().click();
  await button(page, 'Lift the curtain').click();
  await button(page, 'Why?').click();
  await expect(page.getByRole('region', { name: 'Why?' })).toContainText(/pause b2.*session of b2 expired/);
});

test('the lanes get their events when they open, and keep the cursor and the open causes', async ({ page }) => {
  await open(page, '#new');
  await node(page, 'b2').click();
  await item(page, 'Crash').click();
  await expect(band(page)).toContainText('crash b2');
  await press(page, 'j j w');
  const time = await clock(page).innerText();
  await button(page, 'Lanes').click();
  await page.getByRole('searchbox').fill('records_appended');
  await expect(page.getByRole('option', { name: /records_appended/ }).first()).toBeVisible();
  await expect(page.getByRole('region', { name: 'Why?' })).toContainText('crash b2');
  await button(page, 'Lanes').click();
  await expect(clock(page)).toHaveText(time);
});

test("the editor marks the loader's error in place, and runs the repaired text", async ({ page }) => {
  await open(page, '#new');
  await button(page, 'Text').click();
  const editor = page.getByLabel('Text of the scenario');
  const text = await editor.inputValue();
  await editor.fill(text.replace('"faults": []', '"note": "🙂", "faults": [{"at": "1s", "crash": "b9"}]'));
  await expect(page.locator('.editor mark')).toHaveText('"b9"');
  await expect(page.locator('.problems')).toContainText(/Error in line 16: .*b9/);
  await press(page, 'Escape');
  expect((await save(page)).text).toBe(text);
  await button(page, 'Text').click();
  await expect(editor).toHaveValue(/b9/);
  await button(page, 'Back').click();
  await editor.fill(text.replace('"faults": []', '"expect": [{"at": "5s", "leader(t-0)": "b1"}]'));
  await expect(curtain(page)).toContainText('The run restarted');
  await expect(page.locator('.editor mark')).toHaveCount(0);
  await button(page, 'Lift the curtain').click();
  await button(page, 'Back').click();
  await button(page, 'Remove the expectations').click();
  await expect(curtain(page)).toContainText('No client was held up for over 1 s.');
  await expect(editor).not.toHaveValue(/expect/);
});

test('the address and the shared link hold the changed scenario', async ({ page }) => {
  await open(page, '#new');
  await button(page, 'Crash the leader').click();
  await page.waitForURL(/#s=/);
  await page.reload();
  await expect(band(page)).toContainText('crash b2');
  await button(page, 'Next').click();
  const time = await clock(page).innerText();
  await button(page, 'Share').click();
  await expect(page.getByRole('textbox', { name: 'Link' })).toHaveValue(/#s=/);
  const link = await page.getByRole('textbox', { name: 'Link' }).inputValue();
  await page.goto('about:blank');
  await page.goto(link);
  await expect(clock(page)).toHaveText(time);
  await showMore(page);
  await button(page, /^Library/).click();
  await page.getByLabel('Search the library').fill('zombie-leader');
  await page.getByRole('link', { name: /zombie-leader$/ }).click();
  await button(page, 'Next').click();
  await expect(band(page)).toContainText('pause b2');
});

test('a link that the released commit a12ec77 made opens the same scenario at the same time', async ({ page }) => {
  const stored = (name: string) => readFileSync(join(ROOT, 'tests/released/a12ec77', name), 'utf8');
  const link = stored('playground-link.txt').trim();
  await open(page, link);
  // The link points at a fault, whose time does not depend on the run.
  await expect(clock(page)).toHaveText('7.000 s');
  expect((await save(page)).text).toBe(stored('playground-scenario.json'));
});

test('a damaged, oversized or endless scenario gets a message, and the page stays usable', async ({ page }) => {
  const whole = linkOf(JSON.stringify({ cluster: CLUSTER }));
  const links: [string, RegExp][] = [
    [whole.slice(0, -6), /damaged or incomplete/],
    ['#s=%%%', /damaged or incomplete/],
    [linkOf(Buffer.alloc(100_000_000, ' ')), /larger than the limit/],
    [linkOf('{"cluster": '), /cannot run here.*Error in line 1/s],
    [linkOf(JSON.stringify({ cluster: { ...CLUSTER, brokers: 150 } })), /cannot run here.*151 servers/s],
    [linkOf(JSON.stringify({ cluster: CLUSTER, until: '20h' })), /cannot run here.*(events|seconds)/s],
    ['#library=nosuch', /no scenario with that name/],
  ];
  for (const [link, message] of links) {
    await page.goto(writePlayground().url + link);
    await expect(page.getByRole('main')).toContainText(message);
    await page.getByRole('link', { name: 'Start with a healthy cluster' }).click();
    await expect(sentence(page)).toBeVisible();
    await page.mouse.move(0, 0); // or the next click could count as the second half of a double click
  }
});

test('markup in a link stays text', async ({ page }) => {
  const markup = '<img src=x id=planted></script><b id=planted>';
  await open(page, linkOf(JSON.stringify({ title: markup, story: markup, cluster: CLUSTER })));
  await press(page, 'End s');
  await expect(page.getByRole('heading', { level: 1 })).toContainText(markup);
  await expect(page.locator('.side')).toContainText(markup);
  await button(page, 'Text').click();
  await page.getByLabel('Text of the scenario').fill(JSON.stringify({ cluster: CLUSTER, [markup]: 1 }));
  await expect(page.locator('.problems')).toContainText('<img');
  await expect(page.locator('#planted')).toHaveCount(0);
});

test('a scenario that is named on the command line opens first', async ({ page }) => {
  const [scenario, path] = [scratchPath('mine.json'), scratchPath('mine.html')];
  writeFileSync(scenario, JSON.stringify({ cluster: CLUSTER, faults: [{ at: '7s', crash: 'b1' }] }));
  expect(fencepost('playground', scenario, '-o', path).status).toBe(0);
  await page.goto(`file://${path}`);
  await button(page, 'Next').click();
  await expect(band(page)).toContainText('crash b1');
});

test.describe('on a phone', () => {
  test.use({ viewport: WIDTHS[0], hasTouch: true, isMobile: true });

  test('a finger adds, drags and removes a fault', async ({ page, context }) => {
    await open(page, '#new');
    await node(page, 'b2').tap();
    await item(page, 'Cut off for 20 s').tap();
    await expect(band(page)).toContainText('cut');
    const { x, y } = await centreOf(band(page));
    const screen = await context.newCDPSession(page);
    for (const [type, by] of [['touchStart', 0], ['touchMove', -30], ['touchMove', -60]] as const) {
      await screen.send('Input.dispatchTouchEvent', { type, touchPoints: [{ x: x + by, y }] });
    }
    // The finger rests before it lifts. Otherwise Chromium sees a fling, and the next tap only stops the fling.
    await page.waitForTimeout(300);
    await screen.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await expect(curtain(page)).toContainText('Fault moved to 7.000 s');
    await button(page, /^Remove: cut/).tap();
    await expect(band(page)).toHaveCount(0);
    await button(page, 'Menu').tap();
    await button(page, 'Undo').tap();
    await expect(band(page)).toContainText('cut');
  });
});

test('the longest titles of a scenario and a lesson are whole, and no title moves the buttons', async ({ page }) => {
  const longestIn = (folder: string) => scenariosIn(folder)
    .map((path) => ({ name: basename(path, '.json'), ...JSON.parse(readFileSync(path, 'utf8')) as { title: string } }))
    .reduce((a, b) => (b.title.length > a.title.length ? b : a));
  const [scenario, lesson] = [longestIn('scenarios/library'), longestIn('scenarios/lessons')];
  const places: unknown[] = [];
  const check = async (title: string, isWhole: boolean) => {
    await expect(page.locator('h1')).toContainText(title);
    for (const [i, size] of WIDTHS.entries()) {
      await page.setViewportSize(size);
      const faults = await labelFaults(page);
      if (isWhole) expect.soft(faults, `at ${size.width} px`).toEqual([]);
      const place = await page.locator('.transport-buttons').boundingBox();
      expect(place, `at ${size.width} px`).toEqual(places[i] ??= place);
      if (i > 0 && isWhole) expect((await page.locator('.top').boundingBox())?.height).toBeLessThan(size.height / 12);
      await page.screenshot({ path: picturePath(`title-${size.width}-${title.length}`) });
    }
  };
  await open(page, `#library=${scenario.name}`);
  await check('Library', true);
  await button(page, 'Lift the curtain').click();
  await check(scenario.title, true);
  // The menus of ZooKeeper mode leave the least room.
  await open(page, '#library=zombie-leader');
  await button(page, 'Lift the curtain').click();
  await check('nobody will keep', true);
  await open(page, `#lesson=${lesson.name}`);
  await button(page, 'More').click();
  await check(lesson.title, true);
  await open(page, linkOf(JSON.stringify({ title: 'endless '.repeat(500), cluster: CLUSTER })));
  await button(page, 'Lift the curtain').click();
  await check('endless endless', false);
});

WIDTHS.forEach((size, index) => {
  test(`at ${size.width} pixels the menus fit, and axe-core finds nothing serious`, async ({ page }) => {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme: index === 1 ? 'dark' : 'light' });
    const check = async (name: string, part: Locator) => {
      await expect(part).toBeInViewport({ ratio: 0.99 });
      await expectNoSidewaysScroll(page);
      await expectAccessible(page);
      await page.screenshot({ path: picturePath(`playground-${size.width}-${name}`) });
    };
    await open(page, '#new');
    await node(page, 'b1').click();
    await check('menu', page.getByRole('dialog'));
    await item(page, 'More…').click();
    await item(page, 'Delay packets').click();
    await check('form', page.getByRole('dialog'));
    await button(page, 'Add').click();
    if (size.width < 700) await button(page, 'Menu').click();
    await button(page, 'Text').click();
    await check('text', band(page));
  });
});
