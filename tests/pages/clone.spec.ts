// The playground that a clone has before anything is built.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, picturePath, ROOT, scratchPath, test } from './fixture.ts';
import { passTerms } from './lesson_files.ts';
import { curtain, press } from './stage.ts';

const TREE = scratchPath('a fresh clone');
const PAGE = pathToFileURL(join(TREE, 'playground/index.html')).href;

test.use({ readableFolder: `${pathToFileURL(TREE).href}/` });

test.beforeAll(() => {
  for (const path of ['playground/index.html', 'playground/dist', 'reports/page/dist']) {
    cpSync(join(ROOT, path), join(TREE, path), { recursive: true });
  }
});

test('a visitor opens the playground in a tree without a build, and crashes the leader', async ({ page }) => {
  await page.goto(PAGE);
  await page.getByText(/Break a cluster yourself/).first().click();
  const leader = page.locator('[data-node="b2"]').first();
  await expect(leader).toHaveAccessibleName(/leads/);
  await leader.click();
  await page.getByRole('dialog').getByText('Crash', { exact: true }).click();
  await expect(page.locator('.band-text').first()).toHaveAttribute('title', /^crash b2 \(leader of t-0\)/);
  await press(page, 'End');
  await expect(page.locator('[data-node="b3"]').first()).toHaveAccessibleName(/leads/);
  await page.screenshot({ path: picturePath('clone') });
});

test('a lesson opens in a tree without a build', async ({ page }) => {
  await page.goto(PAGE);
  await page.getByRole('link', { name: 'What happens when the leader dies?' }).click();
  await passTerms(page);
  await expect(curtain(page)).toBeVisible();
});
