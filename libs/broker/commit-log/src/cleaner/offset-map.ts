import { hash } from 'node:crypto';

const DIGEST_WORDS = 4;
/** 128 bits of the key's digest, and an offset. The default of 128 MiB holds about 5 million keys per pass. */
const BYTES_PER_ENTRY = 24;
const INITIAL_SLOTS = 1024;
const SLOTS_PER_STEP = 4096;

/**
 * Last offset of each key, in a hash table with linear probing that grows up to a limit. It stores digests instead of
 * keys. The digest is cryptographic, because a client that could forge a collision could delete the records of others.
 */
export class OffsetMap {
  readonly #maxSlots: number;
  readonly #loadFactor: number;
  readonly #digest = new Uint32Array(DIGEST_WORDS);
  #digests = new Uint32Array(DIGEST_WORDS);
  /** Offset plus one, so that 0 marks a free slot. At least one slot is always free. */
  #offsets = new Float64Array(1);
  #size = 0;

  constructor(maxBytes: number, loadFactor: number) {
    this.#maxSlots = Math.floor(maxBytes / BYTES_PER_ENTRY);
    this.#loadFactor = loadFactor;
  }

  /** An empty map has room for any batch, because the cleaner could otherwise never pass that batch (C4). */
  hasRoomFor(keys: number): boolean {
    return this.#size === 0 || this.#slotsFor(keys) <= this.#maxSlots;
  }

  /** Makes room for more keys, which `put` requires. Yields between steps, because a table can have millions of slots. */
  *reserve(keys: number): Generator<0, void, void> {
    const required = this.#slotsFor(keys);
    const digests = this.#digests;
    const offsets = this.#offsets;
    if (required <= offsets.length) return;
    const slots = Math.max(required, Math.min(this.#maxSlots, Math.max(INITIAL_SLOTS, 4 * offsets.length)));
    this.#digests = new Uint32Array(slots * DIGEST_WORDS);
    this.#offsets = new Float64Array(slots);
    this.#size = 0;
    for (let slot = 0; slot < offsets.length; slot += 1) {
      const offset = (offsets[slot] as number) - 1;
      if (offset >= 0) this.#insert(digests.subarray(slot * DIGEST_WORDS, (slot + 1) * DIGEST_WORDS), offset);
      if (slot % SLOTS_PER_STEP === 0) yield 0;
    }
  }

  put(key: Uint8Array, offset: number): void {
    this.#insert(this.#digestOf(key), offset);
  }

  /** Returns -1 for an unknown key. */
  get(key: Uint8Array): number {
    return (this.#offsets[this.#find(this.#digestOf(key))] as number) - 1;
  }

  #slotsFor(additionalKeys: number): number {
    return Math.ceil((this.#size + additionalKeys) / this.#loadFactor) + 1;
  }

  #insert(digest: Uint32Array, offset: number): void {
    const slot = this.#find(digest);
    if (this.#offsets[slot] === 0) {
      this.#digests.set(digest, slot * DIGEST_WORDS);
      this.#size += 1;
    }
    this.#offsets[slot] = offset + 1;
  }

  /** Returns the slot that contains the digest, or the free slot in which it belongs. */
  #find(digest: Uint32Array): number {
    const slots = this.#offsets.length;
    let slot = (digest[0] as number) % slots;
    while (this.#offsets[slot] !== 0 && !this.#contains(slot, digest)) slot = slot + 1 === slots ? 0 : slot + 1;
    return slot;
  }

  #contains(slot: number, digest: Uint32Array): boolean {
    for (let word = 0; word < DIGEST_WORDS; word += 1) {
      if (this.#digests[slot * DIGEST_WORDS + word] !== digest[word]) return false;
    }
    return true;
  }

  /** The result is valid until the next call. */
  #digestOf(key: Uint8Array): Uint32Array {
    // A string is cheaper to allocate than a buffer.
    const bytes = hash('sha256', key, 'binary');
    for (let word = 0; word < DIGEST_WORDS; word += 1) {
      let value = 0;
      for (let byte = 0; byte < 4; byte += 1) value = (value << 8) | bytes.charCodeAt(4 * word + byte);
      this.#digest[word] = value;
    }
    return this.#digest;
  }
}
