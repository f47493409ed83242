/**
 * Starts a service: parses its configuration, creates the Nest application and shuts it down on SIGTERM and SIGINT. The
 * exit code is 0 if every step of the shutdown succeeded, otherwise 1. A second signal ends the process immediately.
 *
 * An invalid configuration ends the process with code 78 and a log line that lists the fields. If the application
 * cannot start, if a promise rejection is not handled, or if the parent process has exited, the application shuts down
 * and the process ends with code 1.
 */
import { type INestApplicationContext, type NestApplicationOptions, ShutdownSignal, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { FastifyAdapter, NestFastifyApplication } from '@nestjs/platform-fastify';
import { watchParent } from '@seatlog/runtime';
import { shareLookupsInProcess } from '@seatlog/runtime/dns';
import { ignoreAbortedRequests } from '../http/aborted-requests.ts';
import { type EnvironmentSchema, exitCodeOf, readConfigurationOrExit } from '../configuration/configuration.ts';
import type { ServiceConfiguration } from '../configuration/environment-fields.ts';
import { createLogger, type Logger } from '../logging/logger.ts';
import { NestLogger } from '../logging/nest-logger.ts';
import { OperationsModule } from './operations.module.ts';
import { Shutdown } from './shutdown.ts';
import { traceRequest } from '../tracing/http-spans.ts';
import { startTracing } from '../tracing/start-tracing.ts';

export interface HttpOptions {
  readonly createAdapter: (shutdown: Shutdown) => FastifyAdapter;
  /** Called before the application is initialized. */
  readonly configure?: (app: NestFastifyApplication) => void;
}

const signals = [ShutdownSignal.SIGTERM, ShutdownSignal.SIGINT];

/**
 * `modules` is the application's module, or selects modules for the configuration. `http` is for services with
 * controllers. Others serve only the routes of `OperationsModule`.
 */
export async function bootstrapService<T extends ServiceConfiguration>(
  name: string,
  modules: Type | { readonly select: (configuration: T) => Promise<readonly Type[]> },
  schema: EnvironmentSchema<T>,
  http?: HttpOptions,
): Promise<void> {
  const configuration = readConfigurationOrExit(name, schema);
  const logger = createLogger({ service: name, level: configuration.LOG_LEVEL });
  shareLookupsInProcess();
  const shutdown = new Shutdown(logger);
  let app: INestApplicationContext | null = null;
  const fail = async (reason: string, error?: unknown): Promise<void> => {
    logger.fatal({ error }, reason);
    await app?.close();
    process.exit(exitCodeOf(error));
  };
  process.on('unhandledRejection', (error) => void fail('unhandled promise rejection', error));
  const { SEATLOG_PARENT_PID: parentPid } = configuration;
  if (parentPid !== undefined) watchParent(parentPid, () => void fail('parent process has exited'));

  const tracing = await startTracing(name, logger);
  class ServiceModule {}
  const selected = 'select' in modules ? await modules.select(configuration) : [modules];
  const imports = [OperationsModule.forRoot({ name, configuration, logger, shutdown, tracing }), ...selected];
  const module = { module: ServiceModule, imports };
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- NestJS declares its options as a class.
  const options: NestApplicationOptions = { logger: new NestLogger(logger), abortOnError: false };
  try {
    if (http === undefined) {
      app = await NestFactory.createApplicationContext(module, options);
    } else {
      const httpApp = await NestFactory.create<NestFastifyApplication>(module, http.createAdapter(shutdown), options);
      app = httpApp;
      if (tracing !== null) httpApp.getHttpAdapter().getInstance().addHook('onRequest', traceRequest);
      ignoreAbortedRequests(httpApp.getHttpAdapter().getInstance());
      http.configure?.(httpApp);
      await httpApp.listen(configuration.HTTP_PORT, configuration.HTTP_HOST);
    }
  } catch (error) {
    return fail('could not start', error);
  }
  app.enableShutdownHooks(signals, { useProcessExit: true });
  exitOnSecondSignal(logger);
  logger.info('started');
}

function exitOnSecondSignal(logger: Logger): void {
  let isShuttingDown = false;
  const onSignal = (reason: string): void => {
    if (isShuttingDown) process.exit(1);
    isShuttingDown = true;
    logger.info({ reason }, 'shutting down');
  };
  for (const signal of signals) process.on(signal, onSignal);
}
