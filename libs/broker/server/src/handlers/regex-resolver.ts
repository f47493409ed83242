import type { MetadataImage } from '@seatlog/metadata-quorum';
import type { Clock, Turns } from '@seatlog/runtime';
import { LoadScheduler } from '../coordination/load-scheduler.ts';
import { compilePattern } from './client-pattern.ts';

const SLICE_MS = 2;

/** Matches expressions against lists of names in slices. All expressions take turns, between other requests. */
export class RegexResolver {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #scheduler: Turns;
  #image: MetadataImage | null = null;

  constructor(clock: Pick<Clock, 'monotonic'>, turns: Turns) {
    this.#clock = clock;
    this.#scheduler = new LoadScheduler(turns);
  }

  /** Returns a metadata offset that increases only if the topics of a subscription may have changed. */
  versionOf(image: MetadataImage): number {
    if (this.#image?.topicNamesById !== image.topicNamesById || this.#image.acls !== image.acls) this.#image = image;
    return this.#image.lastOffset;
  }

  /** Returns the matching names, or null as soon as they are no longer needed. Rejects if the expression is invalid. */
  async resolve(regex: string, names: Iterable<string>, isNeeded: () => boolean): Promise<string[] | null> {
    let deadline = await this.#nextSlice();
    if (!isNeeded()) return null;
    const matches = await compilePattern(regex);
    const matching: string[] = [];
    for (const name of names) {
      if (this.#clock.monotonic() >= deadline) deadline = await this.#nextSlice();
      if (!isNeeded()) return null;
      if (matches(name)) matching.push(name);
    }
    return matching;
  }

  async #nextSlice(): Promise<number> {
    await new Promise<void>((resolve) => this.#scheduler.defer(resolve));
    return this.#clock.monotonic() + SLICE_MS;
  }
}
