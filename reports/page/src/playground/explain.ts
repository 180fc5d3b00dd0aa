import type { Engine } from '../engine/client.ts';
import type { Problem } from '../engine/requests.ts';
import type { Explain } from '../stage/why.tsx';

export function problemText({ problem, hint }: Problem): string {
  return hint ? `${problem}${problem.endsWith('.') ? '' : ';'} ${hint}` : problem;
}

/** Lets the engine answer "Why?" for any row of the run of a text. */
export function explainWith(engine: Engine, text: string): Explain {
  return async (row) => {
    const reply = await engine.ask('why', { text, row });
    if (reply.kind === 'answer') return reply.answer;
    throw new Error(reply.kind === 'problems' ? problemText(reply.problems[0]) : '');
  };
}
