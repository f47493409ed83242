/** The API and the workers of a sale in virtual time. The workers estimate their speed with the real code. */
import type { WorkerReport } from '@seatlog/booking';
import { WorkerSpeed } from '../pace/worker-speed.ts';

export const TICK_MS = 50;
/** The work of each request as a share of a purchase, in the order in which the API serves them. */
const WORK = { poll: 0.02, entry: 0.3, order: 0.45, basket: 0.2, turn: 0.05, place: 0.125 };
const MAX_BATCH_SEATS = 500;

export type Step = keyof typeof WORK;

interface Request {
  readonly since: number;
  work: number;
  readonly respond: (waitedMs: number) => void;
}

export class VirtualApi {
  readonly #lanes: Record<Step, Request[]> = { poll: [], entry: [], order: [], basket: [], turn: [], place: [] };

  send(step: Step, since: number, respond: Request['respond']): void {
    this.#lanes[step].push({ since, work: WORK[step], respond });
  }

  get newcomers(): number {
    return this.#lanes.place.length;
  }

  /** How long the oldest request of these steps has been waiting. */
  delayMs(now: number, ...steps: readonly Step[]): number {
    return now - Math.min(...steps.map((step) => this.#lanes[step][0]?.since ?? now));
  }

  tick(now: number, purchasesPerSecond: number): void {
    let budget = (purchasesPerSecond * TICK_MS) / 1000;
    for (const lane of Object.values(this.#lanes)) {
      const unfinished = lane.findIndex((request) => {
        const done = Math.min(budget, request.work);
        budget -= done;
        request.work -= done;
        return request.work > 0;
      });
      for (const { since, respond } of lane.splice(0, unfinished < 0 ? lane.length : unfinished)) respond(now - since);
    }
  }
}

interface Seat {
  readonly since: number;
  readonly store: () => void;
}

export class VirtualWorker {
  readonly unread: Seat[] = [];
  readonly #speed = new WorkerSpeed(MAX_BATCH_SEATS);
  #batch: { readonly seats: Seat[]; readonly ms: number; readonly endsAt: number } | null = null;

  get report(): WorkerReport | null {
    return this.#speed.report();
  }

  /** How long the oldest seat has been waiting. */
  delayMs(now: number): number {
    return now - ((this.#batch?.seats ?? this.unread)[0]?.since ?? now);
  }

  tick(now: number, fixedMs: number, seatMs: number): void {
    const done = this.#batch;
    if (done !== null && now < done.endsAt) return;
    if (done !== null) this.#speed.add({ seats: done.seats.length, ms: done.ms }, now);
    for (const { store } of done?.seats ?? []) store();
    const seats = this.unread.splice(0, Math.min(MAX_BATCH_SEATS, Math.ceil(1000 / seatMs)));
    const ms = fixedMs + seats.length * seatMs;
    this.#batch = seats.length === 0 ? null : { seats, ms, endsAt: Math.max(now - TICK_MS, done?.endsAt ?? now) + ms };
  }
}
