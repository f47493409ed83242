/** The visitors who wait for the draw, and the limit of places in it for one address (Q2). Pure. */
import { draw } from './draw.ts';

export class Lobby<Visitor> {
  /** 0 means no limit. */
  readonly #maxPerAddress: number;
  readonly #countByAddress = new Map<string, number>();
  readonly #inDraw: Visitor[] = [];
  readonly #afterDraw: Visitor[] = [];

  constructor(maxPerAddress: number) {
    this.#maxPerAddress = maxPerAddress;
  }

  get size(): number {
    return this.#inDraw.length + this.#afterDraw.length;
  }

  hasAddress(address: string): boolean {
    return this.#countByAddress.has(address);
  }

  /** `earlyFrom` is the address of a visitor who has come before the start. */
  add(visitor: Visitor, earlyFrom: string | undefined): 'in-draw' | 'after-draw' {
    const isInDraw = earlyFrom !== undefined && this.#count(earlyFrom);
    (isInDraw ? this.#inDraw : this.#afterDraw).push(visitor);
    return isInDraw ? 'in-draw' : 'after-draw';
  }

  /** Returns all visitors in the order of their numbers. */
  draw(seed: string): readonly Visitor[] {
    return [...draw(this.#inDraw, seed), ...this.#afterDraw];
  }

  /** Counts a visitor, and returns whether the address is still within its limit. */
  #count(address: string): boolean {
    if (this.#maxPerAddress === 0) return true;
    const count = (this.#countByAddress.get(address) ?? 0) + 1;
    this.#countByAddress.set(address, count);
    return count <= this.#maxPerAddress;
  }
}
