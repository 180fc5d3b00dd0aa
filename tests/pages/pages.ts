// Runs the program to write the pages that the tests open.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { RunData } from '../../reports/page/src/data.ts';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const PROGRAM = process.env.FENCEPOST_PROGRAM ?? '';
const FOLDER = mkdtempSync(join(tmpdir(), 'fencepost-pages-'));
process.on('exit', () => rmSync(FOLDER, { recursive: true, force: true }));

/** The paths of the scenarios in a folder of the repository, such as "scenarios/library". */
export function scenariosIn(folder: string): string[] {
  const names = readdirSync(join(ROOT, folder)).filter((name) => name.endsWith('.json'));
  return names.sort().map((name) => join(ROOT, folder, name));
}

/** Runs the program at the top of the repository. */
export function fencepost(...words: string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(PROGRAM, words, { cwd: ROOT, encoding: 'utf8', maxBuffer: 1 << 28 });
}

let files = 0;

/** A new path in a folder that is removed when the tests end. */
export function scratchPath(name: string): string {
  return join(FOLDER, `${++files}-${name}`);
}

/** A path in BUILD/pictures, where screenshots are kept for people to look at. */
export function picturePath(name: string): string {
  const folder = join(dirname(PROGRAM), '..', 'pictures');
  mkdirSync(folder, { recursive: true });
  return join(folder, `${name}.png`);
}

function writePage(...words: string[]): { path: string; url: string } {
  const path = scratchPath('page.html');
  const { status, stderr } = fencepost(...words, '-o', path);
  if (status !== 0) throw new Error(`fencepost ${words.join(' ')} ended with ${status}:\n${stderr}`);
  return { path, url: pathToFileURL(path).href };
}

export interface Report {
  /** The scenario and the options, as the command line takes them. */
  words: string[];
  path: string;
  url: string;
  /** The embedded data. The page removes the data from its document, so the tests read the file. */
  data: RunData;
}

/** Writes the report of a scenario, which is a name in the library, a path, or the content of a scenario file. */
export function writeReport(scenario: string | object, ...options: string[]): Report {
  const file = typeof scenario === 'string' ? scenario : scratchPath('scenario.json');
  if (typeof scenario !== 'string') writeFileSync(file, JSON.stringify(scenario));
  const words = [file, ...options];
  const page = writePage('report', ...words);
  const [, json] = /id="run">(.*?)<\/script>/s.exec(readFileSync(page.path, 'utf8')) ?? [];
  return { ...page, words, data: JSON.parse(json) as RunData };
}

let playground: { path: string; url: string } | undefined;

/** Writes the playground once, and returns its path and its address. */
export function writePlayground(): { path: string; url: string } {
  return (playground ??= writePage('playground'));
}
