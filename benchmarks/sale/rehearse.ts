/** A whole sale with `seatlog load --fans`, in a shop that the benchmark has started. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { ExitCode, type LoadResult } from '@seatlog/load-tests';
import { repositoryRoot } from '@seatlog/local-stack';
import type { StackEndpoints, TicketingOptions } from '@seatlog/ticketing-stack';
import { showReport } from '../runner/report.ts';
import { temporaryFolder } from '../runner/temporary-folder.ts';

/** The services of the demo, without its ghost buyers. */
export const WHOLE_SHOP = {
  brokers: 3,
  seatMap: true,
  console: {},
  ports: { eventStatistics: null },
  paymentSimulator: {},
  expectsCrowd: true,
  appEnvironment: { WAITING_ROOM: 'auto' },
} satisfies TicketingOptions;

/**
 * Shows the report, and returns its figures. Throws unless the audit of all stores has passed. A missed threshold is not
 * an error.
 */
export async function rehearse(
  endpoints: StackEndpoints,
  options: string,
  checkout = repositoryRoot,
): Promise<LoadResult['figures']> {
  using results = temporaryFolder('rehearsal');
  const target = ['--target', endpoints.bookingApiUrl, '--check', 'full', '--results', results.path, '--json'];
  const load = spawn(process.execPath, ['apps/cli/src/main.ts', 'load', ...target, ...options.split(' ')], {
    cwd: checkout,
    stdio: ['ignore', 'pipe', 'inherit'],
    env: {
      ...process.env,
      BROKERS: endpoints.brokers,
      DATABASE_URL: endpoints.databaseUrl,
      REDIS_URL: endpoints.redisUrl,
      PAYMENT_SIMULATOR_URL: endpoints.paymentSimulatorUrl,
      OPERATOR_SECRET: endpoints.operatorSecret,
    },
  });
  const [output, [code]] = await Promise.all([text(load.stdout), once(load, 'exit')]);
  if (code !== 0 && code !== ExitCode.THRESHOLD) throw new Error(`seatlog load has exited with ${code}:\n${output}`);
  return (showReport(output) as LoadResult).figures;
}
