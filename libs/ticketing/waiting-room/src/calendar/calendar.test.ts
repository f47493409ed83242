// @module-tag long
import assert from 'node:assert/strict';
import { type QueueRecord, type SaleTimes, WHOLE_SHOP } from '@seatlog/booking';
import { SeededRandom } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { nextRound } from '../admission/admission.ts';
import { nextTransition } from './calendar.ts';
import { draw } from '../queue/draw.ts';
import type { Place, Queue } from '../queue/queue.ts';
import { Rooms } from '../rooms.ts';
import { NO_LIMITS } from '../testing/replayed-queue.ts';

const TICK = 5000;
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const CROWD = 8;
const isWaiting = (place?: Place) => ['in-draw', 'waiting'].includes(place?.state ?? '');

/**
 * Weeks in the life of a shop with three events. Two APIs read their changes at different times, and propose their
 * records at the same moment. Each fan buys one seat. The checks use `assert`, because they run millions of times.
 */
class Season {
  readonly seen = new Set<string>();
  readonly random: SeededRandom;
  now = 100 * DAY;
  isPaused = false;
  log: QueueRecord[] = [];
  /** Has applied every record, including the deleted ones. */
  readonly whole = new Rooms();
  readonly apis = [new Rooms(), new Rooms()];
  readonly events = [new Show(this, 'arena', 30), new Show(this, 'theatre', 10), new Show(this, 'club', 3)];

  constructor(seed: number) {
    this.random = new SeededRandom(seed);
  }

  pick<T>(...choices: T[]): T {
    return choices[this.random.uint32() % choices.length]!;
  }

  run(weeks: number): void {
    for (const end = this.now + weeks * 7 * DAY; this.now < end;) {
      for (let action = 0; action < 8; action += 1) {
        for (const event of this.events) event.act();
        if (this.random.uint32() % 8 === 0) this.pause(this.pick(true, false, false));
        this.pass(this.pick(TICK, 2 * TICK, MINUTE, 5 * MINUTE, 20 * MINUTE));
        this.deleteAndRestart();
      }
      const untilStart =
        this.pick(...this.events).sale.startsAt! - this.now - this.pick(MINUTE, 25 * MINUTE, 40 * MINUTE);
      this.pass(this.pick(13 * HOUR, 2 * DAY, untilStart, untilStart));
    }
    // A paused queue keeps its numbers, and with them its records.
    this.pause(false);
    for (const event of this.events) event.set({ isPaused: false });
    this.pass(4 * DAY);
    this.deleteAndRestart();
    assert(
      this.log.every(({ at }) => this.now - at < 2 * DAY),
      'old records stay',
    );
  }

  pause(isPaused: boolean): void {
    this.isPaused = isPaused;
    this.append({ type: 'Controlled', eventId: WHOLE_SHOP, queueId: 0, at: this.now, control: { isPaused } });
  }

  deleteAndRestart(): void {
    const { deleteBefore, repeated } = this.pick(...this.apis).planRetention(this.now);
    this.append(...repeated);
    this.log = this.log.filter(({ at }) => at >= deleteBefore);
    const api = this.pick(0, 1);
    const rooms = (this.apis[api] = new Rooms());
    for (const record of this.log) rooms.apply(record);
    assert.equal(rooms.shopCapacity.setting.control.isPaused, this.isPaused);
    for (const event of this.events) {
      event.readBy(api);
      assert.deepEqual(rooms.of(event.eventId).setting.control, event.control);
      assert.deepEqual(event.placesIn(rooms), event.placesIn(this.whole));
    }
  }

  pass(ms: number): void {
    for (const end = this.now + ms; this.now < end;) {
      this.now = Math.min(end, this.now + (this.events.some(({ isBusy }) => isBusy) ? TICK : HOUR));
      for (const event of this.events) event.beginTick();
      this.append(...this.pick([0, 1], [1, 0]).flatMap((api) => this.propose(api)));
      for (const event of this.events) event.endTick();
    }
  }

  propose(api: number): QueueRecord[] {
    const rooms = this.apis[api]!;
    // The clocks differ a little.
    const now = this.now + api;
    const isCrowd = this.events.flatMap(({ fans }) => fans).length >= CROWD;
    const seats = new Map();
    const transitions = this.events.flatMap(({ eventId, fans, readings, unsold }) => {
      const room = rooms.of(eventId);
      const isQueueWanted = fans.length > 0 && (isCrowd || room.isControlled);
      const sale = room.saleTimes(readings[api]!.sale, readings[api]!.at);
      const facts = { now, sale, isQueueWanted, threshold: CROWD, maxPerAddress: 0, newSeed: () => `${now}` };
      const transition = nextTransition(room, facts);
      if (transition === null && room.queue !== undefined && room.queue.state !== 'lobby')
        seats.set(room.queue, { free: unsold, unsold, perBuyer: 1, at: now });
      return transition ?? [];
    });
    return [
      ...transitions,
      ...nextRound(rooms.shopCapacity, { ...NO_LIMITS, now, seats, maxShoppers: 4, shopPace: 1 }).records,
    ];
  }

  append(...records: QueueRecord[]): void {
    for (const record of records) {
      const check = this.events.find(({ eventId }) => eventId === record.eventId)?.prepareCheck(record);
      this.log.push(record);
      for (const rooms of [...this.apis, this.whole]) rooms.apply(record);
      check?.();
    }
  }
}

/** One event of the season, with its organiser and its fans. */
class Show {
  readonly season: Season;
  readonly eventId: string;
  /** The size of its largest group of fans. */
  readonly popularity: number;
  sale: SaleTimes = { revision: 1, startsAt: 107 * DAY, endsAt: 1000 * DAY };
  /** What each API has read of the sale. */
  readonly readings = [0, 1].map(() => ({ sale: this.sale, at: 0 }));
  control = { isPaused: false, maxPace: null, pace: null };
  unsold = 10;
  /** Since the last change of the event or its seats. */
  calmTicks = 0;
  /** For so many ticks in a row, the other events have had all turns of the shop. */
  starvedTicks = 0;
  fans: { sessionId: string; leavesAt: number }[] = [];
  /** When each fan last asked for a numbered place. */
  readonly heardAt = new Map<string, number>();
  /** All who have joined the open queue, including those who have closed the page. */
  joined: string[] = [];

  constructor(season: Season, eventId: string, popularity: number) {
    this.season = season;
    this.eventId = eventId;
    this.popularity = popularity;
  }

  get now(): number {
    return this.season.now;
  }

  get queue(): Queue | undefined {
    return this.season.whole.queues.get(this.eventId);
  }

  get isPaused(): boolean {
    return this.control.isPaused || this.season.isPaused;
  }

  get isBusy(): boolean {
    const { phase, uncalled = 0, waiting = 0 } = this.queue ?? {};
    return this.fans.length > 0 || this.calmTicks < 10 || waiting > 0 || (phase === 'admitting' && uncalled > 0);
  }

  act(): void {
    this.season
      .pick(this.visit, this.visit, this.moveStart, this.changeSetting, this.addSeats, this.endOrReopen)
      .call(this);
  }

  visit(): void {
    for (let fan = this.season.pick(1, 3, this.popularity); fan > 0; fan -= 1)
      this.fans.push({
        sessionId: `${this.now} ${fan}`,
        leavesAt: this.now + this.season.pick(4 * TICK, 4 * TICK, HOUR),
      });
  }

  change(times: Partial<SaleTimes>): void {
    this.sale = { ...this.sale, ...times, revision: this.sale.revision + 1 };
    this.calmTicks = 0;
  }

  moveStart(): void {
    this.change({
      startsAt: this.now + this.season.pick(-MINUTE, TICK, 4 * TICK, 4 * MINUTE, 50 * MINUTE, 3 * HOUR, 5 * DAY),
    });
  }

  endOrReopen(): void {
    this.change({ endsAt: this.season.pick(0, this.now + MINUTE, ...Array(8).fill(1000 * DAY)) });
  }

  addSeats(): void {
    this.unsold += this.season.pick(1, 10);
    this.calmTicks = 0;
  }

  changeSetting(): void {
    const undone = { isPaused: false, maxPace: null, pace: null };
    this.set(this.season.pick<object>({ pace: 2 }, { maxPace: 1 }, { isPaused: true }, { isPaused: false }, undone));
  }

  set(control: object): void {
    const { eventId } = this;
    // An API that is about to delete records has not seen this change.
    const { repeated } = this.season.apis[0]!.planRetention(this.now);
    Object.assign(this.control, control);
    this.season.append(
      { type: 'Controlled', eventId, queueId: this.queue?.id ?? 0, at: this.now, control },
      ...repeated,
    );
  }

  readBy(api: number): void {
    this.readings[api] = { sale: this.sale, at: this.now };
  }

  placesIn(rooms: Rooms) {
    const room = rooms.of(this.eventId);
    const sessions = [...this.joined, ...this.fans.map(({ sessionId }) => sessionId)];
    return sessions.map((id) => [room.queue?.placeOf(id, this.now), room.keepsTurn(id, this.now)]);
  }

  beginTick(): void {
    this.calmTicks += 1;
    this.fans = this.fans.filter(({ leavesAt }) => leavesAt > this.now);
    for (const api of [0, 1]) if (this.calmTicks > 3 || this.season.pick(true, false, false)) this.readBy(api);
  }

  endTick(): void {
    const { queue } = this;
    if (queue === undefined) return;
    const isPassedOver =
      queue.lastRound?.isShopFull && queue.servedAt < this.now && this.season.whole.shopCapacity.roundAt! >= this.now;
    this.starvedTicks = isPassedOver ? this.starvedTicks + 1 : 0;
    if (isPassedOver) this.season.seen.add('a queue waits for another');
    assert(this.starvedTicks <= 2 * this.season.events.length, 'a queue starves');
    if (this.calmTicks > 5) this.checkPage(queue);
    this.serveFans(queue);
  }

  serveFans(queue: Queue): void {
    const fields = { eventId: this.eventId, queueId: queue.id, at: this.now };
    const numbers = [];
    for (const fan of this.fans) {
      const { sessionId } = fan;
      const place = queue.placeOf(sessionId, this.now);
      if (queue.state !== 'lobby') this.heardAt.set(sessionId, this.now);
      if (place === undefined) this.season.append({ type: 'Joined', ...fields, sessionId, earlyFrom: 'home' });
      else if (place.state === 'waiting') numbers.push(place.number!);
      else if (place.state !== 'admitted') continue;
      else if (!place.hasEntered) this.season.append({ type: 'Entered', ...fields, sessionId });
      else if (this.unsold > 0 && this.season.random.uint32() % 20 === 0) {
        this.season.append({ type: 'Ordered', ...fields, sessionId, orderId: sessionId });
        this.unsold -= 1;
        fan.leavesAt = 0;
      }
    }
    if (numbers.length > 0 || queue.needsPresenceRecord(this.now))
      this.season.append({ type: 'Present', ...fields, numbers });
  }

  /** Returns what to check after the record has been applied. */
  prepareCheck(record: QueueRecord): () => void {
    const before = this.queue;
    const state = before?.state ?? 'none';
    const isTransition = ['Opened', 'Drawn', 'Closed'].includes(record.type);
    const entrants = isTransition ? before?.presentSince(0, this.now) : undefined;
    if (record.type === 'Joined') this.joined.push(record.sessionId);
    return () => {
      if (this.queue === before && state === (before?.state ?? 'none')) return;
      this.season.seen.add(`${state} to ${this.queue?.state ?? 'none'}`);
      if ('sale' in record) this.checkTransition(record, entrants?.map(({ sessionId }) => sessionId) ?? []);
      else if (record.type === 'Closed') this.checkAbsent(before!);
      if (before !== undefined && before !== this.queue) this.checkPlaces(before, record);
      if (this.queue === undefined) this.joined = [];
    };
  }

  /** The page says that a place is saved. It may only end if the event is sold out, or if its buyer could simply enter. */
  checkAbsent(closed: Queue): void {
    if (closed.state === 'sold-out') return;
    for (const place of this.joined.map((sessionId) => closed.placeOf(sessionId, this.now)).filter(isWaiting))
      assert(!this.isPaused && place!.number! <= closed.admitted, 'an absent fan loses a number');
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
    const room = this.season.whole.of(this.eventId);
    for (const { sessionId } of this.fans) {
      const place = before.placeOf(sessionId, record.at);
      if (!isWaiting(place) && place?.state !== 'admitted') continue;
      if (sale !== undefined) assert.equal(this.queue?.placeOf(sessionId, this.now)?.state, 'in-draw');
      else if (isWaiting(place)) assert(!room.isControlled, 'a waiting fan loses a place');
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
    assert.equal(queue.phase === 'paused', this.isPaused);
    const possibleTurns = queue.lastRound.outlook?.possibleTurns ?? Infinity;
    const first = this.fans
      .map(({ sessionId }) => queue.placeOf(sessionId, this.now))
      .filter((place) => isWaiting(place) && queue.ahead(place!.number!) >= possibleTurns)
      .reduce((min, place) => Math.min(min, place!.number!), Infinity);
    if (first === Infinity) return;
    this.season.seen.add('a ticket is unlikely');
    // A buyer who has closed the page is noticed within three minutes.
    for (const [sessionId, at] of this.heardAt) if (this.now - at > 3 * MINUTE) this.heardAt.delete(sessionId);
    const rivals = [...this.heardAt.keys()].filter((id) => (queue.placeOf(id, 0)?.number ?? Infinity) < first);
    assert(
      rivals.length >= this.unsold,
      `"A ticket is unlikely" behind ${rivals.length} fans, with ${this.unsold} seats`,
    );
  }
}

function runSeasons(firstSeed: number, count: number): string[] {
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
  return [...seen].sort();
}

it('Q12, Q13, Q14: in six weeks, each start has its draw, no queue starves, nobody loses a place, and the page is true', () => {
  expect(runSeasons(1, 1)).toEqual(
    expect.arrayContaining(['a queue waits for another', 'lobby to selling', 'selling to none']),
  );
});

it('Q12, Q13, Q14: the same holds in many more seasons, which have every transition', {
  timeout: 600_000,
}, () => {
  expect(runSeasons(100, 20)).toEqual([
    'a queue waits for another',
    'a ticket is unlikely',
    ...['lobby to none', 'lobby to selling', 'none to lobby', 'none to selling'],
    ...['selling to lobby', 'selling to none', 'selling to sold-out'],
    ...['sold-out to lobby', 'sold-out to none', 'sold-out to selling'],
  ]);
});
