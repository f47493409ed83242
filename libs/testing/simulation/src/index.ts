/**
 * @seatlog/simulation (`npm run simulate -- --cores`) runs the state machines of brokers and controllers on one seeded
 * event queue. It injects faults into disks, networks, clocks and processes, and checks invariants after every event.
 *
 * The log, replication, the quorum and the record batches are the real code. Handlers, the file system and the network
 * are simulated. At the end, all faults are repaired, and the cluster must converge. tests/simulation/scenarios scripts
 * orders of events that random faults rarely produce, and tests/simulation/mutants disables one rule at a time.
 *
 * A line of a trace has the virtual time in milliseconds, the node and the event. Brokers have ids from 1, controllers
 * from 101 and clients from 201. `grep -E 'FAULT|LEADS|leading|following|high'` omits the messages.
 * `LEADS` shows the committed state of a partition, where `epoch 1.2` means leader epoch 1 and partition epoch 2.
 */
export { DEFAULT_EVENTS, simulate, type SimulationOptions, type SimulationResult } from './simulation.ts';
export { ScenarioCluster } from './scenario-cluster.ts';
export { CompactionModel } from '@seatlog/commit-log/testing';
export { drawProfile } from './profile.ts';
