// @module-tag long
/**
 * The console's views of a real cluster of three brokers. This command replaces their picture in the README:
 *
 *     UPDATE_PICTURE=true npx vitest run tests/browser/inside-the-broker.test.ts -t acks=1
 */
import { get } from 'node:http';
import path from 'node:path';
import { startApp, until } from '@seatlog/local-stack';
import type { ProduceRequest, StageProcess } from '@seatlog/view-contracts';
import type { Journey } from '@seatlog/contracts';
import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { expectAccessible } from './axe.ts';
import { openPage } from './browser.ts';
import { useConsoleStack } from './console-stack.ts';
import { chooseSeats, pay } from './shop-page.ts';

const topic = 'playground';
const picture = path.resolve(import.meta.dirname, '../../docs/images/failover.png');

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const see = (page: Page, text: string | RegExp) => page.getByText(text).first().waitFor();
const logEnd = (page: Page, brokerId: number, offset: number) =>
  page
    .getByRole('group', { name: `Broker ${brokerId}` })
    .getByText(`log end ${offset}`, { exact: true })
    .waitFor();
const watermark = (page: Page, offset: number) => page.getByText(`High watermark ${offset}`, { exact: true }).waitFor();

describe('inside the broker', { tags: 'chromium' }, () => {
  const system = useConsoleStack({ brokers: 3 });
  const send = (url: string, body: object, init: { method?: string; headers?: Record<string, string> } = {}) =>
    fetch(url, {
      method: init.method ?? 'POST',
      headers: {
        'content-type': 'application/json',
        authorization: `Bearer ${system.stack.endpoints.operatorSecret}`,
        ...init.headers,
      },
      body: JSON.stringify(body),
    });
  const produce = async (request: Partial<ProduceRequest>) =>
    (await send(`${system.url}/api/produce`, { topic, ...request })).json();

  async function highWatermarkOf(partition: number, name = topic): Promise<number> {
    const [latest] = await system.stack.client.admin().listOffsets([{ topic: name, partition }], 'latest');
    return latest?.offset ?? -1;
  }

  beforeAll(() => until('the first records of the walk', async () => (await highWatermarkOf(0, 'five-steps')) >= 90));

  /** First restores the brokers that an earlier test has left paused or down. */
  async function openPartition(partition: number) {
    const processes = `${system.url}/api/stage/processes`;
    for (const { name, state } of (await (await fetch(processes)).json()) as StageProcess[]) {
      if (state !== 'running') await send(`${processes}/${name}`, { action: state === 'paused' ? 'resume' : 'start' });
    }
    const page = await system.open(`/topics/${topic}/${partition}`, { viewport: { width: 1440, height: 1130 } });
    await page.getByText('in sync', { exact: true }).nth(2).waitFor();
    const leader = Number((await page.getByText(/^leader broker \d$/).innerText()).at(-1));
    return { page, leader, start: await highWatermarkOf(partition) };
  }

  /** Returns `<offset> <value>` of the records that a consumer gets. */
  async function consume(from: number, to: number): Promise<readonly string[]> {
    await using consumer = system.stack.client.consumer();
    consumer.assign([{ topic, partition: 0, offset: from }]);
    const read: string[] = [];
    for await (const { records, nextOffset } of consumer.batches()) {
      read.push(...records.map(({ offset, valueBytes }) => `${offset} ${Buffer.from(valueBytes ?? []).toString()}`));
      if (nextOffset >= to) break;
    }
    return read;
  }

  it('W9, W23: leads from a ticket to its bytes on three disks, where only covered bits break the checksum', async () => {
    const page = await openPage(`${system.stack.endpoints.bookingApiUrl}/hall/${await system.stack.putOnSale()}`);
    await chooseSeats(page, 'A-4-10');
    await pay(page);
    await page.getByRole('link', { name: 'View the bytes of this record' }).click();
    await see(page, 'the same on all 3 disks');
    const [row = {}] = await system.stack.rows('SELECT * FROM reservations ORDER BY recorded_at DESC');
    expect(page.url()).toContain(`/${row['source_partition']}/at/${row['source_offset']}`);
    await see(page, `"reservationId":"${row['id']}"`);
    const { hops } = (await (await fetch(`${system.url}/api/journeys/${row['order_id']}`)).json()) as Journey;
    expect(hops.map(({ what }) => what).slice(0, 5)).toEqual(['append', 'replica', 'replica', 'committed', 'row']);

    await click(page, 'Flip a bit of base offset');
    await click(page, 'Flip a bit of partition leader epoch');
    await see(page, '2 bits are flipped. The checksum is still right.');
    await click(page, 'Flip a bit of value');
    await see(page, 'not equal, rejected');
  });

  const pages = [
    ['/cluster', 'db-writer'],
    ['/walk/offset', /^offset 0 at 0$/],
    ['/topics', 'db-writer'],
    ['/topics/playground', '"ticket":'],
    ['/groups/db-writer', /^record \d+$/],
    ['/topics/five-steps/0/segments', 'View the bytes'],
    ['/groups', 'db-writer'],
    ['/walk/zero-copy', 'Measure now'],
    ['/walk/lifecycle', /has processed it|There is no order/],
    ['/topics/five-steps/0/at/0', '✓ equal'],
    ['/walk/summary', '✓ equal'],
  ] as const;
  it.each(pages)('W16: %s is accessible, and fits on a phone', { tags: 'long' }, async (address, content) => {
    const page = await system.open(address, { viewport: { width: 320, height: 740 } });
    await see(page, content);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(320);
    await expectAccessible(page);
  });

  it("finds the same position in the index as the broker's own lookup", { tags: 'long' }, async () => {
    const page = await system.open('/topics/five-steps/0/segments');
    for (const offset of [0, 34, 35, 89]) {
      await page.getByLabel('Find offset').fill(String(offset));
      await page.locator(`a[href*="/at/${offset}?"]`).waitFor();
      const [ofPage, ofBroker] = (await page.getByRole('region', { name: 'Lookup' }).innerText()).match(
        /position [\d,]+/g,
      )!;
      expect(ofPage).toBe(ofBroker);
    }
  });

  it("W25: only watches outside of lab mode, and works with Kafka's protocol alone", { tags: 'long' }, async () => {
    const { dataDirectory, endpoints } = system.stack;
    const { databaseUrl: DATABASE_URL, redisUrl: REDIS_URL, brokers: BROKERS, bookingApiUrl: SHOP_URL } = endpoints;
    const environment = { DATABASE_URL, REDIS_URL, BROKERS, SHOP_URL, CONSOLE_URL: system.url };
    const { url, process } = await startApp({ app: 'console', name: 'watching-console', dataDirectory, environment });
    onTestFinished(async () => void (await process.stop()));
    const page = await openPage(`${url}/topics/${topic}/0`);
    await watermark(page, await highWatermarkOf(0));
    await see(page, "polled once a second through Kafka's protocol");
    expect(await page.getByRole('button', { name: /^Send|broker \d$/, includeHidden: true }).count()).toBe(0);
    await page.getByRole('link', { name: 'Choose a record' }).click();
    await see(page, '✓ equal');
    for (const route of ['produce', 'failover', 'stage/processes/broker-1']) {
      expect((await send(`${url}/api/${route}`, { topic, action: 'resume' })).status).toBe(404);
    }
    expect((await send(`${url}/api/topics/${topic}`, { 'min.insync.replicas': '2' }, { method: 'PATCH' })).status).toBe(
      404,
    );
  });

  it('says where the link with the secret is, and acts once it has been opened in another tab', async () => {
    const page = await openPage(`${system.url}/topics/${topic}/0`);
    const notice = page.getByText('To change anything here');
    await notice.getByText('docker compose logs provision').waitFor();
    const start = await highWatermarkOf(0);
    const sendRecords = () => click(page, 'Send 5 records');
    await sendRecords();
    await page.getByLabel('Operator secret').waitFor();
    expect(await highWatermarkOf(0)).toBe(start);

    const tab = await page.context().newPage();
    await tab.goto(`${system.url}/sale#secret=${system.stack.endpoints.operatorSecret}`);
    await notice.waitFor({ state: 'detached' });
    await sendRecords();
    await watermark(page, start + 5);
  });

  it('loads at most 130 kB for its first view', async () => {
    const page = await openPage(`${system.url}/cluster`);
    await see(page, 'brokers are running');
    const bytes = await page.evaluate(async () => {
      await document.fonts.ready;
      const files = performance.getEntries().filter((entry) => entry instanceof PerformanceResourceTiming);
      return files.reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0);
    });
    expect(bytes).toBeGreaterThan(10_000);
    expect(bytes).toBeLessThanOrEqual(130_000);
  });

  it('W25: rejects other origins, unknown hosts and invalid requests in lab mode', async () => {
    const api = `${system.url}/api`;
    expect(
      (await send(`${api}/produce`, { topic }, { headers: { origin: system.stack.endpoints.bookingApiUrl } })).status,
    ).toBe(403);
    const headers = { host: 'attacker.example' };
    const foreign = { headers: { origin: 'http://attacker.example' } };
    expect((await send(`${system.url}/%61pi/produce`, { topic }, foreign)).status).toBe(403);
    expect(
      await new Promise((resolve) =>
        get(`${api}/stream`, { headers }, (response) => resolve(response.destroy().statusCode)),
      ),
    ).toBe(421);
    expect((await send(`${api}/produce`, { topic: '__consumer_offsets' })).status).toBe(400);
    expect((await fetch(`${api}/partitions/..%2F..%2Fetc/0/index?replica=1&segment=0`)).status).toBe(400);
  });

  it('W20: moves all log ends and the high watermark after a send with acks=all', async () => {
    const { page, start } = await openPartition(0);
    await page.getByLabel('acks=all').check();
    await click(page, 'Send 5 records');
    await watermark(page, start + 5);
    for (const brokerId of [1, 2, 3]) await logEnd(page, brokerId, start + 5);
    expect(await highWatermarkOf(0)).toBe(start + 5);
  });

  it('W21: holds the high watermark until a paused follower leaves the ISR, and replays that from a file', {
    tags: 'long',
  }, async () => {
    const { page, leader, start } = await openPartition(1);
    const follower = (leader % 3) + 1;
    // Without the page, because the session of the follower must not expire in between.
    await send(`${system.url}/api/stage/processes/broker-${follower}`, { action: 'pause' });
    await produce({ partition: 1, acks: '1', count: 5 });
    expect(await produce({ partition: 1, acks: 'all' })).toMatchObject({
      offsets: [start + 5, start + 5],
      error: null,
    });
    await see(
      page,
      `Broker ${follower} leaves the in-sync set, because the controller has fenced it after a crash or a session timeout`,
    );
    await watermark(page, start + 6);
    await see(page, '1 waiting send is acknowledged');
    const [download] = await Promise.all([page.waitForEvent('download'), click(page, 'Save recording')]);
    await click(page, `Resume broker ${follower}`);
    await see(page, 'All 3 replicas are in sync');

    await page.locator('[type=file]').setInputFiles(await download.path());
    await see(page, `Broker ${follower} is out of the set`);
    await click(page, 'Previous event');
    await page.getByRole('slider', { name: 'Time' }).focus();
    await until('the time before the jump', async () => {
      await page.keyboard.press('ArrowLeft');
      return page.getByText('holds back the high watermark').isVisible();
    });
    await watermark(page, start);
    await logEnd(page, leader, start + 6);
    await logEnd(page, follower, start);
    await expectAccessible(page);
  });

  it('W22: lists the records that a failover has lost with acks=1, and shows their truncation', {
    tags: 'long',
  }, async () => {
    const { page, leader, start } = await openPartition(0);
    await click(page, 'Send, then kill the leader');
    await see(page, 'is the new leader, and 5 acknowledged records are lost');
    await see(page, new RegExp(`Epoch \\d+ begins at offset ${start},`));
    await produce({ count: 9 });
    await watermark(page, start + 9);
    if (process.env['UPDATE_PICTURE'] === 'true') await page.screenshot({ path: picture });

    const list = page.getByRole('group', { name: 'Lost records' });
    const lost = await list.getByRole('listitem').allInnerTexts();
    const read = await consume(0, start + 9);
    expect(read).toHaveLength(start + 9);
    expect(lost.map((line) => Number.parseInt(line, 10) - start)).toEqual([0, 1, 2, 3, 4]);
    expect(lost.filter((line) => read.includes(line))).toEqual([]);
    await expectAccessible(page);

    await list.getByRole('link').first().click();
    await see(page, `The disks disagree about record ${start}`);
    const onDisk = (line = '') =>
      page.getByRole('list', { name: 'Disks' }).getByText(line.replace(/^\d+ /, '')).count();
    expect([await onDisk(lost[0]), await onDisk(read[start])]).toEqual([1, 2]);
    await page.goBack();
    await click(page, `Start broker ${leader}`);
    await see(page, `It has truncated offsets ${start}–${start + 4}`);
    await logEnd(page, leader, start + 9);
  });

  it('W22: loses no acknowledged record in the same failover with acks=all', { tags: 'long' }, async () => {
    const { page } = await openPartition(2);
    await produce({ partition: 2, count: 3 });
    await page.getByLabel('acks=all').check();
    await click(page, 'Send, then kill the leader');
    await see(page, 'is the new leader, and no acknowledged record is lost');
    await see(page, 'read back the 3 records');
    await see(page, /^no: [A-Z_]+$/);
  });
});
