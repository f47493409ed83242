import { diag, DiagLogLevel } from '@opentelemetry/api';
import { bareValue, withTimeout } from '@seatlog/runtime';
import type { Logger } from '../logging/logger.ts';
import { chooseSampler, hasServiceName } from './tracing-settings.ts';

const STOP_TIMEOUT_MS = 1000;

export interface Tracing {
  /** Exports the remaining spans, for a second at most. Never rejects. */
  stop(): Promise<void>;
}

/**
 * Returns null without loading the SDK, unless the environment names an exporter or an endpoint. The OTEL_* variables
 * have their standard meaning, such as OTEL_EXPORTER_OTLP_PROTOCOL for `http/json` or `grpc`. While the collector is
 * down, spans are dropped with a warning, and orders are not affected.
 */
export async function startTracing(service: string, logger: Logger): Promise<Tracing | null> {
  const { env } = process;
  // The SDK reads its variables itself, and keeps spaces and quotes.
  for (const [name, value = ''] of Object.entries(env)) if (name.startsWith('OTEL_')) env[name] = bareValue(value);
  const endpoint = env['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT'] || env['OTEL_EXPORTER_OTLP_ENDPOINT'];
  const exporter = env['OTEL_TRACES_EXPORTER'] || (endpoint ? 'otlp' : 'none');
  if (exporter === 'none' || env['OTEL_SDK_DISABLED']?.toLowerCase() === 'true') return null;

  if (!hasServiceName(env)) env['OTEL_SERVICE_NAME'] = service;
  const sampler = chooseSampler(env, logger);
  env['OTEL_TRACES_SAMPLER'] = sampler;
  const warn = (...details: unknown[]): void => logger.warn({ cause: details.map(String).join(' ') }, 'tracing failed');
  diag.setLogger({ error: warn, warn, info: warn, debug: warn, verbose: warn }, DiagLogLevel.WARN);
  const { NodeSDK } = await import('@opentelemetry/sdk-node');
  const sdk = new NodeSDK({ metricReaders: [], logRecordProcessors: [] });
  sdk.start();
  logger.info({ exporter, sampler }, 'tracing is on');
  return { stop: () => withTimeout(STOP_TIMEOUT_MS, () => sdk.shutdown()).catch(warn) };
}
