/** The demo, for the command line and for tests. */
export { GhostBuyers } from './ghosts/ghost-buyers.ts';
export { withoutGhostBuyers } from './ghosts/without-ghost-buyers.ts';
export { FileTail } from './logs/file-tail.ts';
export { formatLogEntry, parseLogLine } from './logs/log-lines.ts';
export { runDemo } from './run-demo.ts';
export { runSmokeCommand } from './run-smoke-command.ts';
export {
  demoFolders,
  findDemoAt,
  findDemoOfBrokers,
  findRunningDemo,
  NoDemoError,
  readEventPaths,
} from './running-demo.ts';
export { planSmoke, type SmokeSize } from './smoke/plan.ts';
export { runSmoke } from './smoke/run-smoke.ts';
export { TaskRunner } from './smoke/task-runner.ts';
export { Stage } from './stage.ts';
