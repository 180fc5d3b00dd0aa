// What a control has changed besides the thing that it names.
import type { PlannedFault, RunAnswer } from '../engine/requests.ts';
import { problemText } from './explain.ts';

const ownFaults = ({ faults }: RunAnswer) => faults.filter(({ index }) => index >= 0);

function changedFaults(before: RunAnswer, after: RunAnswer): string[] {
  const left = ownFaults(after);
  const take = (fits: (fault: PlannedFault) => boolean) =>
    (left.some(fits) ? left.splice(left.findIndex(fits), 1) : []);
  return ownFaults(before)
    .filter((old) => take(({ text, at }) => text === old.text && at === old.at).length === 0)
    .map((old) => {
      const now = take(({ kind, at }) => kind === old.kind && at === old.at).at(0);
      return now ? `The fault “${old.text}” is now “${now.text}”.` : `The fault “${old.text}” was removed.`;
    });
}

/** Returns a sentence for each difference between two runs, except for those that the words `asked` name. */
export function sideEffects(before: RunAnswer, after: RunAnswer, asked: string): string[] {
  const changes = [
    { name: 'replicas', subject: 'The number of replicas', from: before.topic?.replicas, to: after.topic?.replicas },
    { name: 'kafka', subject: 'The version of Kafka', from: before.run.kafka, to: after.run.kafka },
    ...after.settings.map(({ key, value }) =>
      ({ name: key, subject: key, from: before.settings.find((one) => one.key === key)?.value, to: value })),
  ];
  const words = asked.toLowerCase().split(/[^\w.]+/);
  const known = new Set(before.warnings.map(problemText));
  const [was, now] = [before.run.timeouts, after.run.timeouts];
  return [
    ...changedFaults(before, after),
    ...(was === now ? [] : [`The timeouts were ${was}, and are now ${now}.`]),
    ...changes.filter(({ name, from, to }) => !words.includes(name) && (from ?? to) !== (to ?? from))
      .map(({ subject, from, to }) => `${subject} has changed from ${from} to ${to}.`),
    ...after.warnings.map(problemText).filter((text) => !known.has(text)).map((text) => `Warning: ${text}.`),
  ];
}
