/**
 * Program that checks an environment with the configuration code of an application, without starting it.
 *
 *     node configuration-probe.ts apps/<name> < environment.json
 *
 * Reads the environment as a JSON object from stdin. Prints the result as one line of JSON.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

export interface Probe {
  /** Errors and warnings. Empty if the configuration is valid. */
  readonly problems: readonly string[];
  /** Variables that the application does not know, for example because of a typo. */
  readonly unknown: readonly string[];
  readonly required: readonly string[];
  /** Variables of a ticketing service that have no description. */
  readonly undescribed: readonly string[];
}

type ProbedEnvironment = Readonly<Record<string, string>>;

interface Schema {
  readonly shape: Readonly<Record<string, { readonly description?: string }>>;
  safeParse(input: unknown): {
    readonly error?: {
      readonly issues: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];
    };
  };
}

interface BrokerConfigModules {
  readonly settingsFromEnvironment: (environment: ProbedEnvironment) => ReadonlyMap<string, string>;
  readonly loadConfig: (sources: { readonly environment: ReadonlyMap<string, string> }) => {
    readonly warnings: readonly string[];
  };
}

/** Other projects must not import an application. This program may, because it runs in its own process. */
const load = (app: string, file: string): Promise<unknown> =>
  import(pathToFileURL(path.resolve(app, 'src', file)).href);

async function probeTicketing(app: string, environment: ProbedEnvironment): Promise<Probe> {
  const { configurationSchema: schema } = (await load(app, 'configuration.ts')) as {
    readonly configurationSchema: Schema;
  };
  const issuesOf = (input: ProbedEnvironment) => schema.safeParse(input).error?.issues ?? [];
  return {
    problems: issuesOf(environment).map((issue) => `${issue.path.map(String).join('.')}: ${issue.message}`),
    unknown: Object.keys(environment).filter((variable) => !Object.hasOwn(schema.shape, variable)),
    required: Object.keys(environment).filter((variable) => issuesOf(without(environment, variable)).length > 0),
    undescribed: Object.keys(schema.shape).filter((variable) => schema.shape[variable]?.description === undefined),
  };
}

async function probeBroker(_app: string, environment: ProbedEnvironment): Promise<Probe> {
  const { settingsFromEnvironment, loadConfig } = {
    ...((await load('libs/broker/server', 'config/environment.ts')) as object),
    ...((await load('libs/broker/server', 'config/load.ts')) as object),
  } as BrokerConfigModules;
  const configurationError = (input: ProbedEnvironment): string | null => {
    try {
      loadConfig({ environment: settingsFromEnvironment(input) });
      return null;
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  };
  const error = configurationError(environment);
  const warnings = error === null ? loadConfig({ environment: settingsFromEnvironment(environment) }).warnings : [];
  return {
    problems: [...(error === null ? [] : [error]), ...warnings],
    unknown: Object.keys(environment).filter((variable) => !variable.startsWith('KAFKA_')),
    required: Object.keys(environment).filter(
      (variable) => configurationError(without(environment, variable)) !== null,
    ),
    undescribed: [],
  };
}

function without(environment: ProbedEnvironment, variable: string): ProbedEnvironment {
  return Object.fromEntries(Object.entries(environment).filter(([name]) => name !== variable));
}

if (import.meta.main) {
  const [app = ''] = process.argv.slice(2);
  const environment = JSON.parse(readFileSync(0, 'utf8')) as ProbedEnvironment;
  const probe = app === 'apps/broker' ? probeBroker : probeTicketing;
  process.stdout.write(`${JSON.stringify(await probe(app, environment))}\n`);
}
