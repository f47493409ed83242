/** Loads the parts of the product. Only this file knows where their sources are. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Command } from 'commander';
import type { z } from 'zod';
import { repositoryRoot } from '@seatlog/local-stack';
import { repositoryFiles } from '../../../scripts/repository-files.ts';

/** Loads a module with Node.js itself, which is several times faster than the test runner. */
const load = (file: string): unknown => createRequire(import.meta.url)(join(repositoryRoot, file));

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

/** The sources of the product. */
export const sources: readonly { readonly file: string; readonly text: string }[] = repositoryFiles()
  .filter((file) => /\.(ts|mjs)$/.test(file) && !/^tests\/|\.test\.ts$/.test(file))
  .map((file) => ({ file, text: readFileSync(join(repositoryRoot, file), 'utf8') }));

/** Returns the source files in which a line matches the regular expression. */
function searchSources(pattern: string): string[] {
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
