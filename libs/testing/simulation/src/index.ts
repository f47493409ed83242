/**
 * @seatlog/simulation runs the state machines of brokers and controllers on one seeded event queue. It injects faults
 *   into disks, networks, clocks and processes, and checks invariants after every event.
 */
export { DEFAULT_EVENTS, simulate, type SimulationOptions, type SimulationResult } from './simulation.ts';
export { ScenarioCluster } from './scenario-cluster.ts';
export { CompactionModel } from '@seatlog/commit-log/testing';
export { drawProfile, type SimulationProfile } from './profile.ts';
