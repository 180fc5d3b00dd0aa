// The scripts that use the tests' browser and fixture, but are not tests.
import { defineConfig } from '@playwright/test';
import tests from './playwright.config.ts';

export default defineConfig({
  ...tests, projects: tests.projects?.slice(0, 1), testMatch: ['benchmark.ts', 'readme_pictures.ts'],
});
