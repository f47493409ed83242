import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { readCalibration, writeCalibration } from './calibration-file.ts';

const EXAMPLE = join(import.meta.dirname, '../../docs/capacity-planning/two-cores.json');
const calibration = readCalibration(EXAMPLE);
const text = JSON.stringify({ version: 1, ...calibration }, null, 2);

function read(content: string | Buffer | object) {
  const file = join(folderOfTest(), 'calibration.json');
  writeFileSync(file, typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content));
  return readCalibration(file);
}

describe('calibration files', () => {
  it('have a version, and are read as they were written', () => {
    const file = join(folderOfTest(), 'calibration.json');
    writeCalibration(file, calibration);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ version: 1 });
    expect(readCalibration(file)).toEqual(calibration);
  });

  it('may have a BOM', () => {
    expect(read(`\uFEFF${text}`)).toEqual(calibration);
  });

  it('without the cost of a poll charge half an arrival, and warn', () => {
    const { pollCpuMs, warnings } = read({ ...calibration, pollCpuMs: undefined });
    expect(pollCpuMs['booking-api']).toBe(calibration.arrivalCpuMs['booking-api'] / 2);
    expect(warnings.at(-1)).toContain('It has no pollCpuMs,');
  });

  it('with only a factor for the queue scale the latencies of the steps', () => {
    const { measuredAt, machine, steps, orderCpuMs, lockCpuMs } = calibration;
    const queueFactor = { p50: 2, p99: 3 };
    const old = read({ measuredAt, machine, steps, orderCpuMs, lockCpuMs, queueFactor, warnings: [] });
    const { p50, p99 } = steps[0].latencyMs;
    expect(old.queueLatencies[0]?.latencyMs).toMatchObject({ p50: 2 * p50, p99: 3 * p99 });
    expect(old.arrivalCpuMs['booking-api']).toBe(lockCpuMs['booking-api'] + orderCpuMs['booking-api']);
    expect(old.warnings).toEqual([expect.stringContaining('arrivalCpuMs, pollCpuMs, queueLatencies')]);
  });

  it.for([
    ['has format version 2', { ...calibration, version: 2 }],
    ['machine.cores: Invalid input', { ...calibration, machine: { ...calibration.machine, cores: '2' } }],
    ['pollCpuMs: Invalid input', { ...calibration, version: 1, pollCpuMs: undefined }],
    [/line 2: .* decimal points/, text.replace('"version": 1', '"version": 1,0')],
    [/line 3: .* trailing commas/, '{\n"machine": ",}",\n}'],
  ] as const)('are refused with the cause: %s', ([message, content]) => {
    expect(() => read(content)).toThrow(message);
  });
});
