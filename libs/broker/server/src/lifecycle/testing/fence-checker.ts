/** Checks in the logs of the controllers when they fence and unfence a broker before its session timeout (R14, F20). */
import assert from 'node:assert/strict';
import { CRASH_MESSAGE, UNREACHABLE_MESSAGE } from '../../controller/active-controller-service.ts';
import type { MemoryCluster } from '../../testing/memory-cluster.ts';

type LogLine = Readonly<Record<string, unknown>>;

export function isEarlyFence({ msg }: LogLine): boolean {
  return msg === CRASH_MESSAGE || msg === UNREACHABLE_MESSAGE;
}

/** Returns a function that returns the lines that each node has logged since this call. */
export function followLogs(cluster: MemoryCluster): () => readonly (readonly LogLine[])[] {
  const starts = cluster.nodes.map(({ logLines }) => ({ logLines, start: logLines.length }));
  return () => starts.map(({ logLines, start }) => logLines.slice(start));
}

export class FenceChecker {
  readonly #cluster: MemoryCluster;
  readonly #deaths: { readonly id: number; readonly epoch: number; readonly logs: ReturnType<typeof followLogs> }[] =
    [];

  constructor(cluster: MemoryCluster) {
    this.#cluster = cluster;
  }

  onDeath(id: number, epoch: number): void {
    this.#deaths.push({ id, epoch, logs: followLogs(this.#cluster) });
  }

  /** A later controller may have started after the crash, and then knows nothing of it. */
  verify(): void {
    for (const { id, epoch, logs } of this.#deaths) {
      for (const lines of logs()) {
        let isKnownDead = false;
        for (const line of lines) {
          const { msg, brokerId, brokerEpoch, isFenced } = line;
          if (msg === 'Became active controller') isKnownDead = false;
          if (brokerId !== id || brokerEpoch !== epoch) continue;
          isKnownDead ||= isEarlyFence(line);
          assert(!isKnownDead || isFenced !== false, `a late heartbeat does not unfence a dead broker: broker ${id}`);
        }
      }
    }
  }
}
