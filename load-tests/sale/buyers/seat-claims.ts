/** What the buyers of a test have asked for. With it, the test knows whether a seat can be taken. Pure. */

export interface Claim<Seat = number> {
  readonly buyer: string;
  readonly seat: Seat;
  readonly key: string;
}

export class SeatClaims<Seat = number> {
  /** By seat, the buyers who have it or may have it. */
  readonly #claimants = new Map<Seat, Set<string>>();
  readonly #unanswered = new Map<string, Claim<Seat>>();
  readonly #acceptedKeys = new Set<string>();

  /** The requests that have failed and never got an id. Each may have bought its seat. */
  get unanswered(): Claim<Seat>[] {
    return [...this.#unanswered.values()];
  }

  asked({ seat, buyer }: Claim<Seat>): void {
    this.#claimants.getOrInsertComputed(seat, () => new Set()).add(buyer);
  }

  failed(claim: Claim<Seat>): void {
    if (!this.#acceptedKeys.has(claim.key)) this.#unanswered.set(claim.key, claim);
  }

  accepted({ key }: Claim<Seat>): void {
    this.#acceptedKeys.add(key);
    this.#unanswered.delete(key);
  }

  /** Says what the refusal of a seat means. Only `taken` is a right response. */
  refused({ seat, buyer, key }: Claim<Seat>): 'taken' | 'free' | 'retry' | 'repeat' {
    if (this.#acceptedKeys.has(key)) return 'repeat';
    const claimants = this.#claimants.get(seat) ?? new Set();
    const isRetry = this.#unanswered.has(key);
    if (!isRetry) claimants.delete(buyer);
    if (claimants.values().some((other) => other !== buyer)) return 'taken';
    return isRetry ? 'retry' : 'free';
  }
}
