/**
 * Sells a hall in the installation of docs/scaling.md#several-machines, with all its processes on this machine: three
 * booking APIs and two seat projectors behind infra/nginx, two workers, Apache Kafka and a Redis Cluster.
 *
 * When half of the seats are sold, one API is killed, and stays down. The exit code is 1 unless the hall sells out, the
 * audit passes, no fan gives up, and the places that this API has given out stay the same. Needs Linux, nginx, a JDK and
 * Maven. Kafka does not sync its writes.
 */
import path from 'node:path';
import { createClient } from '@seatlog/kafka-client';
import { createVenue } from '@seatlog/load-tests';
import { freePort, localUrl, startApp, startRedisCluster, until } from '@seatlog/local-stack';
import { systemSleep } from '@seatlog/runtime';
import { BookingApi, type ListedRow } from '@seatlog/shop-client';
import { type Stack, startTicketing } from '@seatlog/ticketing-stack';
import { NODES, startKafka } from './kafka/clusters.ts';
import { newestJdk } from './kafka/jdk.ts';
import { startKafkaTools } from './kafka/kafka-tools.ts';
import { printReport, table } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { startNginx } from './sale/nginx.ts';
import { rehearse, WHOLE_SHOP } from './sale/rehearse.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const EVENT = 'arena';
const VICTIM = 'booking-api-2';
/** These visitors take a place just before the crash, and ask for it again afterwards. */
const WITNESSES = 20;
const POLL_MS = 1000;
const KAFKA_START_MS = 180_000;

const { fans, seats } = readArguments('scale-out');

await using resources = new AsyncDisposableStack();
const folder = resources.use(temporaryFolder('scale-out')).path;
const shopPort = await freePort();
const shopUrl = localUrl(shopPort);

async function startBrokers(): Promise<string> {
  const jdk = newestJdk();
  if (jdk === null) throw new Error('Apache Kafka needs a JDK of version 17 or later');
  using tools = startKafkaTools(jdk.java);
  const { bootstrap } = resources.use(await startKafka(path.join(folder, 'kafka'), tools));
  await using client = createClient({ brokers: bootstrap });
  const isComplete = async () => (await client.admin().describeCluster()).brokers.length === NODES;
  await until('all nodes of Kafka run', isComplete, { timeoutMs: KAFKA_START_MS });
  return bootstrap;
}

async function startShop(): Promise<Stack> {
  const external = { brokers: await startBrokers(), redisUrl: resources.use(await startRedisCluster()).url };
  const dataDirectory = path.join(folder, 'shop');
  const stack = resources.use(
    await startTicketing({
      ...WHOLE_SHOP,
      dataDirectory,
      external,
      apis: 3,
      workers: 2,
      events: [createVenue(EVENT, seats).event],
      browserUrls: { 'booking-api': shopUrl, 'seat-projector': shopUrl },
      appEnvironment: { ...WHOLE_SHOP.appEnvironment, CLIENT_ADDRESS_HEADER: 'x-forwarded-for' },
    }),
  );
  const { apps, brokers: BROKERS, databaseUrl: DATABASE_URL, redisUrl: REDIS_URL } = stack.endpoints;
  const environment = { BROKERS, DATABASE_URL, REDIS_URL, SHOP_URL: shopUrl, CONSUMER_GROUP: 'seat-map-2' };
  const map = resources.use(
    await startApp({ app: 'seat-projector', name: 'seat-projector-2', dataDirectory, environment }),
  );
  const urls = ['booking-api', VICTIM, 'booking-api-3', 'seat-projector'].map((name) => apps[name] ?? '');
  resources.use(await startNginx(folder, shopPort, [...urls, map.url]));
  return stack;
}

async function countSoldSeats(api: BookingApi): Promise<number> {
  const rows = ((await api.seats(EVENT)).body['rows'] ?? []) as readonly ListedRow[];
  return rows.reduce((sum, { states }) => sum + states.split('s').length - 1, 0);
}

/** Returns null if no queue is open. */
async function numberOf(api: BookingApi, session: string): Promise<unknown> {
  const place = await until('a place', async () => {
    const { status, body } = await api.place('PUT', session, EVENT);
    return status === 200 && body;
  });
  return place['number'];
}

/** Returns how many of the witnesses have kept their number. */
async function crashInTheMiddle({ endpoints, processes }: Stack, ended: AbortSignal): Promise<number> {
  const connect = (url = '') => resources.adopt(new BookingApi(url, WITNESSES), (api) => api.destroy());
  const shop = connect(shopUrl);
  const victim = connect(endpoints.apps[VICTIM]);
  const sessions = await Promise.all(
    Array.from({ length: WITNESSES }, async () => String((await victim.createSession()).body['session'])),
  );
  while ((await countSoldSeats(shop)) < seats / 2) await systemSleep(POLL_MS, ended);
  const before = await Promise.all(sessions.map((session) => numberOf(victim, session)));
  if (before.includes(null)) console.error('No queue is open. Send more fans.');
  processes.get(VICTIM)?.kill('SIGKILL');
  console.error(`Killed ${VICTIM}`);
  // In reverse order, so that new places would have other numbers.
  let kept = 0;
  for (const [index, session] of [...sessions.entries()].reverse()) {
    const number = await numberOf(shop, session);
    if (number !== null && number === before[index]) kept += 1;
    await shop.place('DELETE', session, EVENT);
  }
  return kept;
}

const stack = await startShop();
const ended = new AbortController();
const sale = rehearse(
  { ...stack.endpoints, bookingApiUrl: shopUrl },
  `--fans ${fans} --mix leaving=0 --event ${EVENT}`,
);
void sale.finally(() => ended.abort(new Error('The sale has ended before its middle'))).catch(() => undefined);
const [figures, keptPlaces] = await Promise.all([sale, crashInTheMiddle(stack, ended.signal)]);
const { soldOutMs, errorFans, failedBuyers } = figures;
printReport(
  table([
    ['sold out after', soldOutMs === undefined ? 'never' : `${(soldOutMs / 1000).toFixed(0)} s`],
    ['fans with a failed request', String(errorFans)],
    ['fans who gave up', String(failedBuyers)],
    ['places of the killed API that were kept', `${keptPlaces} of ${WITNESSES}`],
  ]),
  { benchmark: 'scale-out', fans, seats, keptPlaces, figures },
);
process.exitCode = soldOutMs !== undefined && failedBuyers === 0 && keptPlaces === WITNESSES ? 0 : 1;
