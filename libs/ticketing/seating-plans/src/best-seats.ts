/**
 * The rules of best available (E6) and of standing room (E7). The first of these steps that finds seats decides, and
 * takes those that are nearest to the stage:
 *
 * 1. Neighbours that leave no single seat beside them.
 * 2. Any neighbours.
 * 3. Neighbours, including seats with a restricted view.
 * 4. The longest group of neighbours, and the free seats that are closest to it.
 *
 * Places for wheelchairs and their companions are never picked: those who need them choose them.
 */
import { boundsOf, centreOf, distance } from './geometry.ts';
import type { HallLayout, LayoutSection } from './hall-layout.ts';
import { SEAT_PITCH } from './hall.ts';
import { groupSeats } from './neighbours.ts';

export interface SeatWish {
  readonly count: number;
  /** In minor units. */
  readonly price?: number | undefined;
  readonly maxPrice?: number | undefined;
  /** The name of a section. Standing room is only picked if it is named, or if no seat could fit the wish. */
  readonly section?: string | undefined;
}

export interface PickedSeats {
  readonly seats: readonly number[];
  /** False if the seats are not all neighbours. */
  readonly isTogether: boolean;
}

/**
 * One of `count` parts of the hall, which have about equally good seats: the blocks are dealt out like cards, from the best.
 * Processes that prefer different parts do not compete for the same seats.
 */
export interface HallPart {
  readonly index: number;
  readonly count: number;
}

export const WHOLE_HALL: HallPart = { index: 0, count: 1 };

type IsFree = (seat: number) => boolean;

/** Returns the first of the seats that is not known to be taken. It gets the same array for the same block. */
type FirstUntaken = (seats: readonly number[]) => number | undefined;

/** Neighbours that fit a wish. */
interface Block {
  readonly seats: readonly number[];
  readonly bestFirst: readonly number[];
  /** The cost of its best seat. */
  readonly cost: number;
}

/** Sitting to the side is worse than sitting further back by this factor. */
const SIDEWAYS = 1.6;
/** Added to a group that cuts an even number of free seats into two odd ones, which pairs cannot fill. */
const ODD_REST_COST = 2 * SEAT_PITCH;
/** Standing room is cut into blocks of this size, so that each part of the hall has some. */
const STANDING_BLOCK = 50;
const MAX_CACHED_WISHES = 16;

export class SeatPicker {
  readonly #layout: HallLayout;
  /** By seat. Lower is better. */
  readonly #costs: Float32Array;
  readonly #blocks = new Map<string, readonly Block[]>();

  constructor(layout: HallLayout) {
    const { stage, positions } = layout;
    const middle = centreOf(boundsOf(positions));
    const length = distance(middle, stage);
    // A stage in the middle of the seats has no sides.
    const isCentral = length < 2 * SEAT_PITCH;
    const [ahead, weight] = isCentral
      ? [{ x: 0, y: 1 }, 1]
      : [{ x: (middle.x - stage.x) / length, y: (middle.y - stage.y) / length }, SIDEWAYS];
    this.#layout = layout;
    this.#costs = new Float32Array(layout.plan.seats);
    positions.forEach((position, seat) => {
      const x = position.x - stage.x;
      const y = position.y - stage.y;
      this.#costs[seat] = Math.hypot(x * ahead.x + y * ahead.y, weight * (x * ahead.y - y * ahead.x));
    });
  }

  /**
   * Returns null only if fewer seats than wanted are free. The first step looks in `part` before the whole hall.
   * `firstUntaken` saves the search in blocks whose good seats are gone.
   */
  pick(
    wish: SeatWish,
    isFree: IsFree,
    part = WHOLE_HALL,
    firstUntaken: FirstUntaken = (seats) => seats[0],
  ): PickedSeats | null {
    const { count } = wish;
    const blocks = this.#blocksFor(wish);
    if (this.#isStanding(blocks)) {
      const seats = this.candidates(wish, isFree, count, part);
      return seats.length < count ? null : { seats, isTogether: true };
    }
    const hasView: IsFree = (seat) => isFree(seat) && this.#layout.flagsOf(seat).length === 0;
    const isPlain = this.#layout.flags.includes('restricted-view') ? hasView : isFree;
    const group =
      (part.count === 1 ? null : this.#bestGroup(deal(blocks, part).own, count, isPlain, true, firstUntaken)) ??
      this.#bestGroup(blocks, count, isPlain, true, firstUntaken) ??
      this.#bestGroup(blocks, count, isPlain, false, firstUntaken) ??
      (isPlain === isFree ? null : this.#bestGroup(blocks, count, isFree, false, firstUntaken));
    return group === null ? this.#gather(blocks, count, isFree, firstUntaken) : { seats: group, isTogether: true };
  }

  /** Returns up to `limit` free seats that fit the wish, from the best blocks. Those of `part` come first. */
  candidates(wish: SeatWish, isFree: IsFree, limit: number, part = WHOLE_HALL): readonly number[] {
    const { own, others } = deal(this.#blocksFor(wish), part);
    const free: number[] = [];
    for (const { seats } of [...own, ...others]) {
      for (const seat of seats) {
        if (free.length >= limit) return free;
        if (isFree(seat)) free.push(seat);
      }
    }
    return free;
  }

  #isStanding([first]: readonly Block[]): boolean {
    return (first?.seats[0] ?? -1) >= this.#layout.positions.length;
  }

  #bestGroup(blocks: readonly Block[], count: number, isFree: IsFree, isTidy: boolean, firstUntaken: FirstUntaken) {
    let best: { readonly seats: readonly number[]; readonly cost: number } | null = null;
    for (const { seats, bestFirst, cost } of blocks) {
      if (best !== null && cost >= best.cost) break;
      const first = firstUntaken(bestFirst);
      if (first === undefined || (best !== null && (this.#costs[first] ?? 0) >= best.cost)) continue;
      const group = this.#bestInBlock(seats, count, isFree, isTidy);
      if (group !== null && (best === null || group.cost < best.cost)) best = group;
    }
    return best?.seats ?? null;
  }

  #bestInBlock(seats: readonly number[], count: number, isFree: IsFree, isTidy: boolean) {
    let best = { start: -1, cost: Infinity };
    for (let from = 0, end = 0; from + count <= seats.length; from = end + 1) {
      for (end = from; end < seats.length && isFree(seats[end] ?? 0);) end += 1;
      for (let start = from; start + count <= end; start += 1) {
        const before = start - from;
        const after = end - start - count;
        if (isTidy && (before === 1 || after === 1)) continue;
        let sum = 0;
        for (let at = start; at < start + count; at += 1) sum += this.#costs[seats[at] ?? 0] ?? 0;
        const cost = sum / count + (before % 2 === 1 && after % 2 === 1 ? ODD_REST_COST : 0);
        if (cost < best.cost) best = { start, cost };
      }
    }
    return best.start < 0 ? null : { seats: seats.slice(best.start, best.start + count), cost: best.cost };
  }

  #gather(blocks: readonly Block[], count: number, isFree: IsFree, firstUntaken: FirstUntaken): PickedSeats | null {
    const free = blocks.flatMap(({ seats }) => seats.filter(isFree));
    if (free.length < count) return null;
    let core: readonly number[] | null = null;
    for (let size = count - 1; core === null; size -= 1)
      core = this.#bestGroup(blocks, size, isFree, false, firstUntaken);
    const middle = centreOf(boundsOf(core.map((seat) => this.#layout.positionOf(seat))));
    const others = free
      .filter((seat) => !core.includes(seat))
      .map((seat) => ({ seat, gap: distance(this.#layout.positionOf(seat), middle) }))
      .sort((a, b) => a.gap - b.gap);
    return { seats: [...core, ...others.slice(0, count - core.length).map(({ seat }) => seat)], isTogether: false };
  }

  /** From the best. */
  #blocksFor(wish: SeatWish): readonly Block[] {
    const { price, maxPrice = Infinity, section } = wish;
    const prices = this.#layout.prices.filter((each) => each.price <= maxPrice && each.price === (price ?? each.price));
    const key = `${section ?? ''} ${prices[0]?.rank} ${prices.length}`;
    let blocks = this.#blocks.get(key);
    if (blocks === undefined) {
      const amounts = new Set(prices.map((each) => each.price));
      const sections = this.#layout.sections.filter(({ name }) => name === (section ?? name));
      const blocksOf = (isStanding: boolean) =>
        sections.flatMap((each) => (each.isStanding === isStanding ? this.#blocksIn(each, amounts) : []));
      const seated = blocksOf(false);
      blocks = seated.length > 0 ? seated.sort((a, b) => a.cost - b.cost) : blocksOf(true);
      if (this.#blocks.size >= MAX_CACHED_WISHES) this.#blocks.clear();
      this.#blocks.set(key, blocks);
    }
    return blocks;
  }

  #blocksIn(section: LayoutSection, prices: ReadonlySet<number>): readonly Block[] {
    if (!section.prices.some(({ price }) => prices.has(price))) return [];
    const layout = this.#layout;
    const fits = (seat: number) =>
      !layout.isBlocked(seat) &&
      prices.has(layout.priceOf(seat)) &&
      layout.flagsOf(seat).every((flag) => flag === 'restricted-view');
    return section.rows
      .flatMap((row) => groupSeats(row.blocks, fits))
      .flatMap((seats) => (section.isStanding ? cutStandingRoom(seats) : [seats]))
      .map((seats) => {
        const bestFirst = seats.toSorted((a, b) => (this.#costs[a] ?? 0) - (this.#costs[b] ?? 0));
        return { seats, bestFirst, cost: this.#costs[bestFirst[0] ?? 0] ?? 0 };
      });
  }
}

function cutStandingRoom(seats: readonly number[]): readonly (readonly number[])[] {
  return [...Map.groupBy(seats, (_, index) => Math.floor(index / STANDING_BLOCK)).values()];
}

function deal(blocks: readonly Block[], { index, count }: HallPart): Record<'own' | 'others', readonly Block[]> {
  return { own: [], others: [], ...Object.groupBy(blocks, (_, rank) => (rank % count === index ? 'own' : 'others')) };
}
