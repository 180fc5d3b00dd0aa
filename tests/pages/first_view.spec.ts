// What the user needs is in view at once: the trouble, the faults, the outcome and the next action.
import { expect, picturePath, test, writePlayground, writeReport } from './fixture.ts';
import { button, curtain, press, sentence } from './stage.ts';

const TRIALS = { timeout: 120_000 };
const SIZES = [{ width: 390, height: 664 }, { width: 1280, height: 720 }];

test('the panel names the trouble at each step from a pause to its loss', async ({ page }) => {
  await page.goto(`${writePlayground().url}#new`);
  await page.locator('[data-node="b2"]').click();
  await page.getByRole('dialog').getByText('Pause for 20 s').click();
  await expect(curtain(page)).toContainText('Fault added');
  const panels: string[] = [];
  while (await button(page, 'Next').isEnabled()) {
    await button(page, 'Next').click();
    panels.push(await curtain(page).locator('.panel-text').innerText());
  }
  expect(panels.join('\n')).toMatch(/b2 still believes that it leads t-0\..*Data loss\s+10 records are lost\./s);
  expect(panels.filter((text) => text.includes('Your turn'))).toEqual([]);
});

test('a loss of power opens on its own sentence', async ({ page }) => {
  await page.goto(`${writePlayground().url}#new`);
  await page.locator('[data-node="b2"]').click();
  for (const title of ['More…', 'Cut the power']) {
    await page.getByRole('dialog').getByText(title, { exact: true }).click();
  }
  await button(page, 'Add').click();
  await expect(sentence(page)).toContainText('loses power');
});

test('the cause of a loss names the crash that made the new leader lack the records', async ({ page }) => {
  await page.goto(writeReport({
    cluster: { mode: 'kraft', brokers: 3, topics: { t: [[1, 2]] }, config: { 'unclean.leader.election.enable': true } },
    clients: [{ producer: 'p1', rate: '1/s' }],
    faults: [{ at: '5s', crash: 'b1', for: '40s' }, { at: '25s', crash: 'b2' }], until: '400s',
  }).url);
  await press(page, 'w');
  await expect(page.getByRole('region', { name: 'Why?' })).toContainText(/b1[^.]* crashes.*b2[^.]* crashes/);
});

for (const size of SIZES) {
  test(`at ${size.width} pixels a report opens on all its faults and its outcome`, async ({ page }) => {
    const { url, data } = writeReport('zombie-controller-refused');
    await page.setViewportSize(size);
    await page.goto(url);
    const faults = page.getByRole('group', { name: 'All faults' });
    await expect(faults).toContainText(/crash of b2.*pause of b1/);
    for (const part of [faults, page.locator('.verdict')]) await expect(part).toBeInViewport({ ratio: 0.99 });
    await page.screenshot({ path: picturePath(`first-view-${size.width}`) });
    await button(page, 'Whole story').click();
    await expect(page.locator('.side').getByText(data.about)).toBeInViewport();
  });

  test(`at ${size.width} pixels Apply is in view, and a cured harm shows 0`, async ({ page }) => {
    await page.setViewportSize(size);
    await page.goto(`${writePlayground().url}#new`);
    await page.locator('[data-node="b2"]').click();
    await page.getByRole('dialog').getByText('Pause for 20 s').click();
    await button(page, 'Lift the curtain').click();
    await button(page, 'What helps?').click();
    await expect(button(page, 'Apply').first()).toBeInViewport({ ratio: 0.99, ...TRIALS });
    await page.screenshot({ path: picturePath(`first-remedy-${size.width}`) });
    await button(page, 'Apply').first().click();
    if (size === SIZES[0]) await expect(page.locator('.side')).toHaveCount(0);
    else await expect(page.locator('.harms .harm-bar', { hasText: 'lost' }).locator('b')).toHaveText('0', TRIALS);
  });
}
