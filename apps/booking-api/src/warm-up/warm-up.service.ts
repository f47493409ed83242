import { setFlagsFromString } from 'node:v8';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { reservationEvents } from '@seatlog/booking';
import type { KafkaClient, Producer } from '@seatlog/kafka-client';
import { InjectKafkaClient, InjectKafkaProducer } from '@seatlog/kafka-nest';
import { SeatLock } from '@seatlog/seat-lock';
import { BackgroundLoop, HealthRegistry, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import type { HttpAdapter } from '../http/http-adapter.ts';
import { LoadMeter } from '../waiting-room/load-meter.ts';
import { coreSpeedOf } from './core-speed.ts';
import { dryRun } from './dry-run.ts';

/** A slow machine places fewer orders, instead of starting later. */
const MAX_DRY_RUN_MS = 15_000;
/**
 * More connections than probes need. A proxy that does not wait for readiness has then sent real buyers, and the
 * dry run must not take their CPU time.
 */
const BUSY_CONNECTIONS = 20;
/** Far below the time after which the client forgets a topic, or a broker closes a connection. */
const RECONNECT_INTERVAL_MS = 60_000;

/**
 * Makes the first second of a sale as fast as the later ones. The process is ready only after a dry run, and it keeps its
 * compiled code and its connections to the brokers through quiet hours. Redis gets its scripts with the connection.
 * The warm-up also shows how fast the core is, which sets the first pace of a queue.
 */
@Injectable()
export class WarmUpService implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();
  #isWarm = false;

  constructor(
    private readonly seatLock: SeatLock,
    private readonly load: LoadMeter,
    private readonly adapterHost: HttpAdapterHost<HttpAdapter>,
    health: HealthRegistry,
    @InjectKafkaClient() private readonly kafka: KafkaClient,
    @InjectKafkaProducer() private readonly producer: Producer,
    @Inject(CONFIGURATION) private readonly configuration: Configuration,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    if (configuration.WARM_UP_ORDERS === 0) return;
    health.register('warm-up', () => {
      if (!this.#isWarm) throw new Error('the path of an order is not warm yet');
    });
  }

  onApplicationBootstrap(): void {
    if (this.configuration.WARM_UP_ORDERS === 0) return;
    // V8 would discard the code of functions that have not run for a while.
    setFlagsFromString('--no-flush-bytecode');
    this.#loop.start({
      name: 'warm-up',
      run: async (signal) => {
        // The readiness check of the brokers reports their failures.
        const connected = this.producer.whenReady(reservationEvents, { signal, connect: true }).catch(() => {});
        await Promise.all([connected, this.#isWarm || this.#dryRun(signal)]);
        this.#isWarm = true;
      },
      pauseMs: RECONNECT_INTERVAL_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot warm up'),
    });
  }

  onModuleDestroy(): Promise<void> {
    return this.#loop.stop();
  }

  /** A cold shop is better than none, so a failure is only logged. */
  async #dryRun(stopped: AbortSignal): Promise<void> {
    const { configuration, seatLock, kafka, logger } = this;
    const startedAt = performance.now();
    const cpu = process.threadCpuUsage();
    const signal = AbortSignal.any([stopped, AbortSignal.timeout(MAX_DRY_RUN_MS)]);
    // Read when the dry run is cut short, because its last orders then share the core with the real buyers.
    let cpuAtEnd: NodeJS.CpuUsage | undefined;
    const isOver = (): boolean => {
      const hasBuyers = this.adapterHost.httpAdapter.connections.count >= BUSY_CONNECTIONS;
      if (signal.aborted || hasBuyers) cpuAtEnd ??= process.threadCpuUsage(cpu);
      return cpuAtEnd !== undefined;
    };
    try {
      const orders = await dryRun({ configuration, seatLock, kafka, isOver });
      const { user, system } = cpuAtEnd ?? process.threadCpuUsage(cpu);
      const cpuMs = Math.round((user + system) / 1000);
      this.load.coreSpeed = coreSpeedOf(orders, cpuMs);
      logger.info(
        { orders, cpuMs, coreSpeed: this.load.coreSpeed, tookMs: Math.round(performance.now() - startedAt) },
        'warmed up',
      );
    } catch (error) {
      const hint = 'A service that the checkout injects needs a stand-in in warm-up/dry-run.ts, or WARM_UP_ORDERS=0.';
      logger.warn({ error, hint }, 'cannot warm up, so the first orders will be slow');
    }
  }
}
