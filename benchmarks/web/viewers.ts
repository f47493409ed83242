import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { timed } from '../runner/process-cpu.ts';
import { type Sale, startSale } from '../sale/sale.ts';

const VIEWERS = 1000;
/** Each order changes its seat twice: to held, and to sold. */
const ORDERS_PER_SECOND = 100;

/** Shares of one core that the seat projector uses during a sale. */
export interface ProjectorLoad {
  readonly withoutViewers: number;
  readonly withViewers: number;
}

export async function measureViewers(seconds: number): Promise<ProjectorLoad> {
  await using resources = new AsyncDisposableStack();
  const sale = resources.use(await startSale({ seats: 4 * seconds * ORDERS_PER_SECOND, seatMap: true }));
  const projector = sale.pids.get('seat-projector') ?? -1;
  const withoutViewers = await measureLoad(projector, sale, seconds);
  for (let viewer = 0; viewer < VIEWERS; viewer += 1) {
    const request = get(`${sale.endpoints.apps['seat-projector']}/halls/${sale.eventId}/stream`);
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    resources.defer(() => void response.destroy());
    if (response.resume().statusCode !== 200) throw new Error(`A viewer got status ${response.statusCode}`);
  }
  return { withoutViewers, withViewers: await measureLoad(projector, sale, seconds) };
}

/** Warms up for `seconds`, then measures for as long. */
async function measureLoad(processId: number, sale: Sale, seconds: number): Promise<number> {
  await sale.offer(ORDERS_PER_SECOND, seconds);
  const measured = await timed([processId], () => sale.offer(ORDERS_PER_SECOND, seconds));
  return measured.cpuMicros / 1e6 / measured.seconds;
}
