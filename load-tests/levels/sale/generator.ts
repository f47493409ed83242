/**
 * Generates the load: each buyer sends its request at its scheduled time, and the response is written to the journal.
 * The same settings and seed produce the same requests. Output and the audit run in another process.
 */
import type { Clock, Timers } from '@seatlog/runtime';
import type { JournalEntry } from '@seatlog/audit';
import { arrivalSchedule } from '../../engine/generator/arrival-schedule.ts';
import { OpenArrivals } from '../../engine/generator/open-arrivals.ts';
import type { Settings } from '../../engine/plan/settings.ts';
import { BookingApi } from '@seatlog/shop-client';
import { createSession, interpretResponse, outcomeOf, sessionIdOf } from './buyer.ts';
import { Crowd } from './crowd.ts';
import { FreeSeats } from './free-seats.ts';
import { parseMix } from './mix.ts';
import type { SampledOrder } from './order-sampler.ts';
import { profiles } from './profiles.ts';
import { type SeatRequest, SeatRequests } from './seat-requests.ts';
import { Tally, type TallyResult, type TallySecond } from './tally.ts';
import type { Venue } from './venue.ts';

/** Samples at most one order in this interval, so that polling does not add significant load. */
const SAMPLE_INTERVAL_MS = 200;

/** A queue lets few orders through, so the warm-up of a crowd orders without one for this share of its time. */
const ORDERING_SHARE = 0.7;

/** The warm-up sells the seats of another event, so that the measurement starts with an empty hall. */
export type Phase = 'warm-up' | 'measurement';

export interface GeneratorJob {
  readonly settings: Pick<Settings, 'profile' | 'mix' | 'connections' | 'keep-alive' | 'warm-up'>;
  readonly bookingApiUrl: string;
  readonly venues: Readonly<Record<Phase, Venue>>;
  /** Later buyers reuse the sessions in the same order. */
  readonly sessions: number;
  readonly seed: number;
}

/** Only emitted during the measurement. */
export type GeneratorEvent =
  | { readonly type: 'second'; readonly point: TallySecond }
  | { readonly type: 'sample'; readonly order: SampledOrder };

export interface GeneratorPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly emit: (event: GeneratorEvent) => void;
}

export interface LoadResult extends TallyResult {
  /** Milliseconds since the epoch. `endedAt` is the time of the last response. */
  readonly beganAt: number;
  readonly lastStartAt: number;
  readonly endedAt: number;
  /** Only if the buyers went through the waiting room. */
  readonly crowd: ReturnType<Crowd['figures']> | undefined;
}

export class Generator {
  readonly journal: JournalEntry[] = [];
  readonly #job: GeneratorJob;
  readonly #ports: GeneratorPorts;
  readonly #api: BookingApi;
  readonly #requests: Readonly<Record<Phase, SeatRequests>>;
  readonly #sessions: readonly string[];
  readonly #freeSeats: Partial<Record<Phase, FreeSeats>> = {};
  #earlierBuyers = 0;
  #earlierSeconds = 0;
  #sampledAt = -Infinity;

  /** Creates the sessions of the buyers in advance, like visitors who open the shop before the sale. */
  static async prepare(job: GeneratorJob, ports: GeneratorPorts): Promise<Generator> {
    const api = new BookingApi(job.bookingApiUrl, job.settings.connections);
    const sessions = await Promise.all(Array.from({ length: job.sessions }, () => createSession(api)));
    await api.close();
    return new Generator(job, ports, sessions);
  }

  private constructor(job: GeneratorJob, ports: GeneratorPorts, sessions: readonly string[]) {
    const { settings, venues, seed } = job;
    const behaviour = { ...parseMix(settings.mix), ...profiles[settings.profile] };
    this.#job = job;
    this.#ports = ports;
    this.#sessions = sessions;
    this.#api = new BookingApi(job.bookingApiUrl, settings.connections, settings['keep-alive'] === 'on');
    this.#requests = {
      'warm-up': new SeatRequests(venues['warm-up'].seatIds, behaviour, seed),
      measurement: new SeatRequests(venues.measurement.seatIds, behaviour, seed),
    };
  }

  /** Resolves when all requests have ended. */
  async offer(phase: Phase, rate: number, seconds: number): Promise<LoadResult> {
    const { clock, timers } = this.#ports;
    const { profile, connections } = this.#job.settings;
    const schedule = arrivalSchedule(phase === 'warm-up' ? 'constant' : profiles[profile].ramp, rate, seconds);
    // Generated in advance, so that they use no CPU time during the measurement.
    const requests = this.#requests[phase].take(schedule.count, rate);
    const tally = new Tally();
    const crowd = profiles[profile].queues && this.#createCrowd(phase, tally);
    let lastStartAt = clock.now();
    const arrivals = new OpenArrivals({
      clock,
      timers,
      schedule,
      // Buyers in a queue need no connection between their requests.
      maxInFlight: crowd ? schedule.count : connections,
      onDue: (_, delayMs) => tally.due(delayMs),
      onDropped: () => {
        tally.counts.dropped += 1;
      },
      start: async ({ index, scheduledAt }) => {
        tally.started(clock.monotonic() - scheduledAt);
        lastStartAt = clock.now();
        if (crowd) return crowd.visit(this.#earlierBuyers + index, scheduledAt, requests[index] as SeatRequest);
        const visit = this.#visit({ phase, index, scheduledAt }, requests[index] as SeatRequest, tally);
        await Promise.all([visit, ...Array.from({ length: profiles[profile].readers }, () => this.#readSeats(tally))]);
        for (let poll = 0; poll < profiles[profile].polls; poll += 1) await this.#pollQueue(tally);
      },
    });
    const beganAt = clock.now();
    await Promise.all([arrivals.run(), phase === 'measurement' && this.#reportSeconds(seconds, tally)]);
    this.#earlierBuyers += schedule.count;
    this.#earlierSeconds += seconds;
    return { beganAt, lastStartAt, endedAt: clock.now(), crowd: crowd?.figures(), ...tally.result() };
  }

  #createCrowd(phase: Phase, tally: Tally): Crowd | undefined {
    if (phase === 'warm-up' && this.#earlierSeconds < ORDERING_SHARE * this.#job.settings['warm-up']) return undefined;
    const [api, venue] = [this.#api, this.#job.venues[phase]];
    const seats = (this.#freeSeats[phase] ??= new FreeSeats(api, venue));
    const { eventId } = venue.event;
    const isPatient = phase === 'measurement';
    return new Crowd({ ...this.#ports, api, eventId, seats, journal: this.journal, tally, isPatient });
  }

  async #reportSeconds(seconds: number, tally: Tally): Promise<void> {
    const { clock, timers, emit } = this.#ports;
    const beganAt = clock.monotonic();
    for (let second = 1; second <= seconds; second += 1) {
      const remainingMs = beganAt + second * 1000 - clock.monotonic();
      if (remainingMs > 0) await new Promise<void>((resolve) => timers.schedule(remainingMs, resolve));
      emit({ type: 'second', point: tally.endSecond() });
    }
  }

  async #readSeats(tally: Tally): Promise<void> {
    tally.otherResponse('seatListReads', await this.#api.downloadSeats(this.#job.venues.measurement.event.eventId));
  }

  async #pollQueue(tally: Tally): Promise<void> {
    const { status } = await this.#api.queueStatus(this.#job.venues.measurement.event.eventId);
    tally.otherResponse('queuePolls', status === 200);
  }

  async #visit(
    { phase, index, scheduledAt }: Visitor,
    { type, seatIds, card }: SeatRequest,
    tally: Tally,
  ): Promise<void> {
    const { clock, emit } = this.#ports;
    const { eventId } = this.#job.venues[phase].event;
    const number = this.#earlierBuyers + index;
    const session = this.#sessions[number % this.#sessions.length] ?? '';
    if (type === 'abandon') {
      const { status } = await this.#api.putBasket(session, eventId, seatIds);
      return tally.otherResponse('abandonedHolds', status === 200);
    }
    const buyer = { userId: `${eventId}-${number}`, idempotencyKey: `${eventId}-${number}`, eventId };
    const request = { ...buyer, session, seatIds, card };
    const sentAt = clock.monotonic();
    const response = await this.#api.reserve(request);
    const respondedAt = clock.monotonic();
    const result = interpretResponse(request, response, respondedAt);
    const outcome = outcomeOf(result);
    tally.responded(outcome, respondedAt - scheduledAt, respondedAt - sentAt);
    this.journal.push({
      ...buyer,
      at: clock.now(),
      sessionId: sessionIdOf(session),
      request: 'reserve',
      seatIds,
      outcome,
    });
    if (result.type !== 'accepted') return;

    const { orderId, statusUrl, token } = result.order;
    if (type === 'cancel') {
      const accepted = (await this.#api.cancel(token)).status === 202;
      tally.otherResponse('cancellations', accepted);
      this.journal.push({ ...buyer, at: clock.now(), request: 'cancel', orderId, accepted });
    } else if (phase === 'measurement' && respondedAt - this.#sampledAt >= SAMPLE_INTERVAL_MS) {
      this.#sampledAt = respondedAt;
      emit({ type: 'sample', order: { ...buyer, orderId, statusUrl, acceptedAt: clock.now() } });
    }
  }
}

interface Visitor {
  readonly phase: Phase;
  readonly index: number;
  readonly scheduledAt: number;
}
