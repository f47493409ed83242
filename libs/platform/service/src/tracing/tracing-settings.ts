/** Prepares the OTEL_* variables for the SDK, which reads them itself. */
import type { Logger } from '../logging/logger.ts';

/** The SDK's default would record every order of a rush. The SDK also uses it for a value that it does not know. */
const DEFAULT_SAMPLER = 'parentbased_always_off';
const SAMPLERS = ['always_on', 'always_off', 'traceidratio'].flatMap((name) => [name, `parentbased_${name}`]);

/** Returns the value for OTEL_TRACES_SAMPLER. An invalid sampler or ratio gets the default, and a warning. */
export function chooseSampler(env: NodeJS.ProcessEnv, logger: Pick<Logger, 'warn'>): string {
  const useDefault = (variable: string, hint: string): string => {
    logger.warn({ hint }, `${variable}=${env[variable]} is invalid, using the sampler ${DEFAULT_SAMPLER}`);
    return DEFAULT_SAMPLER;
  };
  const sampler = env['OTEL_TRACES_SAMPLER']?.toLowerCase() || DEFAULT_SAMPLER;
  if (!SAMPLERS.includes(sampler)) return useDefault('OTEL_TRACES_SAMPLER', `Use one of ${SAMPLERS.join(', ')}.`);
  const ratio = Number(env['OTEL_TRACES_SAMPLER_ARG'] || 1);
  if (sampler.endsWith('traceidratio') && !(ratio >= 0 && ratio <= 1))
    return useDefault('OTEL_TRACES_SAMPLER_ARG', 'Use a number from 0 to 1, such as 0.01.');
  return sampler;
}

/** Whether the operator has named the service in one of the two standard ways. */
export function hasServiceName(env: NodeJS.ProcessEnv): boolean {
  return (
    Boolean(env['OTEL_SERVICE_NAME']) ||
    /(^|,)\s*service\.name\s*=\s*[^,\s]/.test(env['OTEL_RESOURCE_ATTRIBUTES'] ?? '')
  );
}
