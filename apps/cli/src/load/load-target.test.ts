// @module-tag long
/** Load tests of shops with flaws that the real one does not have. */
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { listRuns } from '@seatlog/load-tests';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it, onTestFinished } from 'vitest';
import { fakeShop } from '../testing/fake-shop.ts';
import { runSeatlog } from '../testing/run-seatlog.ts';

const SECOND = '--event gala --rate 10 --seconds 1 --settle 1s';

const jsonOf = (stdout: string) => JSON.parse(stdout.trimEnd().split('\n').at(-1) || 'null');

/** `--json` moves the report to stderr. */
async function load(line: string, env = {}, results = folderOfTest()) {
  const { code, stdout, stderr } = await runSeatlog(`load ${line} --json --results ${results}`, { env });
  const result = jsonOf(stdout);
  return { code, stdout, stderr, result, verdict: result?.verdict.join(' ') };
}

it('L2 refuses an event that is not a test event before the first order, and says why in a report', async () => {
  const { url, requests } = await fakeShop();
  const { code, verdict, result } = await load(`--target ${url} --event real --rate 10 --seconds 1`);
  expect([code, requests]).toEqual([2, ['GET /events']]);
  expect(verdict).toMatch(/could not run\. real is not a test event/);
  expect(readFileSync(result.report, 'utf8')).toContain('real is not a test event');
});

it('L5 the default buyer sends the requests of the page, with the operator secret and a result per second', async () => {
  const { url, requests, secrets } = await fakeShop();
  const line = `--target ${url} --event gala --stages 1s:1 --think 0 --mix best=0,leaving=0`;
  const { code, stdout, result } = await load(line, { OPERATOR_SECRET: 'lifts-the-limits' });
  expect([...new Set(requests.slice(2))].filter((request) => !request.includes('metrics'))).toEqual([
    'POST /session',
    'PUT /waiting-room/gala/place',
    'GET /events/gala/seats?form=rows',
    'PUT /events/gala/basket',
    'POST /events/gala/reservations',
    'GET /reservations/',
  ]);
  expect([code, result.check, [...secrets]]).toEqual([0, 'outside', ['lifts-the-limits']]);
  expect(stdout).toMatch(/"type":"second".*"offered":1,"acked":1,"p50Ms":[\d.]+,"p99Ms":[\d.]+,"failures":{}/);
  expect(readFileSync(join(result.folder, 'orders.jsonl'), 'utf8')).toContain('"status":"CONFIRMED"');
});

it('L3 finds a seat that was sold twice, an order that is not confirmed and a wrong seat map from outside', async () => {
  const { url } = await fakeShop({ losesFirstOrder: true, forgetsSeatMap: true });
  const { code, verdict, stderr, result } = await load(`--target ${url} ${SECOND} --profile hot-seat`);
  expect([code, verdict]).toEqual([
    1,
    expect.stringMatching(
      /^The check failed: 1 seat sold twice.* 9 got a ticket.* 1 was still waiting.*gala:A-1-1 is in 9 /s,
    ),
  ]);
  expect(result.orders).toEqual({ accepted: 10, confirmed: 9, lost: null, soldTwice: 1 });
  expect(result.problems.slice(1)).toEqual([
    expect.stringMatching(/^1 order was not confirmed after \d+ s\.$/),
    expect.stringContaining('The seat map does not show 1 '),
  ]);
  expect(stderr).not.toMatch(/(was|were) lost/);
  expect(stderr).toContain('from outside only');
});

it('L7 a missed threshold sets the exit code 99, and fails its case in the JUnit file', async () => {
  const { url } = await fakeShop({ refuses: (order) => (order % 2 === 0 ? 'PAYMENT_UNAVAILABLE' : null) });
  const file = join(folderOfTest(), 'ci', 'load.xml');
  const thresholds = '--threshold failedShare<10% --threshold acked>=5';
  const { code, verdict, result } = await load(
    `--target ${url} ${SECOND} --profile constant ${thresholds} --junit ${file}`,
  );
  expect([code, result.ok]).toEqual([99, false]);
  expect(verdict).toMatch(
    /Of 10 buyers, 5 got a ticket.* 5 failed.*p99 to the ticket never.* 50 %, required below 10 %/,
  );
  expect(result.failures).toMatchObject([{ reason: 'PAYMENT_UNAVAILABLE', requests: 5, buyers: 5 }]);
  expect(readFileSync(file, 'utf8')).toMatch(
    /tests="7" failures="3".*failedShare&#60;0.1"><failure.*acked&#62;=5"\/>/s,
  );
});

it.each(['', 'file/load.xml'])('refuses the JUnit file "%s" before the first request', async (name) => {
  const [{ url, requests }, folder] = [await fakeShop(), folderOfTest()];
  writeFileSync(join(folder, 'file'), '');
  const { code, stderr } = await load(`--target ${url} ${SECOND} --junit ${join(folder, name)}`);
  expect([code, requests, stderr]).toEqual([2, [], expect.stringMatching(/^error: --junit cannot be written/)]);
});

it.each(['load.xml', 'report.html.part'])('prints the result if %s cannot be written after the sale', async (name) => {
  const [results, junit] = [folderOfTest(), join(folderOfTest(), 'load.xml')];
  const block = (): null => {
    mkdirSync(name === 'load.xml' ? junit : join(listRuns(results)[0]!.path, name), { recursive: true });
    return null;
  };
  const { url } = await fakeShop({ refuses: block });
  const line = `--target ${url} ${SECOND} --profile constant --junit ${junit}`;
  const { code, stderr, result } = await load(line, {}, results);
  expect([code, stderr]).toEqual([2, expect.stringMatching(new RegExp(`10 got a ticket.*${name}`, 's'))]);
  expect(result).toMatchObject({ ok: false, exitCode: 2, orders: { accepted: 10 } });
});

it('prints what it has measured if the check cannot run', async () => {
  const results = folderOfTest();
  const block = (): null => {
    const file = join(listRuns(results)[0]!.path, 'orders.jsonl');
    rmSync(file, { recursive: true, force: true });
    mkdirSync(file);
    return null;
  };
  const { url } = await fakeShop({ refuses: block });
  const { code, stderr, result } = await load(`--target ${url} ${SECOND} --profile constant`, {}, results);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/measured, but could not be checked.*p99/s)]);
  expect(result).toMatchObject({ ok: false, check: null, orders: { accepted: 10, lost: null } });
  expect(readFileSync(result.report, 'utf8')).toContain('p99');
});

it('L9 reports the highest rate that held', async () => {
  const { url } = await fakeShop({ refuses: (order) => (order > 2 ? 'OVERLOADED' : null) });
  const { code, verdict } = await load(
    `--target ${url} --event gala --find-limit --rate 2 --seconds 1 --profile constant`,
  );
  expect([code, verdict]).toEqual([0, expect.stringMatching(/held is 2 buyers per second.*Missed at 3 per second/)]);
});

it('L19 L20 shows a slow worker from outside, and the comparison with a fast one fails', async () => {
  const results = folderOfTest();
  const [fast, slow] = [await fakeShop(), await fakeShop({ msPerOrder: 400 })];
  const line = '--event gala --rate 10 --duration 1s --profile constant --threshold confirmP50Ms<1.5s';
  await load(`--target ${fast.url} ${line} --name before --repeats 2`, {}, results).then(({ result }) =>
    expect(result.tests).toHaveLength(2),
  );
  const { code, verdict, result } = await load(`--target ${slow.url} ${line} --name after`, {}, results);
  expect([code, result.buyers.ticket]).toEqual([99, 10]);
  expect(verdict).toMatch(/Missed limit: p50 to the ticket/);
  expect(readFileSync(result.report, 'utf8')).toContain('backlog');
  const comparison = await load('compare before after', {}, results);
  expect([comparison.code, comparison.result.ok]).toEqual([99, false]);
  // Single tests on a busy machine decide nothing about their rates, but the threshold counts on any machine.
  expect(comparison.verdict).toMatch(
    /Only the later test missed a limit: p50 to the ticket.*The settings differ: target/,
  );
});

it('L19 a rate at which the tickets come too late is above the limit', { tags: 'long' }, async () => {
  const { url } = await fakeShop({ msPerOrder: 400, seats: 20 });
  const { code, result } = await load(
    `--target ${url} --event gala --find-limit --rate 12 --seconds 1 --profile constant --mix pairs=0`,
  );
  expect([code, result.steps[0].missed]).toMatchObject([
    99,
    expect.arrayContaining([expect.objectContaining({ name: 'confirmP99Ms' })]),
  ]);
});

it('L8 warns of a hall that sells out, and counts its late buyers as turned away', async () => {
  const { url } = await fakeShop({ seats: 5 });
  const { code, verdict, stdout } = await load(`--target ${url} ${SECOND} --profile constant --mix pairs=0`);
  expect(stdout).toContain('! The hall will sell out: 10 buyers want about 10 seats, and 5 are free');
  expect([code, verdict]).toEqual([0, expect.stringContaining('5 got a ticket, 5 were turned away')]);
});

it('L21 an interrupted test reports what it has measured', async () => {
  const { url, orders } = await fakeShop();
  const [stopping, results] = [new AbortController(), folderOfTest()];
  const line = `load --target ${url} --event gala --rate 2.5 --duration 1m --profile constant --results ${results} --junit ${results}/junit.xml`;
  const running = runSeatlog(line, { signal: stopping.signal });
  await expect.poll(() => orders.length, { timeout: 60_000 }).toBeGreaterThan(4);
  stopping.abort();
  const { code, stdout } = await running;
  const { path } = listRuns(results)[0]!;
  const result = jsonOf(readFileSync(join(path, 'result.json'), 'utf8'));
  expect([code, stdout]).toEqual([
    130,
    expect.stringMatching(/^! The test was interrupted.*Of \d+ buyers, \d+ got a ticket.*p99[^{]*$/s),
  ]);
  expect(result).toMatchObject({ ok: false, outcome: 'interrupted', orders: { lost: null } });
  expect(result.figures.buyers).toBeLessThan(150);
  expect(Object.values<number>(result.buyers).reduce((a, b) => a + b)).toBe(result.figures.buyers);
  expect(readFileSync(join(path, 'report.html'), 'utf8')).toContain('The test was interrupted');
  expect(readFileSync(`${results}/junit.xml`, 'utf8')).toContain('failures="1"');
});

it('L8 at a terminal, the result is the last thing, and a redirect is named with its address', async () => {
  const server = createServer((_, response) => response.writeHead(308, { location: '/new/events' }).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { stdout } = await runSeatlog(`load --target ${url} ${SECOND} --results ${folderOfTest()}`, {
    isTerminal: true,
  });
  expect(stdout.split('\n\n').at(-1)).toContain(`${url} redirects to ${url}/new.`);
  expect(stdout).not.toContain('{');
});
