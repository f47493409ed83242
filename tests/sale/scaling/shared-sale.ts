/** A sale that several instances of each service share. */
import { until } from '@seatlog/local-stack';
import { hallSnapshotSchema, seatIdsOf, seatingPlanSchema } from '@seatlog/contracts';
import { expect } from 'vitest';
import { RunningSale } from '../faults/running-sale.ts';
import type { SaleStack } from '../faults/sale-stack.ts';

export const TOKEN_SECRET = 'a secret that all instances of the API share';

export interface Instances {
  /** The load balancer. */
  readonly url: string;
  readonly apiUrls: readonly string[];
  readonly mapUrls: readonly string[];
}

/** Buyers choose random seats, so most of their orders span several sections and nodes of Redis. */
export async function startSharedSale(stack: SaleStack, { url, apiUrls }: Instances): Promise<RunningSale> {
  const sections = ['A', 'B', 'C', 'D', 'E'].map((name) => ({ name, rows: 4, seatsPerRow: 20, price: 4500 }));
  const eventId = await stack.putOnSale(sections);
  for (const apiUrl of apiUrls) await until(`${eventId} on sale at ${apiUrl}`, () => stack.isOnSale(eventId, apiUrl));
  return RunningSale.start(stack, 1, { eventId, url });
}

/** Waits for the end of the sale. Its audit must be clean, and every seat map must agree with the database. */
export async function expectCleanSale(stack: SaleStack, sale: RunningSale, instances: Instances): Promise<void> {
  await sale.finished;
  for (const apiUrl of instances.apiUrls) {
    const metrics = async () => (await fetch(`${apiUrl}/metrics?scope=process`)).text();
    await expect.poll(metrics).toMatch(/^booking_reservations_in_flight\S* 0$/m);
    expect(await metrics()).toMatch(/outcome="accepted"\S* [1-9]/);
  }
  expect((await stack.auditWhenIdle(sale.journal)).violations).toEqual([]);
  const query = `SELECT seat_id FROM reservations WHERE event_id = $1 AND status = 'CONFIRMED'`;
  const readSold = async () => new Set((await stack.rows(query, [sale.eventId])).map((row) => row['seat_id']));
  expect((await readSold()).size).toBeGreaterThan(100);
  for (const mapUrl of instances.mapUrls) {
    // An order that a disconnected machine has sent can still arrive, so the database is read again too.
    const differences = async () =>
      (await readSold()).symmetricDifference(await readSoldSeats(`${mapUrl}/halls/${sale.eventId}`));
    await expect.poll(differences).toEqual(new Set());
  }
}

async function readSoldSeats(hallUrl: string): Promise<ReadonlySet<string>> {
  const plan = seatingPlanSchema.parse(await (await fetch(hallUrl)).json());
  const { states, holds } = hallSnapshotSchema.parse(await (await fetch(`${hallUrl}/snapshot`)).json());
  expect(holds).toBe(true);
  return new Set(seatIdsOf(plan).filter((_, seat) => states[seat] === 's'));
}
