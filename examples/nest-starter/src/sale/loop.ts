import { setTimeout as sleep } from 'node:timers/promises';
import { Logger, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';

const RETRY_MS = 1000;

/** A background task, which repeats its work for as long as the application runs. */
export abstract class Loop implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly shutdown = new AbortController();
  private running: Promise<void> | undefined;
  private failure: string | undefined;

  /** Does the work once, and returns the milliseconds until the next run. `signal` aborts at the shutdown. */
  protected abstract runOnce(signal: AbortSignal): Promise<number>;

  onApplicationBootstrap(): void {
    this.running = this.repeat(this.shutdown.signal);
  }

  async onModuleDestroy(): Promise<void> {
    this.shutdown.abort();
    await this.running;
  }

  /** Throws if the latest run has failed. */
  checkHealth(): void {
    if (this.failure !== undefined) throw new Error(this.failure);
  }

  private async repeat(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let pauseMs = RETRY_MS;
      try {
        pauseMs = await this.runOnce(signal);
        this.failure = undefined;
      } catch (error) {
        this.failure = String(error);
        if (!signal.aborted) Logger.warn(this.failure, this.constructor.name);
      }
      await sleep(pauseMs, undefined, { signal }).catch(() => {});
    }
  }
}
