// @module-tag long
import { spawn } from 'node:child_process';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Command, isolateLab, runCommand } from '../command.ts';
import { processesOf } from '../processes-of.ts';
import { BrokerOnDisk, brokerCommand } from './storage/broker-on-disk.ts';

const seatlog = (...parameters: readonly string[]) => runCommand('apps/cli/src/main.ts', parameters);

describe('seatlog lab scenario', () => {
  it('prints an experiment step by step, checks it, and leaves no processes behind', { tags: 'long' }, async () => {
    const data = isolateLab();
    const { code, output, lastLine } = await seatlog('lab', 'scenario', 'min-isr', '--json', '--data', data);
    expect(code, output).toBe(0);
    const steps = output.split('\n').filter((line) => line.startsWith('=== '));
    expect(steps.map((line) => line.slice(0, 6))).toEqual(['=== 1.', '=== 2.', '=== 3.', '=== 4.', '=== 5.', '=== Ve']);
    expect(output).toMatch(
      /^ +\d+\.\d{3} {2}Topic: strict {2}Partition: 0 {2}Leader: 1 {2}Replicas: 1,2,3 {2}Isr: 1,2 {2}Elr: 3/m,
    );
    expect(output).toContain('Messages are rejected since there are fewer in-sync replicas than required.');
    expect(output).toContain('All 9 checks passed: the outcome is as expected.');
    expect(JSON.parse(lastLine)).toMatchObject({ experiment: 'min-isr', observed: { exitCode: 0 } });
    expect(processesOf(data)).toEqual([]);
  });

  it('rejects an unknown experiment', async () => {
    const { code, output } = await seatlog('lab', 'scenario', 'nothing');
    expect(code).toBe(2);
    expect(output).toContain('Available experiments: stopped-follower, min-isr, lost-acks1, too-slow');
  });
});

it('seatlog without arguments prints its commands', async () => {
  const { code, output } = await seatlog();
  expect(code).toBe(2);
  expect(output).toContain('lab');
});

it('seatlog up runs a cluster until Ctrl-C, and protects its data', async () => {
  const data = folderOfTest();
  const options = ['--port', '0', '--data', data, '--format', 'json'];
  const up = new Command('apps/cli/src/main.ts', ['up', '--brokers', '3', '--seed-topic', 'orders:6', ...options]);
  onTestFinished(() => up.kill('SIGTERM'));
  await up.waitForOutput('}]}', 180_000);
  const { bootstrap } = up.parseResult() as { bootstrap: string };

  const doctor = await seatlog('doctor', '-b', bootstrap, '--wait', '60');
  expect(doctor.output).toContain('✓ broker 3 is reachable');
  expect(doctor.code, doctor.output).toBe(0);
  if (process.platform === 'linux') expect(doctor.output).not.toContain('zero-copy');
  expect((await seatlog('up', '--brokers', '3', ...options)).output).toContain(`is using ${data}`);

  up.kill('SIGINT');
  expect((await up.exited).code, up.output).toBe(0);
  expect(processesOf(data)).toEqual([]);
  expect((await seatlog('up', ...options)).output).toContain('belongs to a cluster of 3');
});

it('Z1: seatlog doctor says why a broker cannot use zero-copy', async () => {
  const broker = await BrokerOnDisk.start();
  await broker.end('stop');
  const [node, ...parameters] = brokerCommand(broker.propertiesFile);
  const withoutAddons = spawn(node, ['--no-addons', ...parameters], { stdio: 'ignore' });
  onTestFinished(() => void withoutAddons.kill('SIGKILL'));

  const doctor = await seatlog('doctor', '-b', broker.server.address, '--wait', '60');
  expect(doctor.output).toMatch(/broker 1 cannot use zero-copy, because .*(koffi|Linux)/);
  expect(doctor.code, doctor.output).toBe(0);
});

it('seatlog up runs two brokers, although a quorum cannot have two voters', { tags: 'long' }, async () => {
  const options = ['--port', '0', '--data', folderOfTest(), '--format', 'json'];
  const up = new Command('apps/cli/src/main.ts', ['up', '--brokers', '2', '--seed-topic', 'orders', ...options]);
  onTestFinished(() => up.kill('SIGTERM'));
  await up.waitForOutput('}]}', 180_000);
  const { bootstrap } = up.parseResult() as { bootstrap: string };
  expect((await seatlog('doctor', '-b', bootstrap, '--wait', '60')).output).toContain('✓ broker 2 is reachable');
  up.kill('SIGINT');
  expect((await up.exited).code, up.output).toBe(0);
});
