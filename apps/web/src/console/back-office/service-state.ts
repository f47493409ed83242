/** What the list of services says about a process. Pure. */
import type { Sale } from '@seatlog/contracts';
import type { StageProcess } from '@seatlog/view-contracts';
import { formatNumber } from '../../page/formats.ts';

export type Health = Pick<Sale, 'attention' | 'lag'>;
type Process = Pick<StageProcess, 'name' | 'state'>;

/** Workers share the lag of their group. */
const lagsOf = ({ name }: Process, { lag }: Health) => (lag ?? []).filter(({ service }) => name.startsWith(service));

/** Whether old records or messages wait for the process. It may still be working as fast as it can. */
export function isBehind(process: Process, health: Health): boolean {
  return health.attention.some(
    ({ id, type }) =>
      (type === 'outbox-old' && process.name === 'outbox-relay') ||
      (type === 'group-stalled' && lagsOf(process, health).some(({ group }) => group === id)),
  );
}

export function lagOf(process: Process, health: Health): string {
  const records = lagsOf(process, health).flatMap((one) => one.records);
  if (records.length === 0) return isBehind(process, health) ? 'behind' : '';
  return `lag ${formatNumber(records.reduce((sum, count) => sum + count))}`;
}

/** A running process has stalled if it reports that it makes no progress, or if it has left its consumer group. */
export function stateOf(process: Process, health: Health): string {
  const isStalled = health.attention.some(
    ({ id, type }) =>
      (type === 'no-progress' && process.name.startsWith(id.slice(0, id.indexOf(':')))) ||
      lagsOf(process, health).some(({ group, emptyMs }) => group === id && emptyMs !== null),
  );
  return process.state === 'running' && isStalled ? 'stalled' : process.state;
}
