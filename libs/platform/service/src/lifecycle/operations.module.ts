/**
 * What every service needs: configuration, logger, metrics, health checks, an ordered shutdown, and the routes
 * `/health/live`, `/health/ready` and `/metrics`. A service with an HTTP API serves them on the same port; for other
 * services this module starts a server. It also installs the parser of request bodies.
 *
 * Import it before all other modules: Nest then initializes it first and shuts it down last.
 */
import {
  Dependencies,
  type DynamicModule,
  type OnApplicationShutdown,
  type OnModuleDestroy,
  type OnModuleInit,
} from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { fastify, type FastifyInstance, type FastifyReply } from 'fastify';
import type { ServiceConfiguration } from '../configuration/environment-fields.ts';
import { type HealthReport, HealthRegistry } from '../health/health-registry.ts';
import { LIVENESS_CHECK_MS } from '../health/liveness.ts';
import type { Logger } from '../logging/logger.ts';
import { addLabelledGauge, createMetrics, Registry } from '../metrics/metrics.ts';
import { metricsOfPeers } from '../metrics/peer-metrics.ts';
import { findPeers } from '../http/peers.ts';
import { parseBodies } from '../http/request-body.ts';
import { Shutdown } from './shutdown.ts';
import type { Tracing } from '../tracing/start-tracing.ts';
import { unprocessedRecords } from '../health/unprocessed-records.ts';

/** Injection token of the configuration, as parsed by the schema of the service. */
export const CONFIGURATION = Symbol('CONFIGURATION');
/** Injection token of the pino logger. */
export const LOGGER = Symbol('LOGGER');
/** Injection token of the service's name. */
export const SERVICE_NAME = Symbol('SERVICE_NAME');

const TRACING = Symbol('TRACING');
const HTTP_CLOSE_TIMEOUT_MS = 500;

export interface OperationsModuleOptions {
  readonly name: string;
  readonly configuration: object;
  readonly logger: Logger;
  readonly shutdown: Shutdown;
  readonly tracing?: Tracing | null;
}

export class OperationsModule implements OnModuleInit, OnModuleDestroy, OnApplicationShutdown {
  readonly #adapterHost: HttpAdapterHost;
  readonly #configuration: ServiceConfiguration;
  readonly #logger: Logger;
  readonly #operations: { readonly health: HealthRegistry; readonly metrics: Registry };
  readonly #shutdown: Shutdown;
  readonly #tracing: Tracing | null;
  #server: FastifyInstance | null = null;
  #livenessTimer: NodeJS.Timeout | undefined;

  constructor(
    adapterHost: HttpAdapterHost,
    configuration: ServiceConfiguration,
    logger: Logger,
    health: HealthRegistry,
    metrics: Registry,
    shutdown: Shutdown,
    tracing: Tracing | null,
  ) {
    this.#adapterHost = adapterHost;
    this.#configuration = configuration;
    this.#logger = logger;
    this.#operations = { health, metrics };
    this.#shutdown = shutdown;
    this.#tracing = tracing;
    metrics.registerMetric(unprocessedRecords);
    const help = 'Time for which a loop or a consumer has had work and finished none, or 0 while it makes progress';
    addLabelledGauge(metrics, { name: 'seatlog_stalled_seconds', help, labelNames: ['work'] }, async () =>
      health.sources.map((source) => [{ work: source.name }, (source.stall()?.sinceMs ?? 0) / 1000]),
    );
  }

  static forRoot({ name, configuration, logger, shutdown, tracing = null }: OperationsModuleOptions): DynamicModule {
    const providers = [
      { provide: SERVICE_NAME, useValue: name },
      { provide: CONFIGURATION, useValue: configuration },
      { provide: LOGGER, useValue: logger },
      { provide: Shutdown, useValue: shutdown },
      { provide: TRACING, useValue: tracing },
      { provide: Registry, useFactory: () => createMetrics({ service: name }) },
      HealthRegistry,
    ];
    return { module: OperationsModule, global: true, providers, exports: providers };
  }

  async onModuleInit(): Promise<void> {
    this.#livenessTimer = setInterval(() => void this.#checkLiveness(), LIVENESS_CHECK_MS).unref();
    // Standalone applications have no adapter.
    const adapter = this.#adapterHost.httpAdapter as HttpAdapterHost['httpAdapter'] | undefined;
    if (adapter?.getType() === 'fastify') {
      parseBodies(adapter.getInstance());
      return this.#addRoutes(adapter.getInstance());
    }
    const { HTTP_HOST: host, HTTP_PORT: port } = this.#configuration;
    this.#server = fastify({ forceCloseConnections: true });
    this.#addRoutes(this.#server);
    await this.#server.listen({ host, port });
  }

  onModuleDestroy(): Promise<void> {
    clearInterval(this.#livenessTimer);
    return this.#shutdown.step('readiness', 100, () => this.#operations.health.startDraining());
  }

  async onApplicationShutdown(signal?: string): Promise<void> {
    const server = this.#server;
    if (server !== null) await this.#shutdown.step('HTTP', HTTP_CLOSE_TIMEOUT_MS, () => server.close());
    await this.#tracing?.stop();
    this.#logger.info({ exitCode: process.exitCode ?? 0 }, 'shut down');
    // After a signal, Nest would exit with 0 even if a step has failed.
    if (signal !== undefined) process.exit();
  }

  async #checkLiveness(): Promise<void> {
    const { health } = this.#operations;
    await health.checkLiveness();
    const { status, checks } = health.live();
    if (status !== 'ok') this.#logger.error({ checks }, 'work hangs without an outside cause, restart this process');
  }

  /** Adds the routes to the server itself, so that guards, pipes and filters of the application cannot affect them. */
  #addRoutes(server: FastifyInstance): void {
    const { health, metrics } = this.#operations;
    const options = { config: { lane: 'express' } };
    server.get('/health/live', options, async (_request, reply) => sendReport(reply, health.live()));
    server.get('/health/ready', options, async (_request, reply) => sendReport(reply, await health.ready()));
    server.get<{ Querystring: { scope?: string } }>('/metrics', options, async ({ query }, reply) => {
      const peers = query.scope === 'process' ? [] : await findPeers(this.#configuration.PEER_URLS);
      return reply.type(metrics.contentType).send(await (peers.length > 1 ? metricsOfPeers(peers) : metrics.metrics()));
    });
  }
}

function sendReport(reply: FastifyReply, report: HealthReport): FastifyReply {
  return reply
    .code(report.status === 'ok' ? 200 : 503)
    .header('cache-control', 'no-store')
    .send(report);
}

// Not in decorator syntax, because Node.js runs libraries from their sources and cannot parse it.
Dependencies(HttpAdapterHost, CONFIGURATION, LOGGER, HealthRegistry, Registry, Shutdown, TRACING)(OperationsModule);
