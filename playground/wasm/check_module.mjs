// Runs the committed WebAssembly module in Node.
//
//   node playground/wasm/check_module.mjs            compares the module's results with dist/results.json
//   node playground/wasm/check_module.mjs PROGRAM    compares them with the native program, and prints them as JSON
//
// The first form does not depend on the native model. A scenario that has changed since the results were stored must
// only run, because the playground offers its new text.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';

/**
 * @typedef {{ fingerprint: string, story: unknown[], causes: { row: number }[] }} Run
 * @typedef {{ run?: Run, problems?: { problem: string }[] }} Answer
 * @typedef {{ text: string, fingerprint: string, story: string, data: string }} Result
 * @typedef {{ format: number, ask: (request: object) => Answer }} Engine
 * @typedef {{ memory: { buffer: ArrayBuffer }, _initialize(): void, data_format(): number,
 *   reserve_request(bytes: number): number, answer_request(): number, answer_bytes(): number }} Exports
 */

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const FOLDERS = ['scenarios/library', 'scenarios/lessons'];

/** @param {string} path */
const read = (path) => readFileSync(join(ROOT, path));
/** @param {string | Buffer} data */
const hashOf = (data) => createHash('sha256').update(data).digest('hex').slice(0, 16);

/** @returns {Engine} */
function startEngine() {
  const [, encoded] = read('playground/dist/engine.js').toString().split('"'); // the script's only string
  const module = new WebAssembly.Module(new Uint8Array(gunzipSync(Buffer.from(encoded, 'base64'))));
  // The module calls the system only when it fails.
  const calls = WebAssembly.Module.imports(module).map(({ name }) => [
    name,
    () => {
      throw new Error(`the module failed and called ${name}`);
    },
  ]);
  const instance = new WebAssembly.Instance(module, { wasi_snapshot_preview1: Object.fromEntries(calls) });
  const exports = /** @type {Exports} */ (/** @type {unknown} */ (instance.exports));
  exports._initialize();
  return {
    format: exports.data_format(),
    ask(request) {
      const bytes = Buffer.from(JSON.stringify(request));
      const requestAt = exports.reserve_request(bytes.length);
      new Uint8Array(exports.memory.buffer).set(bytes, requestAt);
      const answerAt = exports.answer_request();
      return JSON.parse(Buffer.from(exports.memory.buffer, answerAt, exports.answer_bytes()).toString());
    },
  };
}

/**
 * Leaves out the causes and the command that repeats the run, in which `report` and the engine differ on purpose.
 * @param {string} path
 * @param {Run} run
 * @returns {Result}
 */
function resultOf(path, run) {
  const data = hashOf(JSON.stringify({ ...run, causes: undefined, repeat: undefined }));
  return { text: hashOf(read(path)), fingerprint: run.fingerprint, story: hashOf(JSON.stringify(run.story)), data };
}

/**
 * @param {Engine} engine
 * @param {string} path
 */
function runInModule(engine, path) {
  const answer = engine.ask({ ask: 'run', name: basename(path), text: read(path).toString(), reruns: true });
  if (!answer.run) throw new Error(`${path}: the module refuses the scenario: ${answer.problems?.[0]?.problem}`);
  return resultOf(path, answer.run);
}

/**
 * @param {string} what
 * @param {unknown} found
 * @param {unknown} expected
 */
function isSame(what, found, expected) {
  const [actual, wanted] = [JSON.stringify(found), JSON.stringify(expected)];
  if (actual !== wanted) console.error(`${what}:\n  the module gives ${actual}\n  instead of       ${wanted}`);
  return actual === wanted;
}

/**
 * @param {Engine} engine
 * @param {string[]} paths
 * @param {string} program
 */
function compareWithProgram(engine, paths, program) {
  /** @type {Record<string, Result>} */
  const results = {};
  let failed = 0;
  for (const path of paths) {
    const page = execFileSync(program, ['report', path, '-o', '-'], { cwd: ROOT, maxBuffer: 1 << 30 }).toString();
    /** @type {Run} */
    const native = JSON.parse(/<script type="application\/json" id="run">([^<]*)</.exec(page)?.[1] ?? '');
    results[path] = runInModule(engine, path);
    if (!isSame(path, results[path], resultOf(path, native))) failed += 1;
    const causes = native.causes.at(-1);
    if (!causes) continue;
    const why = engine.ask({ ask: 'why', text: read(path).toString(), row: causes.row });
    if (!isSame(`${path}, why`, { row: causes.row, ...why }, causes)) failed += 1;
  }
  console.log(JSON.stringify(results));
  console.error(`${paths.length} scenarios compared with ${program}: ${failed} differences`);
  return failed === 0;
}

/**
 * @param {Engine} engine
 * @param {string[]} paths
 */
function compareWithStored(engine, paths) {
  /** @type {{ scenarios: Record<string, Result | undefined> }} */
  const stored = JSON.parse(read('playground/dist/results.json').toString());
  const unchanged = paths.filter((path) => stored.scenarios[path]?.text === hashOf(read(path)));
  const checks = paths.map((path) => {
    const result = runInModule(engine, path);
    return !unchanged.includes(path) || isSame(path, result, stored.scenarios[path]);
  });
  const format = /DATA_FORMAT = (\d+)/.exec(read('reports/page/src/engine/requests.ts').toString())?.[1];
  checks.push(isSame('the data format', engine.format, Number(format)));
  checks.push(isSame('whether any scenario has a stored result', unchanged.length > 0, true));
  const failed = checks.filter((passed) => !passed).length;
  console.log(`${checks.length - failed} passed, ${failed} failed`);
  return failed === 0;
}

const paths = FOLDERS.flatMap((folder) => readdirSync(join(ROOT, folder)).map((name) => `${folder}/${name}`))
  .filter((path) => path.endsWith('.json'))
  .sort();
const program = process.argv[2];
const passed = program ? compareWithProgram(startEngine(), paths, program) : compareWithStored(startEngine(), paths);
process.exitCode = passed ? 0 : 1;
