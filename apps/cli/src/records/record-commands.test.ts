import { createClient } from '@seatlog/kafka-client';
import { describe, expect, it } from 'vitest';
import { withBroker } from '../testing/run-seatlog.ts';

describe('produce', () => {
  it('reads lines from Windows, unless they are raw', async () => {
    const { cluster, ok } = await withBroker();
    await ok('produce seats --property parse.key=True --property key.separator=: -Z -X acks=ALL', 'a:1\r\nb:\r\n\r\n');
    await ok('produce seats -K: --raw', 'c:3\r\n');
    expect(cluster.records('seats')).toMatchObject([
      { key: 'a', value: '1' },
      { key: 'b', value: null },
      { key: 'c', value: '3\r' },
    ]);
  });

  it('sends the lines before an invalid one, and names it', async () => {
    const { cluster, run } = await withBroker();
    const { code, stderr } = await run('produce seats -K:', { input: 'a:1\nb\nc:3\n' });
    expect(code).toBe(1);
    expect(stderr).toContain('Produced 1 record to seats.\nerror: line 2 has no key separator');
    expect(cluster.records('seats')).toMatchObject([{ key: 'a', value: '1' }]);
  });

  it('fails if the broker rejects a record', async () => {
    const { cluster, run } = await withBroker();
    cluster.onRequest('produce', { fail: 'TOPIC_AUTHORIZATION_FAILED' });
    expect(await run('produce seats', { input: 'a' })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('TOPIC_AUTHORIZATION_FAILED'),
    });
  });
});

describe('consume', () => {
  it('outlasts an outage of its coordinator, and commits afterwards', { tags: 'long' }, async () => {
    const { cluster, ok, run } = await withBroker();
    await ok('produce seats', 'a\n');
    // The failures outlast the retries of one commit.
    const settings = '-X request.timeout.ms=6000 -X retry.backoff.ms=500 -X retry.backoff.max.ms=500';
    cluster.onRequest('offsetCommit', { fail: 'COORDINATOR_LOAD_IN_PROGRESS', times: 17 });
    expect(await run(`consume seats -e -G mailer ${settings}`)).toMatchObject({
      code: 0,
      stdout: 'a\n',
      stderr: expect.stringContaining('cannot commit, retrying'),
    });
    expect(await ok('consume seats -e -G mailer')).toBe('');
  });

  it.each(['GROUP_ID_NOT_FOUND', 'STALE_MEMBER_EPOCH'] as const)('only warns if a commit gets %s', async (fail) => {
    const { cluster, ok, run } = await withBroker();
    await ok('produce seats', 'a\n');
    cluster.onRequest('offsetCommit', { fail });
    expect(await run('consume seats -e -G mailer')).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('may read the last records again'),
    });
  });

  it('formats keys, headers and tombstones like kcat and like Kafka', async () => {
    const { ok } = await withBroker();
    await ok('produce seats -K: -Z -H from=web -z lz4', 'a:x:y\nb:\n');
    expect(await ok(String.raw`-C -t seats -eZ -f %t[%p]@%o\t%k=%s,%S,%h\n`)).toBe(
      'seats[0]@0\ta=x:y,3,from=web\nseats[0]@1\tb=NULL,-1,from=web\n',
    );
    expect(await ok('consume seats -e --property print.key=true --formatter-property print.offset=true')).toBe(
      'Offset:0\ta\tx:y\nOffset:1\tb\tnull\n',
    );
    expect(JSON.parse(await ok('consume --include se.* -o -1 -e -J'))).toMatchObject({
      offset: 1,
      key: 'b',
      payload: null,
      headers: ['from', 'web'],
    });
  });

  it('preserves bytes that are not text', async () => {
    const { ok, run } = await withBroker();
    const line = Buffer.of(0xff, 0, 0x0a);
    await ok('produce seats', line);
    expect((await run('consume seats -e')).bytes).toEqual(line);
    expect(JSON.parse(await ok('consume seats -eJ'))).toMatchObject({ encoding: 'base64', payload: '/wA=' });
  });

  it.each([
    ['-o 2 -e', '2\n3\n'],
    ['-o -9 -c 1', '0\n'],
    ['-o end -e', ''],
    ['-o s@1001 -o e@1003', '1\n2\n'],
    ['--timeout-ms 1', ''],
  ])('reads the range %s', async (range, expected) => {
    const { cluster, ok } = await withBroker({ 'log.retention.ms': '-1' });
    await using client = createClient(cluster.clientOptions);
    const records = [0, 1, 2, 3].map((index) => ({ value: String(index), timestamp: 1000 + index }));
    await client.producer().sendAll('seats', records);
    expect(await ok(`consume seats ${range}`)).toBe(expected);
  });

  it('finds the end of a log with aborted and open transactions', async () => {
    const { cluster, ok } = await withBroker();
    await using client = createClient(cluster.clientOptions);
    const producer = client.producer({ transactionalId: 'seller' });
    await producer.transaction((transaction) => transaction.send({ topic: 'seats', value: 'committed' }));
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send({ topic: 'seats', value: 'aborted' });
      throw new Error('declined');
    });
    await expect(aborted).rejects.toThrow('declined');
    await producer.transaction(async (transaction) => {
      await transaction.send({ topic: 'seats', value: 'open' });
      expect(await ok('consume seats -e --isolation-level read_committed')).toBe('committed\n');
      expect(await ok('consume seats -e')).toBe('committed\naborted\nopen\n');
    });
  });

  it('prints the last records, although markers and aborted records take offsets', async () => {
    const { cluster, ok } = await withBroker();
    await using client = createClient(cluster.clientOptions);
    const producer = client.producer({ transactionalId: 'seller' });
    for (const value of ['a', 'b', 'c'])
      await producer.transaction((transaction) => transaction.send({ topic: 'seats', value }));
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send({ topic: 'seats', value: 'aborted' });
      throw new Error('declined');
    });
    await expect(aborted).rejects.toThrow('declined');
    expect(await ok('consume seats -o -1 -e')).toBe('aborted\n');
    expect(await ok('consume seats -o -2 -e --isolation-level read_committed')).toBe('b\nc\n');
    expect(await ok('consume seats -o -5 -e -G readers')).toBe('a\nb\nc\naborted\n');
  });

  it('starts a partition without an offset at its end, and continues there in the next run', {
    tags: 'long',
  }, async () => {
    const { cluster, ok, run } = await withBroker();
    await using client = createClient(cluster.clientOptions);
    await ok('topics create other');
    await ok('produce other', 'a\n');
    await ok('consume other -G g -e');
    await ok('produce seats', 'old\n');
    const offsets = async () => (await client.admin().fetchOffsets('g')).filter(({ topic }) => topic === 'seats');
    const stop = new AbortController();
    const first = run('consume seats -G g', { signal: stop.signal });
    await expect.poll(offsets).toMatchObject([{ offset: 1 }]);
    stop.abort();
    expect((await first).stdout).toBe('');

    await ok('produce seats', 'x\ny\nz\n');
    expect(await ok('consume seats -G g -c 2')).toBe('x\ny\n');
    expect(await ok('consume seats -G g -c 1')).toBe('z\n');
  });

  it('rejects unknown topics and partitions, and creates none', async () => {
    const { ok, run } = await withBroker();
    expect((await run('consume seets')).stderr).toContain('seatlog topics list');
    expect((await run('consume seats -p 1')).stderr).toContain('has no partition 1');
    expect(await ok('topics list seets')).toBe('');
  });
});
