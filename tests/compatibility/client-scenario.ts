/**
 * Scenario that every client runs: create a topic, write to it, read all records in a group, commit, and fetch the
 * committed offsets. Each client is a script that runs in its own process. The last line of its output is the outcome
 * as JSON.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export interface ScenarioArguments {
  readonly brokers: string;
  readonly topic: string;
  readonly group: string;
  readonly partitions: number;
  readonly records: number;
  readonly compression?: 'gzip' | 'snappy' | 'lz4' | 'zstd';
  readonly idempotent?: boolean;
  /** Only consume, because another client has written the records. */
  readonly onlyConsume?: boolean;
}

export interface ScenarioOutcome {
  /** `partition:offset:key=value` of each consumed record, sorted. */
  readonly consumed: readonly string[];
  readonly committed: Readonly<Record<string, number>>;
  readonly ends: Readonly<Record<string, number>>;
}

const SCRIPT_TIMEOUT_MS = 120_000;

export const keyOf = (index: number): string => `seat-${index % 7}`;
export const valueOf = (index: number): string => `event-${index}`;

export async function runClientScenario(script: string, scenario: ScenarioArguments): Promise<ScenarioOutcome> {
  const path = fileURLToPath(new URL(`./clients/${script}`, import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [path, JSON.stringify(scenario)], {
    timeout: SCRIPT_TIMEOUT_MS,
    killSignal: 'SIGKILL',
    maxBuffer: 16 * 1024 * 1024,
  });
  const lines = stdout.trim().split('\n');
  return JSON.parse(lines.at(-1) ?? '') as ScenarioOutcome;
}

export function readScenarioArguments(): ScenarioArguments {
  return JSON.parse(process.argv[2] ?? '') as ScenarioArguments;
}

export function printOutcome(outcome: ScenarioOutcome): void {
  process.stdout.write(`${JSON.stringify(outcome)}\n`);
}
