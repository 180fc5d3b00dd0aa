// tests/pages/run sets FENCEPOST_PROGRAM, CHROMIUM and FIREFOX.
import { dirname, join } from 'node:path';
import { defineConfig } from '@playwright/test';

const program = process.env.FENCEPOST_PROGRAM ?? '';
// Chromium would load its address bar as a web page in each test's window, which costs more than most tests.
const CHROMIUM_ARGUMENTS =
  ['--disable-features=InitialWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,Translate'];

export default defineConfig({
  // The program lies in BUILD/cli.
  outputDir: join(dirname(program), '..', 'page-tests'),
  workers: 1,
  fullyParallel: true,
  forbidOnly: Boolean(process.env.CI),
  // No test judges time. The limits only end a test that hangs, even on a busy machine.
  timeout: 180_000,
  expect: { timeout: 30_000 },
  reporter: [['list'], ['./totals.ts']],
  use: { viewport: { width: 1280, height: 720 }, actionTimeout: 30_000 },
  projects: [
    { name: 'chromium', use: { launchOptions: { executablePath: process.env.CHROMIUM, args: CHROMIUM_ARGUMENTS } } },
    {
      name: 'firefox',
      testMatch: 'lost_work.spec.ts',
      // This channel drives an unmodified Firefox through WebDriver BiDi.
      use: { browserName: 'firefox', channel: 'moz-firefox', launchOptions: { executablePath: process.env.FIREFOX } },
    },
  ],
});
