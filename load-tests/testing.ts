/** The parts of the lab that only tests use from outside. */
export { steadyNow } from './run/generator/steady-clock.ts';
export { runWithAllCharts, syntheticList } from './run/testing/synthetic-run.ts';
export { halveLog } from './faults/index.ts';
export { Generator } from './sale/buyers/generator.ts';
export { BrokerObserver } from './sale/observers/broker-observer.ts';
export { readEndOffsets, readToEnd } from './faults/checks/read-to-end.ts';
export {
  dumpLog,
  type Experiment,
  LabHarness,
  lostAcks1,
  minIsr,
  paceOf,
  stoppedFollower,
  textReporter,
  tooSlow,
} from './broker/scenarios/index.ts';
export { renderReport } from './report/render-report.ts';
