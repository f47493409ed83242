import assert from 'node:assert/strict';
import type { QueueRecord, SaleTimes } from '@seatlog/booking';
import { SeededRandom } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { nextRound } from './admission.ts';
import { nextTransition } from './calendar.ts';
import { draw } from './draw.ts';
import type { Place, Queue } from './queue.ts';
import { Rooms } from './rooms.ts';

const TICK = 5000;
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const CROWD = 8;
const eventId = 'gala';
const isWaiting = (place?: Place) => ['in-draw', 'waiting'].includes(place?.state ?? '');

/**
 * Weeks in the life of one event. Two APIs read its changes at different times, and propose their records at the same
 * moment. Each fan buys one seat. The checks use `assert`, because they run millions of times.
 */
class Season {
  readonly seen = new Set<string>();
  readonly random: SeededRandom;
  now = 100 * DAY;
  sale: SaleTimes = { revision: 1, startsAt: this.now + 7 * DAY, endsAt: 1000 * DAY };
  control = { isPaused: false, maxPace: null, pace: null };
  unsold = 10;
  /** Since the last change of the event or its seats. */
  calmTicks = 0;
  log: QueueRecord[] = [];
  /** Has applied every record, including the deleted ones. */
  readonly whole = new Rooms();
  readonly apis = [0, 1].map(() => ({ rooms: new Rooms(), sale: this.sale, readAt: this.now }));
  fans: { sessionId: string; leavesAt: number }[] = [];
  /** When each fan last asked for a numbered place. */
  readonly heardAt = new Map<string, number>();

  constructor(seed: number) {
    this.random = new SeededRandom(seed);
  }

  get queue(): Queue | undefined {
    return this.whole.queues.get(eventId);
  }

  pick<T>(...choices: T[]): T {
    return choices[this.random.uint32() % choices.length]!;
  }

  run(weeks: number): void {
    for (const end = this.now + weeks * 7 * DAY; this.now < end; ) {
      for (let action = 0; action < 8; action += 1) {
        this.pick(this.visit, this.visit, this.moveStart, this.set, this.addSeats, this.endOrReopen).call(this);
        this.pass(this.pick(TICK, 2 * TICK, MINUTE, 5 * MINUTE, 20 * MINUTE));
        this.deleteAndRestart();
      }
      const untilStart = this.sale.startsAt! - this.now - this.pick(MINUTE, 25 * MINUTE, 40 * MINUTE);
      this.pass(this.pick(13 * HOUR, 2 * DAY, untilStart, untilStart));
    }
    this.pass(3 * DAY);
    this.deleteAndRestart();
    assert(
      this.log.every(({ at }) => this.now - at < 2 * DAY),
      'old records stay',
    );
  }

  visit(): void {
    for (let fan = this.pick(1, 3, 30); fan > 0; fan -= 1)
      this.fans.push({ sessionId: `${this.now} ${fan}`, leavesAt: this.now + this.pick(4 * TICK, 4 * TICK, HOUR) });
  }

  change(times: Partial<SaleTimes>): void {
    this.sale = { ...this.sale, ...times, revision: this.sale.revision + 1 };
    this.calmTicks = 0;
  }

  moveStart(): void {
    this.change({
      startsAt: this.now + this.pick(-MINUTE, TICK, 4 * TICK, 4 * MINUTE, 50 * MINUTE, 3 * HOUR, 5 * DAY),
    });
  }

  endOrReopen(): void {
    this.change({ endsAt: this.pick(0, this.now + MINUTE, ...Array(8).fill(1000 * DAY)) });
  }

  addSeats(): void {
    this.unsold += this.pick(1, 10);
    this.calmTicks = 0;
  }

  set(): void {
    const undone = { isPaused: false, maxPace: null, pace: null };
    const control = this.pick<object>({ pace: 2 }, { maxPace: 1 }, { isPaused: true }, { isPaused: false }, undone);
    // An API that is about to delete records has not seen this change.
    const { repeated } = this.apis[0]!.rooms.planRetention(this.now);
    Object.assign(this.control, control);
    this.append({ type: 'Controlled', eventId, queueId: this.queue?.id ?? 0, at: this.now, control }, ...repeated);
  }

  deleteAndRestart(): void {
    const { deleteBefore, repeated } = this.pick(...this.apis).rooms.planRetention(this.now);
    this.append(...repeated);
    this.log = this.log.filter(({ at }) => at >= deleteBefore);
    const { rooms } = Object.assign(this.pick(...this.apis), { rooms: new Rooms(), sale: this.sale, readAt: this.now });
    for (const record of this.log) rooms.apply(record);
    assert.deepEqual(rooms.of(eventId).setting.control, this.control);
    const placesIn = (each: Rooms) =>
      this.fans.map(({ sessionId }) => [
        each.queues.get(eventId)?.placeOf(sessionId, this.now),
        each.of(eventId).keepsTurn(sessionId, this.now),
      ]);
    assert.deepEqual(placesIn(rooms), placesIn(this.whole));
  }

  pass(ms: number): void {
    for (const end = this.now + ms; this.now < end; ) {
      const isBusy = this.fans.length > 0 || this.calmTicks < 10 || (this.queue?.waiting ?? 0) > 0;
      this.now = Math.min(end, this.now + (isBusy ? TICK : HOUR));
      this.calmTicks += 1;
      this.fans = this.fans.filter(({ leavesAt }) => leavesAt > this.now);
      for (const api of this.apis)
        if (this.calmTicks > 3 || this.pick(true, false, false))
          Object.assign(api, { sale: this.sale, readAt: this.now });
      this.append(...this.pick(this.apis, this.apis.toReversed()).flatMap((api) => this.propose(api) ?? []));
      if (this.queue === undefined) continue;
      if (this.calmTicks > 5) this.checkPage(this.queue);
      this.serveFans(this.queue);
    }
  }

  propose(api: Season['apis'][number]): QueueRecord | null {
    const room = api.rooms.of(eventId);
    const { queue } = room;
    // The clocks differ a little.
    const now = this.now + this.apis.indexOf(api);
    const isQueueWanted = this.fans.length >= (room.setting.isSet ? 1 : CROWD);
    const sale = room.saleTimes(api.sale, api.readAt);
    const transition = nextTransition(room, { now, sale, isQueueWanted, maxPerAddress: 0, newSeed: () => `${now}` });
    if (transition !== null || queue === undefined || queue.state === 'lobby') return transition;
    const seats = { free: this.unsold, unsold: this.unsold, perBuyer: 1, at: now };
    const limits = { paymentsPerSecond: Infinity, paymentDelayMs: 0, maxShoppers: 4, threshold: CROWD, pace: null };
    const round = nextRound(queue, { now, seats, areOrdersFailing: false, ...limits });
    return round && { ...round, eventId, queueId: queue.id, at: now };
  }

  serveFans(queue: Queue): void {
    const fields = { eventId, queueId: queue.id, at: this.now };
    const numbers = [];
    for (const fan of this.fans) {
      const { sessionId } = fan;
      const place = queue.placeOf(sessionId, this.now);
      if (queue.state !== 'lobby') this.heardAt.set(sessionId, this.now);
      if (place === undefined) this.append({ type: 'Joined', ...fields, sessionId, earlyFrom: 'home' });
      else if (place.state === 'waiting') numbers.push(place.number!);
      else if (place.state !== 'admitted') continue;
      else if (!place.hasEntered) this.append({ type: 'Entered', ...fields, sessionId });
      else if (this.unsold > 0 && this.random.uint32() % 20 === 0) {
        this.append({ type: 'Ordered', ...fields, sessionId, orderId: sessionId });
        this.unsold -= 1;
        fan.leavesAt = 0;
      }
    }
    if (numbers.length > 0 || queue.needsPresenceRecord(this.now)) this.append({ type: 'Present', ...fields, numbers });
  }

  append(...records: QueueRecord[]): void {
    for (const record of records) {
      const before = this.queue;
      const state = before?.state ?? 'none';
      const isTransition = ['Opened', 'Drawn', 'Closed'].includes(record.type);
      const entrants = isTransition ? before?.presentSince(0, this.now) : undefined;
      this.log.push(record);
      for (const { rooms } of [...this.apis, { rooms: this.whole }]) rooms.apply(record);
      if (this.queue === before && state === (before?.state ?? 'none')) continue;
      this.seen.add(`${state} to ${this.queue?.state ?? 'none'}`);
      if ('sale' in record) this.checkTransition(record, entrants?.map(({ sessionId }) => sessionId) ?? []);
      if (before !== undefined && before !== this.queue) this.checkPlaces(before, record);
    }
  }

  #revision = 0;

  checkTransition(record: QueueRecord & { sale?: SaleTimes | undefined }, entrants: string[]): void {
    const { startsAt, revision } = record.sale!;
    assert(revision >= this.#revision, 'an API that is behind undoes a transition');
    this.#revision = revision;
    if (record.type === 'Opened' && record.replaces === undefined)
      assert(startsAt! - record.at <= 30 * MINUTE, 'a lobby opens too early');
    if (record.type !== 'Drawn') return;
    assert(record.at >= startsAt!, 'the draw is too early');
    const numbers = draw(entrants, record.seed).map((sessionId) => this.queue!.placeOf(sessionId, 0)?.number);
    assert.deepEqual(
      numbers,
      entrants.map((_, index) => index + 1),
    );
  }

  /** A queue has ended. Its fans are in the next draw, may shop, or have nothing to wait for. */
  checkPlaces(before: Queue, record: QueueRecord): void {
    const sale = 'sale' in record ? record.sale : undefined;
    if (sale !== undefined && (sale.endsAt <= record.at || sale.startsAt! - record.at > 2 * HOUR)) return;
    const room = this.whole.of(eventId);
    for (const { sessionId } of this.fans) {
      const place = before.placeOf(sessionId, record.at);
      if (!isWaiting(place) && place?.state !== 'admitted') continue;
      if (sale !== undefined) assert.equal(this.queue?.placeOf(sessionId, this.now)?.state, 'in-draw');
      else if (isWaiting(place)) assert(!room.setting.isSet, 'a waiting fan loses a place');
      else assert(room.keepsTurn(sessionId, this.now), 'an admitted fan loses a turn');
    }
  }

  /** The page shows the phase and the outlook. */
  checkPage(queue: Queue): void {
    const untilStart = this.sale.startsAt! - this.now;
    assert(this.now < this.sale.endsAt && untilStart <= 2 * HOUR, 'the page shows a queue without a sale');
    assert.equal(queue.phase === 'before-draw', untilStart > 0);
    if (queue.lastRound === undefined) return;
    assert.equal(queue.phase === 'sold-out', this.unsold === 0);
    if (this.unsold === 0) return;
    assert.equal(queue.phase === 'paused', this.control.isPaused);
    const possibleTurns = queue.lastRound.outlook?.possibleTurns ?? Infinity;
    const first = this.fans
      .map(({ sessionId }) => queue.placeOf(sessionId, this.now))
      .filter((place) => isWaiting(place) && queue.ahead(place!.number!) >= possibleTurns)
      .reduce((min, place) => Math.min(min, place!.number!), Infinity);
    if (first === Infinity) return;
    this.seen.add('a ticket is unlikely');
    // A buyer who has closed the page is noticed within three minutes.
    for (const [sessionId, at] of this.heardAt) if (this.now - at > 3 * MINUTE) this.heardAt.delete(sessionId);
    const rivals = [...this.heardAt.keys()].filter((id) => (queue.placeOf(id, 0)?.number ?? Infinity) < first);
    assert(
      rivals.length >= this.unsold,
      `"A ticket is unlikely" behind ${rivals.length} fans, with ${this.unsold} seats`,
    );
  }
}

function runSeasons(firstSeed: number, count: number): void {
  const seen = new Set<string>();
  for (let seed = firstSeed; seed < firstSeed + count; seed += 1) {
    const season = new Season(seed);
    try {
      season.run(6);
    } catch (cause) {
      throw new Error(`Seed ${seed} fails at ${season.now}`, { cause });
    }
    for (const each of season.seen) seen.add(each);
  }
  expect([...seen].sort()).toEqual([
    'a ticket is unlikely',
    ...['lobby to none', 'lobby to selling', 'none to lobby', 'none to selling'],
    ...['selling to lobby', 'selling to none', 'selling to sold-out'],
    ...['sold-out to lobby', 'sold-out to none', 'sold-out to selling'],
  ]);
}

it('Q12, Q13: in six weeks, each start has its draw, nobody present loses a place, and the page is true', () =>
  runSeasons(1, 6));

it('Q12, Q13: the same holds in many more seasons', { tags: 'long' }, () => runSeasons(100, 60));
