// The page's side of the engine. Requests run one after the other in a worker. The client replaces a worker that fails
// or takes too long, so no scenario can make the page unusable.
import type { FromWorker, ToWorker } from './messages.ts';
import { DATA_FORMAT, type Embedded, type Problem, type Requests } from './requests.ts';
import EngineWorker from './worker.ts?worker&inline';

export type Reply<Answer> =
  | { kind: 'answer'; answer: Answer }
  /** The input is wrong, or the engine was stopped. A problem of the second kind has line 0. */
  | { kind: 'problems'; problems: Problem[] }
  /** A newer request replaced this one, so the caller has nothing to do. */
  | { kind: 'superseded' };

interface Job {
  lane: string;
  request: string;
  /** Only the first call has an effect. */
  settle(reply: Reply<unknown>): void;
}

const TIME_LIMIT_SECONDS = 10;
/** A new worker starts with unoptimised code, so a superseded request gets this long to finish. */
const GRACE_MS = 500;
const SMALLER = 'Use an earlier "until", a lower "rate", or fewer brokers and partitions.';
const COMMAND_LINE = 'Save the scenario and run it with "fencepost run".';

function stopped(code: string, problem: string, hint: string): Reply<never> {
  return { kind: 'problems', problems: [{ line: 0, column: 0, width: 1, code, problem, hint }] };
}

/** What the scripts in playground/dist define for playground/index.html. */
interface CloneScripts {
  fencepostContents?: Omit<Embedded, 'module'>;
  fencepostModule?: string;
}

/** Returns what `fencepost playground` embedded or playground/index.html loaded, or null in a page of `report`. */
export function readEmbedded(): Embedded | null {
  const text = document.getElementById('playground')?.textContent;
  if (text) return JSON.parse(text) as Embedded;
  const { fencepostContents: contents, fencepostModule: module } = globalThis as CloneScripts;
  return contents && module ? { ...contents, module } : null;
}

export class Engine {
  readonly #module: string;
  readonly #limitSeconds: number;
  #worker: Worker | undefined;
  #isReady = false;
  #waiting: Job[] = [];
  #running: Job | undefined;
  #timers: ReturnType<typeof setTimeout>[] = [];

  /** The worker starts at once, so that it is ready when the first request comes. */
  constructor(module: string, limitSeconds = TIME_LIMIT_SECONDS) {
    this.#module = module;
    this.#limitSeconds = limitSeconds;
    this.#start();
  }

  /** Ends the worker, and supersedes every unanswered request. */
  close(): void {
    this.#refuseAll({ kind: 'superseded' });
    this.#finish({ kind: 'superseded' });
  }

  /** The promise is never rejected. A request supersedes every unanswered request of the same `lane`. */
  ask<Ask extends keyof Requests>(
    ask: Ask,
    request: Requests[Ask]['request'],
    lane: string = ask,
  ): Promise<Reply<Requests[Ask]['answer']>> {
    for (const job of this.#waiting) if (job.lane === lane) job.settle({ kind: 'superseded' });
    this.#waiting = this.#waiting.filter((job) => job.lane !== lane);
    if (this.#running?.lane === lane) {
      this.#running.settle({ kind: 'superseded' });
      this.#abandonAfter(GRACE_MS, { kind: 'superseded' });
    }
    return new Promise((resolve) => {
      this.#waiting.push({ lane, request: JSON.stringify({ ...request, ask }), settle: resolve as Job['settle'] });
      this.#next();
    });
  }

  #start(): void {
    try {
      this.#worker = new EngineWorker();
    } catch (error) {
      this.#fail(String(error));
      return;
    }
    this.#worker.onmessage = (event: MessageEvent<FromWorker>) => {
      this.#receive(event.data);
    };
    this.#worker.onerror = (event) => {
      event.preventDefault();
      this.#fail(event.message || 'the browser refused the worker');
    };
    this.#worker.postMessage({ module: this.#module } satisfies ToWorker);
  }

  #stop(): void {
    if (this.#worker) this.#worker.onmessage = this.#worker.onerror = null;
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#isReady = false;
  }

  #next(): void {
    if (!this.#worker && this.#waiting.length > 0) this.#start();
    if (!this.#isReady || this.#running) return;
    this.#running = this.#waiting.shift();
    if (!this.#running) return;
    this.#worker?.postMessage({ request: this.#running.request } satisfies ToWorker);
    const problem = `The playground stopped the run after ${String(this.#limitSeconds)} seconds.`;
    this.#abandonAfter(this.#limitSeconds * 1000, stopped('too-slow', problem, `${SMALLER} ${COMMAND_LINE}`));
  }

  #finish(reply: Reply<unknown>): void {
    for (const timer of this.#timers.splice(0)) clearTimeout(timer);
    this.#running?.settle(reply);
    this.#running = undefined;
    this.#next();
  }

  /** Ends the running request together with its worker, and starts a new worker. */
  #abandon(reply: Reply<never>): void {
    this.#stop();
    this.#start();
    this.#finish(reply);
  }

  #abandonAfter(milliseconds: number, reply: Reply<never>): void {
    this.#timers.push(
      setTimeout(() => {
        this.#abandon(reply);
      }, milliseconds),
    );
  }

  /** Refuses every waiting request because the module cannot be used. The next request tries again. */
  #refuseAll(reply: Reply<never>): void {
    this.#stop();
    for (const job of this.#waiting.splice(0)) job.settle(reply);
  }

  #fail(reason: string): void {
    if (this.#running) {
      const hint = 'This is a bug in Fencepost. Please save the scenario and report the bug.';
      this.#abandon(stopped('engine-failed', `The simulator failed: ${reason}`, hint));
    } else {
      const hint = 'The playground needs a browser that allows WebAssembly and workers.';
      this.#refuseAll(stopped('no-engine', `The simulator could not start: ${reason}`, hint));
    }
  }

  #receive(message: FromWorker): void {
    if (message.kind === 'answer') {
      const answer = JSON.parse(message.json) as { problems?: Problem[] };
      this.#finish(answer.problems ? { kind: 'problems', problems: answer.problems } : { kind: 'answer', answer });
    } else if (message.kind === 'failed' && message.outOfMemory) {
      const problem = 'The run needs more memory than the playground allows.';
      this.#abandon(stopped('out-of-memory', problem, `${SMALLER} ${COMMAND_LINE}`));
    } else if (message.kind === 'failed') {
      this.#fail(message.reason);
    } else if (message.format === DATA_FORMAT) {
      this.#isReady = true;
      this.#next();
    } else {
      const formats = `format ${String(message.format)}, but the page reads format ${String(DATA_FORMAT)}`;
      const hint = 'Write the page again with a released version of Fencepost.';
      this.#refuseAll(stopped('wrong-format', `The simulator in this file writes data of ${formats}.`, hint));
    }
  }
}
