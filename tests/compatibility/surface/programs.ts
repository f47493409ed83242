/** Starts and loads the parts of the product. Only this file knows where their sources are. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import type { Command } from 'commander';
import type { z } from 'zod';
import { repositoryRoot } from '@seatlog/local-stack';
import { repositoryFiles } from '../../../scripts/repository-files.ts';

export interface Outcome {
  readonly ok: boolean;
  /** stdout and stderr. */
  readonly output: string;
}

export type Program = (args: readonly string[]) => Promise<Outcome>;

/** Loads a module with Node.js itself, which is several times faster than the test runner. */
const load = (file: string): unknown => createRequire(import.meta.url)(join(repositoryRoot, file));

export function run(command: string, args: readonly string[]): Promise<Outcome> {
  return new Promise((resolve) => {
    execFile(command, args, { cwd: repositoryRoot }, (error, stdout, stderr) =>
      resolve({ ok: error === null, output: stdout + stderr }),
    );
  });
}

const { scripts } = load('package.json') as { readonly scripts: Readonly<Record<string, string>> };

/** Runs the line of the script as npm does, whose own start would take longer than the program. */
const npmScript =
  (name: string): Program =>
  (args) =>
    run('sh', ['-c', `${scripts[name]} "$@"`, name, ...args]);

const nodeScript =
  (file: string): Program =>
  (args) =>
    run(process.execPath, [file, ...args]);

/** Runs in this process, because it is called about a hundred times. */
async function seatlog(args: readonly string[]): Promise<Outcome> {
  const cli = load('apps/cli/src/seatlog.ts') as {
    seatlog(args: readonly string[], terminal: object): Promise<number>;
  };
  let output = '';
  const stdout = new PassThrough().on('data', (chunk) => (output += String(chunk)));
  const terminal = { stdin: Readable.from([]), stdout, stderr: stdout, env: {}, signal: AbortSignal.timeout(60_000) };
  const code = await cli.seatlog(args, terminal).catch((error: unknown) => void stdout.write(String(error)));
  await new Promise((resolve) => stdout.end(resolve));
  return { ok: code === 0, output };
}

/** For a script that only stands for a command of `seatlog`. A process for each of its subcommands would take a minute. */
function seatlogScript(name: string): Program {
  const words = /bootstrap\.mjs seatlog (.*)/.exec(scripts[name] ?? '')?.[1]?.split(' ');
  return words === undefined ? npmScript(name) : (args) => seatlog([...words, ...args]);
}

export type CommandTree = Command;

/** Returns all commands of `seatlog`, for reading only. */
export async function commandTree(): Promise<CommandTree> {
  const cli = load('apps/cli/src/seatlog.ts') as {
    createProgram(terminal: object): Command;
    addCommands(program: Command, context: object, withLab: boolean): Promise<void>;
  };
  const program = cli.createProgram({});
  await cli.addCommands(program, { terminal: {} }, true);
  return program;
}

/** By the name that users type. */
export const programs: Readonly<Record<string, Program>> = {
  seatlog,
  broker: nodeScript('apps/broker/src/main.ts'),
  'npm run audit': npmScript('audit'),
  'npm run bench': npmScript('bench'),
  'npm run demo': npmScript('demo'),
  'npm run drill': npmScript('drill'),
  'npm run lab': seatlogScript('lab'),
  'npm run load': seatlogScript('load'),
  'npm run simulate': npmScript('simulate'),
};

/** Paths that deployments start. They cannot move without leaving a program behind. */
export const PROVISIONING_PATHS = ['apps/provision/src/main.ts'];

/** The sources of the product. */
export const sources: readonly { readonly file: string; readonly text: string }[] = repositoryFiles()
  .filter((file) => /\.(ts|mjs)$/.test(file) && !/^tests\/|\.test\.ts$/.test(file))
  .map((file) => ({ file, text: readFileSync(join(repositoryRoot, file), 'utf8') }));

/** Returns the source files in which a line matches the regular expression. */
export function searchSources(pattern: string): string[] {
  const expression = new RegExp(pattern, 'm');
  return sources.filter(({ text }) => expression.test(text)).map(({ file }) => file);
}

export interface EnvironmentSchema {
  safeParse(input: unknown): { readonly error?: { readonly issues: readonly { readonly path: readonly unknown[] }[] } };
}

/** By the name of the service. */
export function configurationSchemas(): ReadonlyMap<string, EnvironmentSchema> {
  const schemas = searchSources('export const configurationSchema').map((file) => {
    const { configurationSchema } = load(file) as { readonly configurationSchema: EnvironmentSchema };
    return [/([^/]+)\/src\//.exec(file)?.[1] ?? '', configurationSchema] as const;
  });
  return new Map(schemas.sort(([a], [b]) => a.localeCompare(b)));
}

/** Returns the fields of an object schema, also if a transformation follows it. */
export function fieldsOf(schema: unknown): Readonly<Record<string, z.ZodType>> {
  const { in: input, shape } = schema as { readonly in?: unknown } & z.ZodObject;
  return input === undefined ? shape : fieldsOf(input);
}

type BrokerDefinitions = Readonly<
  Record<string, { readonly type: string; readonly defaultText: string | null; readonly documentation: string }>
>;

/** By the name of the config. */
export function brokerDefinitions(): BrokerDefinitions {
  return (load('libs/broker/server/src/config/definitions.ts') as { brokerDefinitions: BrokerDefinitions })
    .brokerDefinitions;
}

export function topicConfigNameOf(brokerName: string): string | undefined {
  const configs = load('libs/broker/server/src/config/topic-config.ts') as {
    topicConfigNameOf: typeof topicConfigNameOf;
  };
  return configs.topicConfigNameOf(brokerName);
}
