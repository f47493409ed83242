// @module-tag long
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';
import { planLoadLine as parse } from '../testing/plan-load-line.ts';

// Several APIs can be planned only on Linux.
beforeEach(() => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('linux');
  return () => platform.mockRestore();
});

it('refuses a list with several APIs on macOS before its first test', () => {
  vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  expect(() => parse('--rate 5 --seconds 5 --apis 1,2')).toThrow('only on Linux');
});

it("syncs the shop's records, unless it is told not to", () => {
  const durabilityOf = (flags: string) => parse(`--rate 5 --seconds 5${flags}`).cells[0]?.settings.durability;
  expect(durabilityOf('')).toBe('synced');
  expect(durabilityOf(' --no-fsync')).toBe('page-cache');
  expect(() => durabilityOf(' --no-fsync --target http://127.0.0.1:1')).toThrow('--no-fsync cannot be used with');
  vi.stubEnv('BROKERS', '127.0.0.1:1');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(durabilityOf('')).toBe('synced');
});

it('a spike is one attempt with the settings of its flags', () => {
  const plan = parse(
    '--rate 50 --seconds 9 --no-keep-alive --mix popular=0.3,pairs=1 --web --fault kill:console@4s --fault kill:booking-api@6s',
  );
  expect(plan.order).toHaveLength(1);
  expect(plan.cells[0]?.settings).toMatchObject({
    rate: 50,
    brokers: 1,
    'keep-alive': 'off',
    mix: 'popular=0.3,pairs=1',
    fault: 'kill:console@4s+kill:booking-api@6s',
  });
});

it.each([
  ['load --seconds 5', 'no option says when the buyers arrive'],
  ['load --rate 5 --think 1s', '--think needs buyers who fill a basket'],
  ['load --rate 5 --min-isr 1 --brokers 1', '--min-isr needs three brokers'],
  ['load --rate 5 --seconds 5 --profile rush', 'one of constant, peak, opening-rush'],
])('%s is rejected', async (line, message) => {
  expect(await runSeatlog(line)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});

it.each([
  ['--target http://127.0.0.1:1 --rate 5 --seconds 5 --acks 1', '--acks cannot be used with --target'],
  ['--target 127.0.0.1:1 --rate 5 --seconds 5', 'does not begin with http://'],
  ['--stages 5s:10 --rate 5', '--stages cannot be used with --rate'],
  ['--stages 5s:1,000', '"000" is not a stage'],
  ['--rate 5 --seconds 2 --acks 1,all --brokers 1', 'one broker cannot show a difference'],
  ['--rate 5 --seconds 2 --key seat,zipf', '--key must be one of seat'],
  ['--rate 0,5 --seconds 2', '0,5'],
  ['--target http://127.0.0.1:1 --rate max --seconds 2', '--rate must be a number above 0'],
  ['--rate 1e9', 'above 0 and up to 5000000'],
  ['--rate 0.1 --duration 2s', 'no buyer would arrive'],
  ['--rate 1 --duration 2s --seconds 2', 'they mean the same'],
  ['--stages 5s:5 --crowd --connections 9', '--crowd cannot be used with --connections'],
  ['--stages 5s:5 --patience 3s', '--patience needs --crowd'],
  ['--rate auto', '--rate must be a number above 0'],
  ['--fans 5 --think 99999999h', 'from 0ms to 180000ms'],
  ['--fans 5 --patience 1h', 'from 1s to 300s'],
  ['--rate 5 --workers 1,2,3 --repeats 67', 'at most 200 tests'],
  ['on-sael', 'Did you mean on-sale?'],
  ['--rate 5 --seconds 2 --apis 2 --fault kill:booking-api-3@1s', 'booking-api, booking-api-2, outbox-relay'],
  ['--fans 50 --pace fast', '--pace must be find or an integer'],
  ['--fans 50 --pace 50,find', '--pace must be find or an integer'],
  ['--fans 50 --pace find --workers 1,2', 'one search for each value'],
  ['--rate 5 --seconds 2 --pace find', '--pace find needs --fans'],
  ['--rate 5 --seconds 2 --pace 5', 'buyers who wait in a queue'],
  ['--fans 50 --pace 1,500', 'ambiguous'],
  ['--fans 50 --dates 0', '--dates must be an integer from 1 to 500'],
  ['--fans 50 --dates 10 --seats 9', 'fewer --seats than --dates'],
  ['--rate 5 --seconds 2 --dates 2', 'Only fans'],
  ['--rate 5 --seconds 2 --target http://127.0.0.1:1 --event a,b', 'Only fans'],
  ['--fans 50 --dates 2 --target http://127.0.0.1:1', '--event may-1,may-2'],
  ['--fans 0', '--fans: '],
  ['--fans 50 --rate 5', '--fans cannot be used with --rate'],
  ['--fans 50 --seconds soon', '--seconds must be'],
  ['--profile fans --find-limit', 'one whole sale from one machine'],
  ['--fans 50 --seats 9 --target http://127.0.0.1:1', "all seats of the target's event"],
  ['--stages 5s:0', 'no buyer would arrive'],
  ['--stages 1h:1000', 'at most 300000 buyers'],
  ['--stages 5s:5 --threshold p99<5', 'Did you mean p99Ms?'],
  ['--stages 5s:5 --target http://127.0.0.1:1 --shard 1/2', '--shard needs --start-at'],
  ['--stages 5s:5 --start-at 2020-01-01T10:00', 'is not within the next 24 hours'],
])('load %s is rejected', (line, message) => {
  const run = () => runSeatlog(`load ${line}`);
  return expect(run()).resolves.toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});

it('plans a rehearsal in the whole shop, whose habits can be replaced one by one', () => {
  const { load, cells } = parse('--fans 1000 --duration 1m --mix leaving=0 --threshold filesP99Ms<5s');
  const { rate, ...settings } = cells[0]!.settings;
  expect(Number(rate) * 60).toBeCloseTo(1000);
  expect(settings).toMatchObject({ profile: 'fans', web: 'on', 'warm-up': 0, think: 12_000 });
  expect(settings.mix).toMatch(/best=0.8.*leaving=0$/);
  expect(load?.thresholds).toMatchObject([{ name: 'filesP99Ms', limit: 5000 }]);
});

it('L4 plans stages that ramp and hold, and only a target gets buyers who behave like the page', () => {
  const { load, cells } = parse('--stages 10s:0-500,1m:500,10s:500-0');
  expect(load?.curve).toEqual([
    [10, 0, 500],
    [60, 500, 500],
    [10, 500, 0],
  ]);
  expect(cells[0]?.settings).toMatchObject({ profile: 'constant', seconds: 80 });
  expect(parse('--rate 5 --target http://127.0.0.1:1').cells[0]?.settings).toMatchObject({
    profile: 'page',
    seconds: 10,
  });
});

it('--mode sync,async gives both modes the same buyers, and adds no fault or limit', () => {
  const { cells, load } = parse('--mode sync,async --rate 50');
  expect(cells.map(({ settings }) => settings)).toMatchObject([
    { rate: 50, fault: 'none', mode: 'sync' },
    { rate: 50, fault: 'none', mode: 'async' },
  ]);
  expect(load?.thresholds).toEqual([]);
});

it('a low rate has a short warm-up', () => {
  const warmUpOf = (rate: number) => parse(`--rate ${rate} --seconds 6`).cells[0]?.settings['warm-up'];
  expect([20, 500].map(warmUpOf)).toEqual([1, 5]);
});

it('a crowd orders single seats from the whole shop, without a warm-up', () => {
  const crowd = { crowd: 'on', profile: 'constant', mix: 'pairs=0', 'warm-up': 0 };
  expect(parse('--crowd --rate 5 --seconds 5 --patience 3s').cells[0]?.settings).toMatchObject({
    ...crowd,
    ...{ patience: 3, web: 'on', provider: 'simulated' },
  });
  expect(parse('--crowd --stages 5s:5 --target http://127.0.0.1:1').cells[0]?.settings).toMatchObject({
    ...crowd,
    patience: 60,
  });
});

it('a list has one attempt for each value, and a list of acks has three brokers', () => {
  const { cells, order } = parse('--rate 5 --seconds 5 --acks 1,all --partitions [1,6]');
  expect(cells.map(({ settings }) => settings.brokers)).toEqual([3, 3, 3, 3]);
  expect(order).toHaveLength(4);
});

it('--pace takes a number, a list or find', () => {
  const paces = (list: string) => parse(`--fans 50 --pace ${list}`).cells.map(({ settings }) => settings.pace);
  expect(['5', '0,80', '100,140', '80,100,140'].map(paces)).toEqual([[5], [0, 80], [100, 140], [80, 100, 140]]);
  expect(parse('--fans 50 --pace find').load).toMatchObject({ findsPace: true });
});

it('the dates of a rehearsal are a number, a list to compare, or the events of a target', () => {
  const dates = (flags: string) => parse(`--fans 50 ${flags}`).cells.map(({ settings }) => settings.dates);
  expect(['--dates 30', '--dates 1,10', '--target http://127.0.0.1:1 --event a,b,a,'].map(dates)).toEqual([
    [30],
    [1, 10],
    [2],
  ]);
});

it('the command line overrides a study, and a refusal leaves no JUnit file of an earlier run', async () => {
  const folder = folderOfTest();
  const [study, junit] = [join(folder, 'sale.yaml'), join(folder, 'load.xml')];
  writeFileSync(study, 'rate: 5\nseed: 1\njunit: load.xml\nworkers: many\n');
  writeFileSync(junit, 'passed');
  expect(await runSeatlog(['load', study, '--workers', '1,2', '--crowd', '--dry-run'])).toMatchObject({
    code: 0,
    stdout: 'rate: 5\nseed: 1\nworkers: [1, 2]\ncrowd: true\n',
  });
  expect(existsSync(junit)).toBe(true);
  expect(await runSeatlog(['load', study])).toMatchObject({ code: 2, stderr: expect.stringContaining('line 4: ') });
  expect(existsSync(junit)).toBe(false);
  writeFileSync(junit, 'passed');
  expect((await runSeatlog(['load', '--no-such-option', '--junit', junit])).code).toBe(2);
  expect(existsSync(junit)).toBe(false);
});

it.each([
  ['--rate 5', 'about'],
  ['--fans 600', 'more than'],
  ['--find-limit', 'more than'],
])('the plan of %s takes %s its estimate', async (flags, relation) => {
  const { stderr } = await runSeatlog(['load', ...flags.split(' '), '--dry-run']);
  expect(stderr).toMatch(new RegExp(`1 test, ${relation} \\d+ s`));
});
