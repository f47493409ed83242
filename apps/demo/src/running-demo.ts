/**
 * Finds the running demo for other commands. `.data/latest-demo` contains the data directory of the demo that was
 * started last, because it may be anywhere. The path of one in `.data` is relative, so that a copy of the project finds
 * its own.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { folderIdOf, isMarkedCopy, layoutDirectory, markFolder } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import { readRunningStack, type StackEndpoints } from '@seatlog/ticketing-stack';

const LATEST_DEMO = 'latest-demo';
/** In the data directory. It has the arguments of `--event`, for `seatlog doctor`. */
const EVENT_PATHS = 'event-paths.json';

export function recordDemo(dataDirectory: string, parent = layoutDirectory('')): void {
  mkdirSync(parent, { recursive: true });
  const isInside = dirname(dataDirectory) === parent;
  writeFileSync(join(parent, LATEST_DEMO), isInside ? basename(dataDirectory) : dataDirectory);
  markFolder(parent);
}

export function recordEventPaths(dataDirectory: string, paths: readonly string[]): void {
  writeFileSync(join(dataDirectory, EVENT_PATHS), JSON.stringify(paths.map((path) => resolve(path))));
}

export function readEventPaths(dataDirectory: string): string[] {
  const file = join(dataDirectory, EVENT_PATHS);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as string[]) : [];
}

/** Returns none if `parent` is a copy, and the demo is that of its original. */
function latestDemoOf(parent: string): string[] {
  const file = join(parent, LATEST_DEMO);
  if (!existsSync(file)) return [];
  const folder = resolve(parent, readFileSync(file, 'utf8'));
  if (folderIdOf(dirname(folder)) === folderIdOf(parent)) return [folder];
  return isMarkedCopy(parent) === true ? [] : [folder];
}

export interface RunningDemo {
  readonly dataDirectory: string;
  readonly endpoints: StackEndpoints;
}

function demosIn(folders: readonly string[], readStack = readRunningStack): RunningDemo[] {
  return [...new Set(folders)].flatMap((dataDirectory) => {
    const stack = readStack(dataDirectory);
    return stack === undefined ? [] : [{ dataDirectory, endpoints: stack.endpoints }];
  });
}

export class NoDemoError extends CommandError {}

/** Throws if none of the folders has a running demo, or if several have one. */
export function findRunningDemo(folders = demoFolders(), readStack = readRunningStack): RunningDemo {
  const demos = demosIn(folders, readStack);
  const [demo, ...others] = demos;
  if (demo === undefined) {
    throw new NoDemoError(`No demo is running in ${[...new Set(folders)].join(' or ')}. Start one with seatlog demo.`);
  }
  if (others.length === 0) return demo;
  const choices = demos.map(({ dataDirectory }) => `--data ${dataDirectory}`);
  throw new CommandError(`Several demos are running. Choose one with ${choices.join(' or ')}.`);
}

/** Returns the running demo whose shop has this URL, if there is one. Only `knownFolder` finds one that is not the latest. */
export function findDemoAt(shopUrl: string, knownFolder?: string): RunningDemo | undefined {
  const origin = (url: string): string => url.replace('//localhost:', '//127.0.0.1:');
  return demosIn([...(knownFolder ? [knownFolder] : []), ...demoFolders()]).find(
    ({ endpoints }) => origin(endpoints.bookingApiUrl) === origin(shopUrl),
  );
}

/** Returns the running demo that has one of these brokers, which are separated by commas. */
export function findDemoOfBrokers(brokers: string): RunningDemo | undefined {
  const addresses = (list: string): Set<string> => new Set(list.replaceAll('localhost:', '127.0.0.1:').split(','));
  return demosIn(demoFolders()).find(
    ({ endpoints }) => !addresses(endpoints.brokers).isDisjointFrom(addresses(brokers)),
  );
}

/** The folder of the latest demo is the first. */
export function demoFolders(parent = layoutDirectory('')): readonly string[] {
  return [...latestDemoOf(parent), ...['3-nodes', 'one-node'].map((layout) => join(parent, layout))];
}
