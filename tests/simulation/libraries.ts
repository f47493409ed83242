import path from 'node:path';
import type { SimulationOptions, SimulationResult } from '@seatlog/simulation';

/** Entry points of the simulations. Those that run whole brokers are part of their test code. */
const ENTRY_POINTS = {
  nodes: 'libs/broker/server/src/lifecycle/testing/simulation.ts',
  cores: 'libs/testing/simulation/src/index.ts',
  transactions: 'libs/broker/server/src/transactions/testing/simulation.ts',
  groups: 'libs/broker/server/src/groups/testing/simulation.ts',
  operations: 'libs/broker/server/src/replicas/testing/simulation.ts',
};

export type SimulationName = keyof typeof ENTRY_POINTS;

type SeedResult = Omit<SimulationResult, 'committed'>;

export interface SimulationLibrary {
  readonly simulate: (options: SimulationOptions) => SeedResult | Promise<SeedResult>;
  /** Set if the simulation has its own scenarios. */
  readonly scenarioNamed?: (name: string) => (() => Promise<void>) | undefined;
}

/** `root` is the repository or a mutated copy of it. */
export function libraryPath(name: SimulationName, root = path.resolve(import.meta.dirname, '..', '..')): string {
  return path.join(root, ENTRY_POINTS[name]);
}
