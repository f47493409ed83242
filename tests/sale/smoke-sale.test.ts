/** Runs the smoke sale like CI and users do. Requires built apps (npm run build). */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { loggingProcessesIn, reportLogTails } from '../log-tails.ts';
import { type Command, runCommand } from '../command.ts';
import { processesOf } from '../processes-of.ts';

interface SmokeSummary {
  readonly ok: boolean;
  readonly accepted: number;
  readonly confirmed: number;
  readonly rejected: number;
  readonly cancelled: number;
  readonly refunded: number;
  readonly buyers: number;
  readonly doubleSold: number;
  readonly lost: number;
  readonly failures: readonly string[];
  readonly violations: readonly unknown[];
  readonly killed: {
    readonly process: string;
    readonly partition: number;
    readonly nextLeader: number;
  } | null;
}

describe('the smoke sale on brokers with TLS, SCRAM and ACLs', () => {
  const folder = folderOfSuite();
  const data = join(folder, 'data');
  let command: Command & { readonly code: number | null };
  let summary: SmokeSummary;

  beforeAll(async () => {
    command = await runCommand('apps/cli/src/main.ts', ['demo', '--smoke', '--secure', '--no-build', '--data', data]);
    summary = command.parseResult() as SmokeSummary;
  }, 600_000);
  beforeEach(() => reportLogTails(() => loggingProcessesIn(data)));

  it('passes the audit', () => {
    expect(summary.failures, command.output).toEqual([]);
    expect(summary.violations, command.output).toEqual([]);
    expect(summary).toMatchObject({ ok: true, doubleSold: 0, lost: 0 });
    expect(command.code).toBe(0);
  });

  it('sells at least 500 seats to at least 50 buyers, and completes every accepted order', () => {
    expect(summary.confirmed).toBeGreaterThanOrEqual(500);
    expect(summary.buyers).toBeGreaterThanOrEqual(50);
    expect(summary.confirmed + summary.rejected + summary.cancelled).toBe(summary.accepted);
    expect(summary.refunded).toBe(summary.rejected + summary.cancelled);
  });

  it('F20: survives the loss of a partition leader during the sale', () => {
    expect(summary.killed?.process).toMatch(/^broker-[123]$/);
    expect(`broker-${summary.killed?.nextLeader}`).not.toBe(summary.killed?.process);
    expect(command.output).toContain('all replicas are in sync again');
  });

  it('records all responses', () => {
    const lines = readFileSync(join(data, 'smoke-journal.jsonl'), 'utf8').trimEnd().split('\n');
    const accepted = lines.filter((line) => line.includes('"type":"accepted"'));
    expect(accepted.length).toBeGreaterThan(200);
  });

  it('leaves no processes behind', () => {
    expect(processesOf(data)).toEqual([]);
  });
});
