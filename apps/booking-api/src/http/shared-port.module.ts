import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Module, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { HealthRegistry } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import type { HttpAdapter } from './http-adapter.ts';

const CHECK = 'shared port';
const POLL_MS = 100;

/**
 * Listens on `SHARED_HTTP_PORT`, beside the other API processes of this machine. The kernel gives connections to every
 * process that listens, so this one begins only when it is otherwise ready.
 */
@Module({})
export class SharedPortModule implements OnApplicationBootstrap, OnModuleDestroy {
  #state: 'waiting' | 'listening' | 'stopped' = 'waiting';

  constructor(
    private readonly adapterHost: HttpAdapterHost<HttpAdapter>,
    private readonly health: HealthRegistry,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'HTTP_HOST' | 'SHARED_HTTP_PORT'>,
  ) {}

  onApplicationBootstrap(): void {
    const { SHARED_HTTP_PORT: port } = this.configuration;
    if (port === undefined) return;
    this.health.register(CHECK, () => {
      if (this.#state === 'waiting') throw new Error(`not listening on port ${port} yet`);
    });
    // A failure to listen ends the process, as any unhandled rejection does.
    void this.#listenWhenReady(port);
  }

  onModuleDestroy(): void {
    this.#state = 'stopped';
  }

  async #listenWhenReady(port: number): Promise<void> {
    while (this.#state === 'waiting' && !(await this.#isOtherwiseReady())) await sleep(POLL_MS);
    if (this.#state === 'stopped') return;
    await this.adapterHost.httpAdapter.share({ host: this.configuration.HTTP_HOST, port });
    this.#state = 'listening';
  }

  async #isOtherwiseReady(): Promise<boolean> {
    if (!this.adapterHost.listening) return false;
    const { checks } = await this.health.ready();
    return Object.entries(checks).every(([name, { status }]) => name === CHECK || status === 'up');
  }
}
