/**
 * Finds cycles in the dependency graph of transactions. A transaction depends on another if it wrote the next record
 * of a partition (ww) or read what the other wrote (wr). A cycle with only ww edges is G0; one with a wr edge is G1c.
 */
import type { Anomaly } from '../anomaly.ts';
import type { History, Operation } from '../history.ts';
import type { Versions } from '../partition-versions.ts';
import { type Edges, stronglyConnectedComponents } from '../strongly-connected.ts';

export function transactionCycles(versions: Versions, history: History): readonly Anomaly[] {
  // Only operations with several actions can form a cycle.
  const isTransaction = (entry: History[number]): boolean => entry.type === 'operation' && entry.actions.length > 1;
  if (!history.some(isTransaction)) return [];
  const overwrites = overwriteEdges(versions);
  const reads = readEdges(versions, history);
  const allEdges = mergeEdges(overwrites, reads);
  const g0 = stronglyConnectedComponents(overwrites).map((cycle) => cycleAnomaly('G0', cycle));
  const g1c = stronglyConnectedComponents(allEdges)
    .filter((cycle) => hasEdgeWithin(reads, cycle))
    .map((cycle) => cycleAnomaly('G1c', cycle));
  return [...g0, ...g1c];
}

function overwriteEdges(versions: Versions): Edges<Operation> {
  const edges = new Map<Operation, Set<Operation>>();
  for (const { values } of versions.partitions.values()) {
    let previous: Operation | undefined;
    for (const value of values) {
      const writer = value === undefined ? undefined : versions.sends.get(value)?.operation;
      if (writer === undefined || writer.outcome === 'failed') continue;
      if (previous !== undefined) addEdge(edges, previous, writer);
      previous = writer;
    }
  }
  return edges;
}

function readEdges(versions: Versions, history: History): Edges<Operation> {
  const edges = new Map<Operation, Set<Operation>>();
  for (const entry of history) {
    if (entry.type !== 'operation' || entry.outcome === 'failed') continue;
    for (const action of entry.actions) {
      if (action.type !== 'poll') continue;
      for (const [, value] of action.records) {
        const writer = versions.sends.get(value)?.operation;
        if (writer !== undefined) addEdge(edges, writer, entry);
      }
    }
  }
  return edges;
}

function addEdge(edges: Map<Operation, Set<Operation>>, from: Operation, to: Operation): void {
  if (from === to) return;
  const known = edges.get(from);
  if (known === undefined) edges.set(from, new Set([to]));
  else known.add(to);
}

function mergeEdges(one: Edges<Operation>, other: Edges<Operation>): Edges<Operation> {
  const all = new Map([...one].map(([from, to]) => [from, new Set(to)]));
  for (const [from, targets] of other) for (const to of targets) addEdge(all, from, to);
  return all;
}

function hasEdgeWithin(edges: Edges<Operation>, cycle: readonly Operation[]): boolean {
  const members = new Set(cycle);
  return cycle.some((from) => [...(edges.get(from) ?? [])].some((to) => members.has(to)));
}

function cycleAnomaly(type: 'G0' | 'G1c', cycle: readonly Operation[]): Anomaly {
  const names = cycle
    .toSorted((a, b) => a.began - b.began)
    .map(({ process, began }) => `${process}'s operation ${began}`);
  return { type, partition: null, message: `${names.join(', ')} form a dependency cycle` };
}
