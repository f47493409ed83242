/**
 * Environment variables set configs as in Kafka's Docker images: the prefix `KAFKA_` or Bitnami's `KAFKA_CFG_` is
 * dropped, letters become lower case, `___` becomes `-`, `__` becomes `_` and `_` becomes `.`.
 */
import { bareValue } from '@seatlog/runtime';
import { ConfigError } from './config-error.ts';

/** In order of precedence. */
const CLUSTER_ID_VARIABLES = ['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID'];

/** These control the scripts of the images or the JVM. */
const skippedVariables = [
  /^KAFKA_OPTS$/,
  /^KAFKA_HEAP_OPTS$/,
  /^KAFKA_JVM_PERFORMANCE_OPTS$/,
  /^KAFKA_GC_LOG_OPTS$/,
  /^KAFKA_LOG4J_/,
  /^KAFKA_JMX_/,
  /^KAFKA_TOOLS_LOG4J_/,
  /^KAFKA_VERSION$/,
  /^KAFKA_HOME$/,
  /^KAFKA_(?:KRAFT_)?CLUSTER_ID$/,
  /^KAFKA_ENABLE_KRAFT$/,
];

export function settingsFromEnvironment(
  environment: Readonly<Record<string, string | undefined>>,
): Map<string, string> {
  const settings = new Map<string, string>();
  const clusterId = CLUSTER_ID_VARIABLES.map((name) => environment[name] ?? '').find((id) => bareValue(id) !== '');
  if (clusterId !== undefined) settings.set('cluster.id', clusterId);
  for (const [variable, value] of Object.entries(environment)) {
    if (value === undefined || !variable.startsWith('KAFKA_')) continue;
    if (skippedVariables.some((pattern) => pattern.test(variable))) continue;
    const bitnamiVariable = variable.replace('KAFKA_', 'KAFKA_CFG_');
    if (bareValue(environment[bitnamiVariable] ?? value) !== bareValue(value)) {
      throw new ConfigError(settingName(variable), `${variable} and ${bitnamiVariable} differ; remove one`);
    }
    settings.set(settingName(variable), value);
  }
  return settings;
}

export function settingName(variable: string): string {
  return variable
    .replace(/^KAFKA_(?:CFG_)?/, '')
    .toLowerCase()
    .replace(/_{1,3}/g, (run) => (run.length === 3 ? '-' : run.length === 2 ? '_' : '.'));
}
