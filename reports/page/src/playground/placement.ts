// Where the replicas of a topic go when the cluster changes its size. A replica that can stay in its place does so.

/** For each partition, the ids of its brokers. The first is the preferred leader. */
export type Assignment = number[][];

export interface Broker {
  id: number;
  /** It is empty if the broker stands in no rack. */
  rack: string;
}

/** Prefers a rack that the partition lacks, and then the broker with the fewest replicas in the same position. */
function withReplica(replicas: number[], all: Assignment, brokers: Broker[]): number[] {
  const racks = brokers.filter(({ id }) => replicas.includes(id)).map(({ rack }) => rack);
  const costs = brokers.filter(({ id }) => !replicas.includes(id)).map(({ id, rack }) => ({
    id,
    sharesRack: Number(rack !== '' && racks.includes(rack)),
    inPosition: all.filter((other) => other[replicas.length] === id).length,
    held: all.filter((other) => other.includes(id)).length,
  }));
  costs.sort((a, b) => a.sharesRack - b.sharesRack || a.inPosition - b.inPosition || a.held - b.held);
  return [...replicas, ...costs.slice(0, 1).map(({ id }) => id)];
}

/** Gives partition i `sizes[i]` replicas, or one on each broker if the brokers are too few. */
export function placed(before: Assignment, sizes: number[], brokers: Broker[]): Assignment {
  const exists = (broker: number) => brokers.some(({ id }) => id === broker);
  const after = sizes.map((size, i) => (before.at(i) ?? []).filter(exists).slice(0, size));
  sizes.forEach((size, i) => {
    while (after[i].length < Math.min(size, brokers.length)) after[i] = withReplica(after[i], after, brokers);
  });
  return after;
}
