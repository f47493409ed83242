/** Repeats a start that fails for lack of disk space or open files, because a new process would fail in the same way. */
import { type Shortage, shortageOf } from '@seatlog/commit-log';
import { abortable } from '@seatlog/runtime';
import { nodePorts } from '../broker-ports.ts';
import type { NodeOptions, RunningNode } from '../node-options.ts';
import { shortageHealth } from '../http/http-endpoints.ts';
import { listenHttp } from '../http/node-http.ts';

const RETRY_MS = 2000;

export async function startWhenPossible(options: NodeOptions, start: () => Promise<RunningNode>): Promise<RunningNode> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await start();
    } catch (error) {
      const shortage = shortageOf(error);
      if (shortage === null) throw error;
      if (attempt === 1) options.log.error('Cannot start yet; waiting for disk space or open files', { error });
      await waitAsUnready(options, shortage);
    }
  }
}

/** Serves the probes meanwhile, so that a supervisor sees a node that is alive but not ready. */
async function waitAsUnready(
  { config, log, ports = nodePorts, startSignal }: NodeOptions,
  shortage: Shortage,
): Promise<void> {
  const health = { ready: false, state: 'starting', ...shortageHealth([shortage]) } as const;
  const handlers = { health: () => health, state: () => health, metrics: () => '' };
  // The listener needs a file too.
  const http = await listenHttp(config, handlers, log).catch(() => null);
  try {
    await abortable(new Promise<void>((resolve) => void ports.timers.schedule(RETRY_MS, resolve)), startSignal);
  } finally {
    http?.close();
  }
}
