/**
 * Finds cycles in the dependency graph of transactions. A transaction depends on another if it wrote the next record
 * of a partition (ww) or read what the other wrote (wr). A cycle with only ww edges is G0; one with a wr edge is G1c.
 */
import { type Anomaly, type Operation, polledValues } from '../history.ts';
import type { Versions } from '../partition-versions.ts';
import { type Edge, stronglyConnectedComponents } from '../strongly-connected.ts';

export function transactionCycles(versions: Versions): readonly Anomaly[] {
  // Only operations with several actions can form a cycle.
  if (versions.operations.every(({ actions }) => actions.length < 2)) return [];
  const overwrites = overwriteEdges(versions);
  const reads = readEdges(versions);
  const g0 = stronglyConnectedComponents(overwrites).map((cycle) => cycleAnomaly('G0', cycle));
  const g1c = stronglyConnectedComponents([...overwrites, ...reads])
    .filter((cycle) => hasEdgeWithin(reads, cycle))
    .map((cycle) => cycleAnomaly('G1c', cycle));
  return [...g0, ...g1c];
}

function overwriteEdges({ partitions, sends }: Versions): Edge<Operation>[] {
  return [...partitions.values()].flatMap(({ values }) => {
    const writers = values.flatMap((value) => sends.get(value)?.operation ?? []).filter(mayHaveEffect);
    return writers.slice(1).map((writer, index) => [writers[index] as Operation, writer] as const);
  });
}

function readEdges({ operations, sends }: Versions): Edge<Operation>[] {
  return operations.filter(mayHaveEffect).flatMap((reader) => {
    const writers = polledValues(reader).flatMap((value) => sends.get(value)?.operation ?? []);
    return writers.filter((writer) => writer !== reader).map((writer) => [writer, reader] as const);
  });
}

const mayHaveEffect = ({ outcome }: Operation): boolean => outcome !== 'failed';

function hasEdgeWithin(edges: readonly Edge<Operation>[], cycle: readonly Operation[]): boolean {
  const members = new Set(cycle);
  return edges.some(([from, to]) => members.has(from) && members.has(to));
}

function cycleAnomaly(type: 'G0' | 'G1c', cycle: readonly Operation[]): Anomaly {
  const names = cycle
    .toSorted((a, b) => a.began - b.began)
    .map(({ process, began }) => `${process}'s operation ${began}`);
  return { type, partition: null, message: `${names.join(', ')} form a dependency cycle` };
}
