import path from 'node:path';

/** Entry points of the simulations, which are part of the broker's test code. */
const ENTRY_POINTS = {
  nodes: 'libs/broker/server/src/lifecycle/testing/simulation.ts',
  transactions: 'libs/broker/server/src/transactions/testing/simulation.ts',
  groups: 'libs/broker/server/src/groups/testing/simulation.ts',
  operations: 'libs/broker/server/src/replicas/testing/simulation.ts',
};

export type SimulationName = keyof typeof ENTRY_POINTS;

export interface SimulationLibrary {
  readonly simulate: (options: { readonly seed: number; readonly trace?: (line: string) => void }) => Promise<{
    readonly failure: { readonly invariant: string; readonly message: string } | null;
    readonly events: number;
    readonly elections: number;
    readonly acknowledged: number;
    readonly traceHash: string;
  }>;
}

/** `root` is the repository or a mutated copy of it. */
export function libraryPath(name: SimulationName, root = path.resolve(import.meta.dirname, '..', '..')): string {
  return path.join(root, ENTRY_POINTS[name]);
}
