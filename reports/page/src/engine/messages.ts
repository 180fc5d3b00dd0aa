// The messages between the page and the engine's worker.

/** The first message carries the module, and each later message carries one request. */
export type ToWorker = { module: string } | { request: string };

export type FromWorker =
  | { kind: 'ready'; format: number }
  | { kind: 'answer'; json: string }
  /** The module cannot be used any more. `reason` is the module's last output, or else the browser's error. */
  | { kind: 'failed'; reason: string; outOfMemory: boolean };
