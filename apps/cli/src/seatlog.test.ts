// @module-tag long
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@seatlog/kafka-client';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { runSeatlog, withBroker } from './testing/run-seatlog.ts';

describe('creates, produces, consumes, shows the lag and resets offsets', () => {
  it.each([
    {
      style: "the flags of Kafka's tools",
      create: 'topics --bootstrap-server HOST --create --topic orders --partitions 6 --replication-factor 1',
      produce: 'produce --topic orders --request-required-acks 1 --property parse.key=true --property key.separator=:',
      consume: 'consume --topic orders --from-beginning --group mailer --max-messages 2',
      lag: 'groups --describe --group mailer',
      reset: 'groups --group mailer --reset-offsets --to-earliest --all-topics --execute',
    },
    {
      style: "kcat's flags and verbs",
      create: 'topic create orders -p 6',
      produce: '-b HOST -P -t orders -K: -X acks=1',
      consume: '-b HOST -G mailer -o beginning -c2 orders',
      lag: 'group lag mailer',
      reset: 'group reset mailer -t orders --to-earliest --execute',
    },
  ])('with $style', async ({ create, produce, consume, lag, reset }) => {
    const { cluster, ok } = await withBroker();
    const withHost = (command: string) => command.replace('HOST', cluster.bootstrapServers);
    const acks = new Set<number>();
    cluster.onRequest('produce', (request) => (acks.add(request.acks), 'pass'));

    expect(await ok(withHost(create))).toBe('Created topic orders.\n');
    await ok(withHost(produce), 'a:1\na:2\na:3\n');
    expect([...acks]).toEqual([1]);
    expect(await ok(withHost(consume))).toBe('1\n2\n');
    expect((await ok(lag)).split('\n')).toEqual([
      '',
      'GROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID',
      'mailer          orders          4          2               3               1               -               -               -',
      '',
    ]);
    await ok(reset);
    expect(await ok('consume orders -G mailer -e')).toBe('1\n2\n3\n');
  });
});

it('does not count records that retention has deleted as lag', async () => {
  const { cluster, ok } = await withBroker();
  await ok('topic create orders -p 1');
  await ok('produce orders', '1\n2\n3\n4\n');
  await ok('consume orders -G mailer -o beginning -c1');
  await using client = createClient(cluster.clientOptions);
  await client.admin().deleteRecords([{ topic: 'orders', partition: 0, offset: 3 }]);
  expect(await ok('group lag mailer')).toMatch(/orders +0 +1 +4 +1 /);
});

it.each([
  ['topix', 'Did you mean'],
  ['topics create', 'missing topic'],
  ['topics create a --partitions six', 'Expected an integer'],
  ['topics create a --partitions 1.000', 'is ambiguous'],
  ['configs alter -t a --add-config cleanup.policy=compact,delete', 'Put a list in brackets'],
  ['groups reset-offsets g -t a --to-datetime 2099-02-30T18:00:00', 'does not exist in the calendar'],
  ['produce a --property parse.key=tru', 'parse.key: "tru" is not a boolean'],
  ['topics list --delete', "unknown option '--delete'"],
  ['produce a -X ack=1', 'unknown client property ack'],
  ['produce a --acks 2', 'use 0, 1, all'],
  ['consume a -f %y', 'unknown token %y'],
  ['groups reset-offsets g -t a --to-earliest --to-latest', 'exactly one target'],
  ['groups reset-offsets g -t a --to-latest --dry-run --execute', 'cannot be used with'],
  ['acls remove --topic a', 'ACLs of all principals'],
  ['acls remove --topic a --operation Read --force', 'missing principal'],
  ['acls add --topic a --allow-principal User:a --deny-host 10.0.0.1', 'applies to no principal'],
  ['acls add --topic a --allow-principal User:a --consumer', '--group'],
  ['up --fresh --data folder', 'cannot be used with'],
])('rejects `%s` before it connects', async (command, message) => {
  const result = await runSeatlog(`${command} -b 127.0.0.1:1`);
  expect(result).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
  expect(result.stderr).toContain('hint: ');
});

it('prefers flags to -X, -X to a file, and a file to the environment', async () => {
  const { cluster, run } = await withBroker();
  const file = join(folderOfTest(), 'client.properties');
  writeFileSync(file, 'bootstrap.servers=127.0.0.1:1\nkey.serializer=x\n');
  const { code, stderr } = await run(`topics list -F ${file}`);
  expect(code).toBe(1);
  expect(stderr).toMatch(/ignoring key.serializer.*cannot connect to 127.0.0.1:1.*seatlog up/s);
  expect((await run(`topics list -F ${file} -X bootstrap.servers=${cluster.bootstrapServers}`)).code).toBe(0);
  expect((await run(`topics list -b ${cluster.bootstrapServers} -X bootstrap.servers=127.0.0.1:1`)).code).toBe(0);
});

it.each([
  ['ssl.keystore.key', '\n', '3 lines have no known name'],
  ['ssl.keystore.location', '\\n\\\n', 'ssl.keystore.location has the text of a file'],
])('prints no line of a key that is pasted as %s', async (name, lineEnd, expected) => {
  const { run } = await withBroker();
  const file = join(folderOfTest(), 'client.properties');
  const key = [
    '-----BEGIN PRIVATE KEY-----',
    'MIIEvwIBADANBgkqhkiG9w0B/secret+1',
    'secret==',
    '-----END PRIVATE KEY-----',
  ];
  writeFileSync(file, `security.protocol=SSL\n${name}=${key.join(lineEnd)}`);
  const { stderr } = await run(`topics list -F ${file}`);
  expect(stderr).toContain(expected);
  expect(stderr).not.toContain('secret');
});

it('prints JSON and YAML', async () => {
  const { ok } = await withBroker();
  expect(JSON.parse(await ok('topics list seats --format json'))).toEqual({
    _command: 'topics.list',
    _version: 1,
    topics: ['seats'],
  });
  expect(await ok('--format yaml topics list seats')).toContain('topics:\n  - seats\n');
});

it('completes the options of a command in bash', async () => {
  const { stdout } = await runSeatlog('completion bash');
  const input = `${stdout}COMP_WORDS=(seatlog -b host topics create --part); COMP_CWORD=5; _seatlog; echo "\${COMPREPLY[@]}"`;
  expect(execFileSync('bash', { input, encoding: 'utf8' })).toBe('--partitions\n');
});

it('doctor finds a cluster that is too small for consumer groups', async () => {
  const { run } = await withBroker({ 'offsets.topic.replication.factor': '3' });
  const { code, stdout } = await run('doctor');
  expect(stdout).toContain('✗ consumer groups need 3 brokers, but the cluster has 1');
  expect(code).toBe(1);
});

it.each(['', 'load ', 'lab run '])('`%s--help` fits a screen, and names only what --help-all has', async (command) => {
  const [short, all] = [await runSeatlog(`${command}--help`), await runSeatlog(`${command}--help-all`)];
  expect(short.stdout.trimEnd().split('\n').length).toBeLessThanOrEqual(command === '' ? 30 : 24);
  const terms = short.stdout.match(/^ {2}(?!seatlog)[\w-]+ /gm)!;
  expect(terms.filter((term) => !all.stdout.includes(`\n${term}`))).toEqual([]);
  expect([short.code, all.code, terms.length > 5]).toEqual([0, 0, true]);
});
