/** A shop in Compose with default settings. It is a project of its own, so it leaves the user's volumes alone. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { execute } from './commands.ts';

const COMPOSE = 'docker compose --project-name seatlog-figures --file docker-compose.yml --env-file /dev/null';
/** Relative to the checkout, which is all that the container of the command line can see. */
const EVENT_FILE = '.data/figures-event.yaml';
const SEATS_PER_ROW = 50;

export const SEATLOG_IN_COMPOSE = `${COMPOSE} run --rm -T seatlog`;

export function startComposeShop(): Disposable {
  using resources = new DisposableStack();
  const remove = (): void => void execute(`${COMPOSE} down --volumes --timeout 0`);
  // An interrupted measurement leaves its shop behind.
  remove();
  resources.defer(remove);
  execute(`${COMPOSE} up --build --wait`);
  return resources.move();
}

/** Puts a test event on sale. `seats` must fill whole rows. */
export function applyEvent(id: string, seats: number): void {
  const sections = [{ id: 'A', name: 'Stalls', rows: seats / SEATS_PER_ROW, seats: SEATS_PER_ROW, price: 45 }];
  const startsAt = `${new Date().getFullYear() + 1}-05-18 19:30`;
  const event = { version: 1, id, name: id, timeZone: 'UTC', startsAt, currency: 'EUR', test: true, sections };
  const file = path.join(repositoryRoot, EVENT_FILE);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(event));
  execute(`${SEATLOG_IN_COMPOSE} events apply ${EVENT_FILE}`);
}
