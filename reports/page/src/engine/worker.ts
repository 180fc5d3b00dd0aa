// Runs the WebAssembly module off the page's thread. playground/wasm/exports.cpp has the module's side of the calls.
import type { FromWorker, ToWorker } from './messages.ts';

interface Exports {
  memory: WebAssembly.Memory;
  _initialize(): void;
  data_format(): number;
  reserve_request(bytes: number): number;
  answer_request(): number;
  answer_bytes(): number;
}

const NOT_SUPPORTED = 52; // WASI's ENOSYS
const OUT_OF_MEMORY = 12; // kOutOfMemory in exports.cpp

let engine: Exports | undefined;
let printed = '';
let exitCode = 0;

/** The module uses the system only to print why it ends, and to end. */
function systemCall(name: string): (...parameters: number[]) => number {
  if (name === 'proc_exit') {
    return (code = 0) => {
      exitCode = code;
      throw new Error(`exit code ${String(code)}`);
    };
  }
  if (name !== 'fd_write') return () => NOT_SUPPORTED;
  return (_file, pieces = 0, count = 0, written = 0) => {
    if (!engine) return NOT_SUPPORTED;
    const memory = new DataView(engine.memory.buffer);
    let total = 0;
    for (let at = pieces; at < pieces + 8 * count; at += 8) {
      const bytes = memory.getUint32(at + 4, true);
      printed += new TextDecoder().decode(new Uint8Array(memory.buffer, memory.getUint32(at, true), bytes));
      total += bytes;
    }
    memory.setUint32(written, total, true);
    return 0;
  };
}

async function start(base64: string): Promise<FromWorker> {
  const binary = atob(base64);
  const compressed = new Uint8Array(binary.length);
  for (let i = 0; i < binary.length; i++) compressed[i] = binary.charCodeAt(i);
  const stream = new Response(compressed).body?.pipeThrough(new DecompressionStream('gzip'));
  const module = await WebAssembly.compile(await new Response(stream).arrayBuffer());
  const system = Object.fromEntries(WebAssembly.Module.imports(module).map(({ name }) => [name, systemCall(name)]));
  const instance = await WebAssembly.instantiate(module, { wasi_snapshot_preview1: system });
  engine = instance.exports as unknown as Exports;
  engine._initialize();
  return { kind: 'ready', format: engine.data_format() };
}

function answer(request: string): FromWorker {
  if (!engine) throw new Error('the module has not started');
  const bytes = new TextEncoder().encode(request);
  // A call can grow the memory, which replaces its buffer. So the buffer is read after each call.
  const requestAt = engine.reserve_request(bytes.length);
  new Uint8Array(engine.memory.buffer).set(bytes, requestAt);
  const answerAt = engine.answer_request();
  const json = new Uint8Array(engine.memory.buffer, answerAt, engine.answer_bytes());
  return { kind: 'answer', json: new TextDecoder().decode(json) };
}

async function reply(message: ToWorker): Promise<FromWorker> {
  try {
    return 'module' in message ? await start(message.module) : answer(message.request);
  } catch (error) {
    return { kind: 'failed', reason: printed.trim() || String(error), outOfMemory: exitCode === OUT_OF_MEMORY };
  }
}

self.onmessage = (event: MessageEvent<ToWorker>) => {
  void reply(event.data).then((message) => {
    self.postMessage(message);
  });
};
