// @module-tag long
/** With a real database and broker. The tests play the services. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { fingerprintOf, reservationEvents } from '@seatlog/booking';
import { isMarkedPublic, openDatabase, setPublicMark } from '@seatlog/booking-database';
import { cancelled, created, databaseFixture, orderOf } from '@seatlog/booking-database/testing';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { query } from '@seatlog/local-stack';
import { createTicketingTopics } from '@seatlog/provisioning';
import { databaseConsumers } from '@seatlog/recovery';
import { describe, expect, it, onTestFinished } from 'vitest';
import { seatlog } from '../seatlog.ts';
import { runSeatlog } from '../testing/run-seatlog.ts';

const topic = reservationEvents.name;
const [ann, bob] = [orderOf('ann', 1, 1, 2), orderOf('bob', 1, 3)];

/** The seed decides the ids of the topics. */
async function startShop(seed = 1) {
  const resources = new AsyncDisposableStack();
  onTestFinished(() => resources.disposeAsync());
  const folder = fs.mkdtempSync(join(tmpdir(), 'seatlog-backup-'));
  resources.defer(() => fs.rmSync(folder, { recursive: true }));
  const { url, apply } = resources.use(await databaseFixture());
  const cluster = resources.use(await createTestCluster({ listen: true, seed }));
  const client = resources.use(createClient(cluster.clientOptions));
  const env = { DATABASE_URL: url, BROKERS: cluster.bootstrapServers };
  const sql = async (text: string, ...values: unknown[]) => (await query(url, text, values)).rows;
  await createTicketingTopics(env.BROKERS, 1, 1);
  for (const consumer of databaseConsumers) {
    const [described] = await client.admin().describeTopics([consumer.topic]);
    await sql('INSERT INTO log_positions VALUES ($1, 0, $2, 0)', consumer.name, described?.topicId);
  }
  const file = join(folder, 'shop.dump');
  let offset = 0;
  return {
    ...{ env, folder, file, sql, apply, client },
    async sell(order: typeof ann) {
      for (const value of created(order))
        await client.producer().send({ topic: reservationEvents, key: value.seatId, value });
      await apply(...created(order));
      offset += order.seats.length;
      await sql("UPDATE log_positions SET next_offset = $1 WHERE consumer = 'reservations'", offset);
      await client.admin().commitOffsets('db-writer', [{ topic, partition: 0, offset }]);
    },
    buyers: async () => (await sql('SELECT user_id FROM orders ORDER BY 1')).map((row) => row['user_id']),
    backup: (path = file) => runSeatlog(['backup', path], { env }),
    restore: (line: string, variables = {}, input: string | Buffer = '') =>
      runSeatlog(`restore --yes --save-to ${folder} ${line}`, { env: { ...env, ...variables }, input }),
  };
}

async function backedUpShop() {
  const shop = await startShop();
  await shop.sell(ann);
  expect(await shop.backup()).toMatchObject({ code: 0, stderr: expect.stringContaining('TOKEN_SECRET') });
  return shop;
}

const printing = (code: number, text: RegExp) => ({ code, stdout: expect.stringMatching(text) });

it('a daily backup deletes old ones only when it is complete', { tags: 'pg-dump' }, async () => {
  const { env, folder, sql, restore } = await startShop();
  const old = Array.from({ length: 15 }, (_, index) => `daily-2020-05-${index + 10}-031700.dump`);
  for (const name of old) fs.writeFileSync(join(folder, name), '');
  await sql("UPDATE schema_migrations SET applied_at = '2020-05-10T12:00Z'");
  const backUp = (variables = {}) => runSeatlog(['backup', '--daily', folder], { env: { ...env, ...variables } });
  expect(await backUp({ PATH: folder })).toMatchObject({ code: 2 });
  expect(fs.readdirSync(folder).sort()).toEqual(old);

  expect(await backUp()).toMatchObject({ code: 0 });
  const files = fs.readdirSync(folder).sort();
  // The first one is older than the database.
  expect(files.slice(0, -1)).toEqual(old.toSpliced(1, 1));
  const latest = join(folder, files.at(-1)!);
  expect(fs.statSync(latest).mode & 0o777).toBe(0o600);
  expect(await restore(`${latest} --check`)).toMatchObject({ code: 0 });
  expect(await runSeatlog(['backup', '--daily', latest], { env })).toMatchObject({ code: 2 });
});

describe('T22: seatlog restore', { tags: 'pg-dump' }, () => {
  it('leaves a public shop public, also with a backup from before its mark', async () => {
    const { env, restore, file } = await backedUpShop();
    await using database = openDatabase({ url: env.DATABASE_URL, applicationName: 'test' });
    expect(await restore(file)).toMatchObject({ code: 0 });
    expect(await isMarkedPublic(database)).toBe(false);
    await setPublicMark(database, true);
    expect(await restore(file)).toMatchObject({ code: 0 });
    expect(await isMarkedPublic(database)).toBe(true);
  });

  it('refuses a backup that the log does not reach, unless that is accepted, and can be undone', async () => {
    const { sell, restore, file, client, buyers } = await backedUpShop();
    await sell(bob);
    expect(await restore(`${file} --check`)).toMatchObject(printing(0, /of this shop.*brings back 1 order/s));
    expect(await restore(file, { BROKERS: '' })).toMatchObject(printing(2, /✗ lost-orders.*Set BROKERS/s));
    await client.admin().deleteRecords([{ topic, partition: 0, offset: 3 }]);
    const check = await restore(`${file} --check`);
    expect(check).toMatchObject(printing(2, new RegExp(`retention.*✗ lost-orders.*${bob.orderId}`, 's')));
    expect(await restore(`${file} --accept other-shop`)).toMatchObject({ code: 2, stdout: check.stdout });
    expect(await buyers()).toEqual(['ann', 'bob']);

    const { stdout } = await restore(`${file} --accept lost-orders`);
    expect(await buyers()).toEqual(['ann']);
    expect(await restore(/To undo this, restore (.*)/.exec(stdout)![1]!)).toMatchObject({ code: 0 });
    expect(await buyers()).toEqual(['ann', 'bob']);
  });

  it('names the order whose seat a new shop has sold, also while the command waited for its answer', async () => {
    const [{ file }, shop] = [await backedUpShop(), await startShop(2)];
    const [stdin, stdout] = [Object.assign(new PassThrough(), { isTTY: true }), new PassThrough()];
    let output = '';
    stdout.on('data', (chunk) => (output += chunk));
    const terminal = { stdin, stdout, stderr: stdout, env: shop.env, signal: new AbortController().signal };
    const restoring = seatlog(['restore', file, '--save-to', shop.folder], terminal);
    await expect.poll(() => output, { timeout: 60_000 }).toContain('Restore it?');
    await shop.sell(orderOf('cy', 2, 2));
    stdin.write('yes\n');
    expect([await restoring, await shop.buyers()]).toEqual([2, ['cy']]);
    expect(output).toMatch(new RegExp(`✗ other-shop.*✗ cancelled-orders.*${ann.orderId}`, 's'));
  });

  it('takes a backup that is newer than the log', { tags: 'long' }, async () => {
    const { apply, sql, backup, restore, file } = await backedUpShop();
    await apply(...created(bob));
    await sql("UPDATE log_positions SET next_offset = 3 WHERE consumer = 'reservations'");
    await backup();
    expect(await restore(file)).toMatchObject(printing(0, /has lost records that the backup has.*Restored 2 orders/s));
  });

  it('refuses to revive tickets whose use or cancellation the log has lost', async () => {
    const { sell, backup, apply, sql, client, restore, file } = await backedUpShop();
    await sell(bob);
    await backup();
    await apply(...cancelled(ann));
    await sql("INSERT INTO admissions SELECT id, 'scan', 'gate' FROM reservations WHERE user_id = 'bob'");
    await client.admin().deleteTopics(['refund-events', 'shop-changes']);
    expect(await restore(file)).toMatchObject(printing(2, /✗ revived-tickets.*\n +order .*\n +order /));
  });

  it('compares the secrets with those of a running API, and otherwise with the variables', async () => {
    const { sql, backup, restore, file } = await backedUpShop();
    const [first, second] = ['a'.repeat(32), 'b'.repeat(32)];
    const announce = (secret: string, until: string) =>
      sql("INSERT INTO token_secrets VALUES ('booking-api', $1, ARRAY[$1], $2)", fingerprintOf(secret), until);
    await announce(first, '2000-01-01');
    await backup();
    const [check, refused] = [`${file} --check`, printing(2, /✗ invalid-tickets/)];
    expect(await restore(check, { TOKEN_SECRET: second })).toMatchObject(refused);
    expect(await restore(check, { TOKEN_SECRET_FILE: 'not generated yet' })).toMatchObject(refused);
    expect(await restore(check, { TOKEN_SECRET: second, FORMER_TOKEN_SECRETS: first })).toMatchObject({ code: 0 });
    await announce(second, '2999-01-01');
    expect(await restore(check, { TOKEN_SECRET: first })).toMatchObject(refused);
  });

  it('replaces damaged tables, but none that it cannot save', { tags: 'long' }, async () => {
    const { sql, backup, restore, file, buyers } = await backedUpShop();
    await sql('DROP TABLE contacts; TRUNCATE orders CASCADE');
    expect(await backup()).toMatchObject({ code: 2, stderr: expect.stringContaining('lacks tables') });
    expect(await restore(`${file} --save-to ${file}`)).toMatchObject(printing(2, /✗ no-undo.*exists already/));
    expect([(await restore(file)).code, await buyers()]).toEqual([0, ['ann']]);
  });

  it("restores an operator's trigger, or leaves it out if its function is missing", { tags: 'long' }, async () => {
    const { sql, backup, restore, file } = await backedUpShop();
    await sql(`CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
      CREATE TRIGGER note AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION note();
      COMMENT ON TRIGGER note ON orders IS 'For reports'`);
    expect(await restore(`${file} --check`)).toMatchObject(printing(0, /Loses +your trigger note on orders/));
    await backup();
    expect(await restore(file)).toMatchObject({ code: 0, stderr: expect.not.stringContaining('left out') });
    expect(await sql(`SELECT FROM pg_trigger WHERE tgname = 'note'`)).toHaveLength(1);
    await sql('DROP FUNCTION note CASCADE');
    expect(await restore(file)).toMatchObject({ code: 0, stderr: expect.stringMatching(/trigger .* is left out/) });
  });

  it('keeps the present owners, grants and publications, or names what it cannot keep', async () => {
    const { sql, restore, file, env } = await startShop();
    const [shop = '', reader] = ['shop', 'reader'].map((name) => `${name}_${randomUUID().slice(0, 8)}`);
    const ofShop = Object.assign(new URL(env.DATABASE_URL), { username: shop, password: shop });
    const tables = (await sql('SELECT relname FROM pg_stat_user_tables')).map((row) => String(row['relname']));
    const functions = await sql(`SELECT proname FROM pg_proc WHERE pronamespace = 'public'::regnamespace`);
    await sql(`CREATE ROLE ${shop} LOGIN PASSWORD '${shop}'; CREATE ROLE ${reader}; GRANT ALL ON SCHEMA public TO ${shop};
      ${tables.map((table) => `ALTER TABLE ${table} OWNER TO ${shop};`).join('')}
      ${functions.map(({ proname }) => `ALTER FUNCTION ${String(proname)} OWNER TO ${shop};`).join('')}
      GRANT SELECT ON contacts TO ${reader}; CREATE PUBLICATION sales FOR TABLE contacts, seats`);
    execFileSync('pg_dump', ['-Fc', `--file=${file}`, env.DATABASE_URL]);
    await sql(`REVOKE ALL ON contacts FROM ${reader}; GRANT SELECT (id) ON orders TO ${reader} WITH GRANT OPTION;
      GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO ${reader};
      ALTER TABLE orders ENABLE ROW LEVEL SECURITY; CREATE POLICY sold ON orders USING (status = 'CONFIRMED');
      ALTER TABLE seats REPLICA IDENTITY FULL; CREATE UNIQUE INDEX by_status ON orders (id, status);
      ALTER TABLE orders REPLICA IDENTITY USING INDEX by_status;
      ALTER PUBLICATION sales SET TABLE seats, orders (id, status) WHERE (status <> 'PENDING')`);
    const definitions = () =>
      String(execFileSync('pg_dump', ['--schema-only', env.DATABASE_URL])).replace(
        /^(\\(un)?restrict |ALTER .*\(pg_attver=).*/gm,
        '',
      );
    const before = definitions();
    expect(await restore(file)).toMatchObject(printing(0, /keep their present owners.*Subscribers of sales/s));
    expect(definitions()).toBe(before);
    expect(await restore(file, { DATABASE_URL: ofShop.href })).toMatchObject(
      printing(2, /✗ changed-access.*\n +orders in the publication sales \(must be owner/),
    );

    // The administrator of a managed server is no superuser.
    const ofAdmin = Object.assign(new URL(ofShop), { username: `admin_${shop}` });
    await sql(`CREATE ROLE admin_${shop} LOGIN PASSWORD '${shop}' IN ROLE ${shop};
      GRANT CREATE ON DATABASE ${ofAdmin.pathname.slice(1)} TO admin_${shop}; ALTER PUBLICATION sales OWNER TO admin_${shop}`);
    const managed = definitions();
    expect(await restore(file, { DATABASE_URL: ofAdmin.href })).toMatchObject(printing(0, /Restored/));
    expect(definitions()).toBe(managed);

    await sql(`DROP TABLE ${tables.join()}`);
    expect(await restore(file)).toMatchObject(printing(0, new RegExp(`get the owner ${shop}`)));
    expect(await sql("SELECT DISTINCT tableowner FROM pg_tables WHERE schemaname = 'public'")).toEqual([
      { tableowner: shop },
    ]);
  });

  it('reads compressed dumps and those of pg_dump, and says what is wrong with others', { tags: 'long' }, async () => {
    const { restore, file, env } = await backedUpShop();
    const dump = fs.readFileSync(file);
    const pgDump = (...flags: string[]) => execFileSync('pg_dump', [...flags, env.DATABASE_URL]);
    for (const [input, code, text] of [
      [gzipSync(dump), 0, 'can be restored'],
      [zstdCompressSync(pgDump('-Ft')), 0, 'can be restored'],
      ['', 2, 'is empty'],
      [dump.subarray(0, -100), 2, 'cut off'],
      [gzipSync(dump).subarray(0, -100), 2, 'unexpected end'],
      [gzipSync(pgDump()), 2, 'is an SQL script'],
      [pgDump('-Fc', '--exclude-table=payments'), 2, 'lacks tables of the shop: payments'],
      [pgDump('-Fc', '--exclude-table-data=payments'), 2, '✗ missing-rows'],
    ] as const) {
      const result = await restore('- --check', {}, input);
      expect([result.code, result.stdout + result.stderr]).toEqual([code, expect.stringContaining(text)]);
    }
  });
});

it('T23: a backup arrives whole through a pipe or a link, or the command fails', { tags: 'pg-dump' }, async () => {
  const { backup, folder, file } = await backedUpShop();
  const [pipe, link] = [join(folder, 'pipe'), join(folder, 'link')];
  const expectWhole = (input: Buffer) =>
    expect(execFileSync('pg_restore', ['--file=-'], { input, encoding: 'utf8' })).toContain(ann.orderId);
  expectWhole((await backup('-')).bytes);
  execFileSync('mkfifo', [pipe]);
  const [received, sent] = await Promise.all([fs.promises.readFile(pipe), backup(pipe)]);
  expectWhole(received);
  fs.rmSync(file);
  fs.symlinkSync('shop.dump', link);
  expect([sent.code, (await backup(link)).code, (await backup(`${folder}/missing/`)).code]).toEqual([0, 0, 2]);
  expectWhole(fs.readFileSync(file));
  expect([fs.lstatSync(pipe).isFIFO(), fs.lstatSync(link).isSymbolicLink()]).toEqual([true, true]);
  expect(fs.readdirSync(folder)).toEqual(['link', 'pipe', 'shop.dump']);
});
