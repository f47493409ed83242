/** The lists of faults in `--help-all`. */
import { namedFaultTraits, processFaults } from '@seatlog/load-tests';

const rows = (faults: readonly (readonly [name: string, text: string])[]): string =>
  faults.map(([name, text]) => `  ${name.padEnd(24)} ${text}`).join('\n');

export const BROKER_FAULT_ROWS = rows(
  Object.entries(namedFaultTraits).map(([name, { argument, description }]) => [
    argument === undefined ? name : `${name}:${argument.default}`,
    description,
  ]),
);

export const SALE_FAULT_HELP = `
Faults, as in --fault kill-worker@5s. With a number, as in kill-worker:5, one of the first list repeats:
${rows(Object.entries(processFaults).map(([name, [, , sentence]]) => [name, sentence]))}

Faults of any process, such as booking-api, reservation-worker-2, outbox-relay, broker-1, postgres or redis. Those of
your own service have their names in the study, such as api or worker-2:
${rows([
  ['kill:NAME[:TIME]', 'The process crashes, and restarts after the time (default: at once).'],
  ['pause:NAME[:TIME]', 'The process stands still for the time (default: 5s).'],
])}

Faults of brokers. In a sale, hold-followers and hold-follower take a time (default: 1s):
${BROKER_FAULT_ROWS}
`;
