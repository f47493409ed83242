/** The parts of the lab that only tests use from outside. */
export { steadyNow } from './engine/generator/steady-clock.ts';
export { runWithAllCharts, syntheticList } from './engine/testing/synthetic-run.ts';
export { halveLog } from './levels/faults/index.ts';
export { Generator } from './levels/sale/buyers/generator.ts';
export { BrokerObserver } from './levels/sale/observers/broker-observer.ts';
export { readEndOffsets, readToEnd } from './levels/checks/read-to-end.ts';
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
} from './levels/scenarios/index.ts';
export { renderReport } from './report/render-report.ts';
