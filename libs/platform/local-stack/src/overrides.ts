/**
 * Lets `npm run dev` change how another process, the demo, starts its programs. The overrides are in a file, which the
 * demo reads at each start of a program. They count only while their writer runs.
 */
import { existsSync, globSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { identityOf, isAlive, type ProcessIdentity } from './process-identity.ts';
import { programFile } from './programs.ts';
import { cacheDirectory } from './repository.ts';

export interface ProgramOverride {
  /** A folder in apps/. */
  readonly name: string;
  readonly file?: string;
  readonly nodeArguments?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Leaves out further processes of the program, because only one can have the port for a debugger. */
  readonly onlyFirst?: boolean;
}

interface OverridesFile {
  readonly writer: ProcessIdentity;
  readonly overrides: readonly ProgramOverride[];
}

export interface Launch {
  /** The arguments of Node.js, up to the file of the program. */
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

const FOLDER = cacheDirectory('overrides');

export function setOverrides(demoPid: number, overrides: readonly ProgramOverride[]): Disposable {
  const file = join(FOLDER, `${demoPid}-${process.pid}.json`);
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(`${file}.written`, JSON.stringify({ writer: identityOf(process.pid), overrides }));
  renameSync(`${file}.written`, file);
  return { [Symbol.dispose]: () => rmSync(file, { force: true }) };
}

export function overridesOf(demoPid: number, program: string): readonly ProgramOverride[] {
  return globSync(`${demoPid}-*.json`, { cwd: FOLDER }).flatMap((file) => {
    const { writer, overrides } = JSON.parse(readFileSync(join(FOLDER, file), 'utf8')) as OverridesFile;
    return isAlive(writer) ? overrides.filter(({ name }) => name === program) : [];
  });
}

const restartFile = (demoPid: number, pid: number): string => join(FOLDER, `${demoPid}-${pid}.restart`);

/** Tells the demo that a process is about to be stopped for new code, so that its exit is no failure. */
export function announceRestart(demoPid: number, pid: number): void {
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(restartFile(demoPid, pid), '');
}

/** Returns whether the exit of a child was announced, and removes the announcement. */
export function takeAnnouncedRestart(pid: number): boolean {
  const file = restartFile(process.pid, pid);
  if (!existsSync(file)) return false;
  rmSync(file);
  return true;
}

/** Call it for each start, because a restart must not use a bundle whose sources have changed since. */
export function launchOf(program: string, processName: string): Launch {
  const isFirst = !/-(?!1$)\d+$/.test(processName);
  const overrides = overridesOf(process.pid, program).filter(({ onlyFirst }) => isFirst || onlyFirst !== true);
  const file = overrides.find((override) => override.file !== undefined)?.file ?? programFile(program);
  return {
    args: [...overrides.flatMap(({ nodeArguments = [] }) => nodeArguments), file],
    environment: Object.fromEntries(overrides.flatMap(({ environment = {} }) => Object.entries(environment))),
  };
}
