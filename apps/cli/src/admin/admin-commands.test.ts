// @module-tag long
// The expected text is that of the tools of Apache Kafka 4.4.0.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { withBroker } from '../testing/run-seatlog.ts';

describe('topics', () => {
  it('describes, filters and adds partitions', async () => {
    const { ok } = await withBroker();
    await ok('topics create strict -c min.insync.replicas=2');
    const partition = '\tTopic: strict\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: \n';
    expect(await ok('topics describe --under-min-isr-partitions')).toBe(partition);
    expect(await ok('topics describe --under-replicated-partitions')).toBe('');
    await ok('topics alter strict --partitions 2');
    expect(await ok('-L -t strict')).toMatch(
      /^Topic: strict\tTopicId: \S{22}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: .*min.insync.replicas=2/,
    );
  });

  it('deletes only what is named or confirmed', async () => {
    const { ok, run } = await withBroker();
    await ok('topics create a.b a-b');
    await ok('topics create absent --dry-run');
    expect(await ok('topics delete a.b')).toBe('Deleted topic a.b.\n');
    expect(await ok('topics delete a.* --dry-run')).toBe('Would delete topic a-b.\n');
    expect((await run('topics delete a.*')).code).toBe(2);
    expect((await run('topics delete a-b missing')).code).toBe(1);
    expect(await ok('topics delete a.* --yes')).toBe('Deleted topic a-b.\n');
    expect(await ok('topics list --exclude-internal')).toBe('seats\n');
  });

  it('fails for an existing topic unless that is allowed', async () => {
    const { ok, run } = await withBroker();
    expect(await run('topics create seats')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('--if-not-exists'),
    });
    expect(await ok('topics create seats --if-not-exists')).toBe('');
  });
});

describe('groups', () => {
  async function withGroup() {
    const broker = await withBroker();
    await broker.ok('produce seats', '0\n1\n2\n3\n4\n');
    await broker.ok('consume seats -G g -e -c 3');
    const lag = async (): Promise<number> =>
      JSON.parse(await broker.ok('groups lag g --format json')).groups[0].totalLag;
    return { ...broker, lag };
  }

  it.each([
    ['--to-latest', 5],
    ['--to-current', 3],
    ['--to-offset 99', 5],
    ['--shift-by -2', 1],
    ['--shift-by -9', 0],
    ['--by-duration PT1H', 0],
    ['--to-datetime 2999-01-01T00:00:00.000', 5],
  ])('plans %s without a change, and executes the exported plan', async (target, offset) => {
    const { ok, lag } = await withGroup();
    const plan = await ok(`groups reset-offsets g -t seats:0 ${target} --export`);
    expect(plan).toBe(`seats,0,${offset}\n`);
    expect(await lag()).toBe(2);
    const file = join(folderOfTest(), 'plan.csv');
    writeFileSync(file, plan);
    await ok(`groups reset-offsets g --from-file ${file} --execute`);
    expect(await lag()).toBe(5 - offset);
  });

  it.each(['classic', 'consumer'])('shows the members of an active %s group, and does not change it', async (type) => {
    const { ok, run } = await withGroup();
    const stop = new AbortController();
    const member = run(`consume seats -G g -X group.protocol=${type}`, { signal: stop.signal });
    await expect.poll(() => ok('groups describe g --members --verbose')).toMatch(/seatlog-cli +1 +seats-0/);
    expect(await ok('groups list --state stable')).toMatch(/^g +Stable$/m);
    expect(await ok(`groups list --type ${type}`)).toMatch(new RegExp(`^g +${type}$`, 'm'));
    expect((await run('groups reset g --all-topics --to-earliest --execute')).stderr).toContain('group g is active');
    expect((await run('groups delete-offsets g -t seats')).stderr).toContain('GROUP_SUBSCRIBED_TO_TOPIC');
    stop.abort();
    expect((await member).code).toBe(0);
  });

  it('prints a group id as one line of text, and names the limit of its length', async () => {
    const { ok, run } = await withGroup();
    await ok('groups reset-offsets a\x1b[31m\nb -t seats --to-earliest --execute');
    expect(await ok('groups list')).toBe('a\\x1b[31m\\nb\ng\n');
    expect((await run(`groups describe ${'g'.repeat(40_000)}`)).stderr).toContain('at most 32767 bytes');
  });

  it('deletes offsets and groups, except in a dry run', async () => {
    const { ok, run, lag } = await withGroup();
    await ok('groups delete g --dry-run');
    await ok('groups delete-offsets g -t seats --dry-run');
    expect(await lag()).toBe(2);
    await ok('groups delete-offsets g -t seats');
    expect(await lag()).toBe(0);
    await ok('groups delete --all-groups');
    expect((await run('groups describe g')).stderr).toContain('does not exist');
  });
});

it('configs sets and deletes configs', async () => {
  const { ok } = await withBroker();
  expect(
    await ok(
      'configs --alter --entity-type topics --entity-name seats --add-config retention.ms=5000,cleanup.policy=[delete]',
    ),
  ).toBe('Completed updating config for topic seats.\n');
  await ok('configs alter -t seats --delete-config cleanup.policy');
  await ok('configs alter -t seats --delete-config retention.ms --dry-run');
  expect(await ok('configs describe -t seats')).toMatch(
    /^Dynamic configs for topic seats are:\n {2}retention.ms=5000 sensitive=false synonyms=\{DYNAMIC_TOPIC_CONFIG:retention.ms=5000.*\}\n$/,
  );
  expect(await ok('configs describe --broker 1 --all')).toContain('  node.id=1 ');
});

it('log-dirs shows the size of replicas', async () => {
  const { ok } = await withBroker();
  await ok('produce seats', 'one-0');
  expect(await ok('log-dirs -t seats')).toMatch(/^1 +seats +0 +73 /m);
  expect(await ok('log-dirs --describe')).toContain('{"partition":"seats-0","size":73,"offsetLag":0,"isFuture":false}');
});
