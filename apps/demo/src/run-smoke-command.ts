/** Runs the smoke test on separate data, so that it does not affect a running shop. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClusterSecurity, layoutDirectory, print } from '@seatlog/local-stack';
import { demoEvent } from '@seatlog/provisioning';
import { borrowedServices, printProgress, type Stack, startTicketing } from '@seatlog/ticketing-stack';
import { abortable, CommandError } from '@seatlog/runtime';
import type { DemoOptions } from './run-demo.ts';
import { serviceSettings } from './settings.ts';
import { killLeader } from './smoke/leader-kill.ts';
import { runSmoke, type SmokeSummary } from './smoke/run-smoke.ts';

export interface SmokeCommandOptions
  extends Pick<DemoOptions, 'brokers' | 'apis' | 'workers' | 'providerLatency' | 'providerLimit' | 'data'> {
  readonly secure: boolean;
  readonly seed?: number | undefined;
}

export async function runSmokeCommand(options: SmokeCommandOptions, signal: AbortSignal): Promise<number> {
  const ignored = Object.keys(serviceSettings());
  if (ignored.length > 0) print(`  ! Ignoring ${ignored.join(', ')}: the smoke test has settings of its own.`);
  if (!options.secure) return runOnNewStack(options, {}, signal);
  if (borrowedServices().brokers !== undefined) {
    throw new CommandError('--secure starts its own brokers. For BROKERS, set KAFKA_SECURITY_PROTOCOL instead.');
  }
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-certificates-'));
  try {
    const { properties, environment } = await createClusterSecurity(folder);
    // The audit in this process reads these variables, and the apps inherit them.
    Object.assign(process.env, environment);
    return await runOnNewStack(options, properties, signal);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function runOnNewStack(
  options: SmokeCommandOptions,
  brokerProperties: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<number> {
  const stack = await startTicketing({
    dataDirectory: options.data ?? layoutDirectory('smoke'),
    fresh: true,
    brokers: options.brokers,
    apis: options.apis,
    workers: options.workers,
    brokerProperties,
    seatMap: true,
    paymentSimulator: { latencyMs: options.providerLatency ?? 0, rateLimit: options.providerLimit ?? 0 },
    external: borrowedServices(),
    signal,
    onProgress: printProgress,
  });
  let summary: SmokeSummary;
  try {
    summary = await abortable(sell(stack, options), signal);
  } finally {
    await stack.stop();
  }
  for (const failure of summary.failures) print(`  ✗ ${failure}`);
  for (const { rule, message } of summary.violations) print(`  ✗ ${rule}: ${message}`);
  print(JSON.stringify(summary));
  return summary.ok ? 0 : 1;
}

function sell(stack: Stack, options: SmokeCommandOptions): Promise<SmokeSummary> {
  // Kill a leader only if these are our own brokers and others can take over.
  const cluster = options.brokers > 1 ? stack.cluster : null;
  return runSmoke({
    endpoints: stack.endpoints,
    eventId: demoEvent.eventId,
    directory: stack.dataDirectory,
    ...(options.seed === undefined ? {} : { seed: options.seed }),
    ...(cluster === null ? {} : { fault: () => killLeader(cluster, print) }),
    print,
  });
}
