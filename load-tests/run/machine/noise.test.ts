import { describe, expect, it } from 'vitest';
import { emptyMeasurement } from '../run-folder/attempt.ts';
import { quietMachine } from '../testing/synthetic-run.ts';
import { generatorSigns, machineSigns } from './noise-signs.ts';
import { CpuMeter, parsePs, parseStat } from './process-cpu.ts';

const quiet = { ...quietMachine, stealShare: 0.01, syncMs: 1 };

describe('signs of noise', () => {
  it.each([
    [{}, []],
    [{ othersShare: null, stealShare: null, swappedPages: null }, []],
    [{ othersShare: 0.11 }, ['others']],
    [{ stealShare: 0.07 }, ['steal']],
    [{ probeAfter: 70 }, ['probe']],
    [{ syncMs: 3.5 }, ['sync']],
    [{ swappedPages: 1, clockJumpMs: 1000, freeDiskShare: 0.04 }, ['swap', 'clock', 'disk']],
  ])('of %j are %j', (changes, signs) => {
    expect([...machineSigns({ ...quiet, ...changes }, [quiet, quiet]).keys()]).toEqual(signs);
  });

  it('include steal of 10 %, also if it is usual or there is no other attempt', () => {
    const stolen = { ...quiet, stealShare: 0.1 };
    for (const earlier of [[], [stolen, stolen]]) expect([...machineSigns(stolen, earlier).keys()]).toEqual(['steal']);
  });

  it('include a late generator, unless the cell is saturated', () => {
    const late = { ...emptyMeasurement, generatorDelayP99Ms: 6, counts: { ...emptyMeasurement.counts, dropped: 1 } };
    expect([...generatorSigns(late).keys()]).toEqual(['generator', 'dropped']);
    expect(generatorSigns({ ...late, saturated: true }).size).toBe(0);
  });
});

describe('CPU time', () => {
  it('is read for a process with any name', () => {
    expect(parseStat('7 (a) b) S 3 0 0 0 0 0 0 0 0 0 1 20 300 4000 5')).toEqual({ parent: 3, ticks: 4321 });
  });

  it('of a killed process is added to that of its successor', () => {
    let broker: { pid: number; ms: number | null } = { pid: 1, ms: 500 };
    const meter = new CpuMeter(
      () => new Map([['broker', broker.pid]]),
      () => () => broker.ms,
    );
    for (broker of [
      { pid: 1, ms: 700 },
      { pid: 1, ms: null },
      { pid: 2, ms: 30 },
    ])
      meter.sample();
    expect(meter.sample().get('broker')).toBe(230);
  });

  it('L8 knows the cores of a measurement of one second, and prefers longer windows', () => {
    let usedMs = 500;
    const meter = new CpuMeter(
      () => new Map([['api', 1]]),
      () => () => usedMs,
      0,
    );
    const peaks = [900, 100, 200].map((ms, second) => {
      usedMs += ms;
      meter.endSecond(1000 * (second + 1));
      return meter.peakCores.get('api');
    });
    expect(peaks).toEqual([0.9, 0.5, 0.5]);
  });
});

it('reads CPU times in the format of the `ps` of macOS', () => {
  expect([...parsePs('    0     0   9:00.00\n  412     1  73:05.27\n98001   412   0:00,03\n')]).toEqual([
    [412, { parent: 1, ticks: 438_527 }],
    [98_001, { parent: 412, ticks: 3 }],
  ]);
});
