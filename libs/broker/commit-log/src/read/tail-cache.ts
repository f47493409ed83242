import { BufferPool } from './buffer-pool.ts';
import { TailBlock } from './tail-block.ts';

/**
 * Maximum size of a block. The blocks of a busy partition grow up to it, and a larger batch gets a block of its own
 * size. Few large blocks are sent faster than many small ones: a response of 1 MiB consists of two or three.
 */
const MAX_BLOCK_BYTES = 512 * 1024;
const MIN_POOLED_BLOCK_BYTES = 128 * 1024;
const MIN_BLOCK_BYTES = 4 * 1024;
/** Additional memory for evicted blocks that readers still use. */
const SPARE_BYTES = 8 * 1024 * 1024;

/**
 * Limits the memory of recent batches over all partitions and evicts the oldest blocks first. Their memory is reused
 * after it is written and no reader needs it, even if the partition no longer exists. New memory would cost more than
 * the rest of an append, because of page faults and garbage collection. Blocks in use and pooled memory together stay
 * within the limit plus SPARE_BYTES.
 */
export class TailCache {
  readonly maxBytes: number;
  readonly #bufferPool: BufferPool;
  #sizeBytes = 0;
  /** Owner of each block, oldest first. */
  readonly #owners = new Map<TailBlock, PartitionTail>();

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes;
    this.#bufferPool = new BufferPool(maxBytes + SPARE_BYTES);
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  createBlock(size: number, baseOffset: number): TailBlock {
    const bytes = size < MIN_POOLED_BLOCK_BYTES ? new Uint8Array(size) : this.#bufferPool.allocate(size);
    return new TailBlock(bytes, baseOffset);
  }

  add(block: TailBlock, owner: PartitionTail): void {
    this.#owners.set(block, owner);
    this.#sizeBytes += block.sizeBytes;
    for (const [oldest, oldestOwner] of this.#owners) {
      if (this.#sizeBytes <= this.maxBytes) break;
      this.remove(oldest);
      if (oldestOwner.evict(oldest)) this.recycle(oldest);
    }
    this.#shrinkPool();
  }

  recycle(block: TailBlock): void {
    block.retire((bytes) => {
      this.#bufferPool.deallocate(bytes);
      this.#shrinkPool();
    });
  }

  remove(block: TailBlock): void {
    if (this.#owners.delete(block)) this.#sizeBytes -= block.sizeBytes;
  }

  #shrinkPool(): void {
    this.#bufferPool.shrinkTo(this.maxBytes + SPARE_BYTES - this.#sizeBytes);
  }
}

/**
 * Recent batches of a partition in memory. Reads near the log end are served from here. Appends are assembled here as
 * well: a batch is copied once, and then written and read from the same memory.
 */
export class PartitionTail {
  readonly #cache: TailCache;
  readonly #writtenEnd: () => number;
  #blocks: TailBlock[] = [];
  #openBlock: TailBlock | null = null;
  #nextBlockBytes = MIN_BLOCK_BYTES;

  /** `writtenEnd` returns the offset up to which the log files are complete. */
  constructor(cache: TailCache, writtenEnd: () => number) {
    this.#cache = cache;
    this.#writtenEnd = writtenEnd;
  }

  /** Copies a batch into the open block and returns the block. The batch is the last one in it. */
  append(batch: Uint8Array, baseOffset: number, nextOffset: number): TailBlock {
    const openBlock =
      this.#openBlock?.canFit(batch.length) === true ? this.#openBlock : this.#createBlock(batch.length, baseOffset);
    openBlock.add(batch, baseOffset, nextOffset);
    return openBlock;
  }

  find(offset: number): TailBlock | null {
    const blocks = this.#blocks;
    let low = 0;
    let high = blocks.length - 1;
    while (low <= high) {
      const middle = (low + high) >>> 1;
      if ((blocks[middle]?.baseOffset ?? 0) <= offset) low = middle + 1;
      else high = middle - 1;
    }
    const block = blocks[high];
    return block !== undefined && offset < block.nextOffset ? block : null;
  }

  truncate(offset: number): void {
    this.#openBlock = null;
    for (let last = this.#blocks.at(-1); last !== undefined && last.nextOffset > offset; last = this.#blocks.at(-1)) {
      if (last.baseOffset < offset) last.truncate(offset);
      if (last.baseOffset < offset && last.usedBytes > 0) break;
      this.#blocks.pop();
      this.#cache.remove(last);
    }
  }

  /** Evicts the blocks with a batch below the offset, because compaction has changed these batches. */
  evictBelow(offset: number): void {
    for (const block of this.#blocks.filter(({ baseOffset }) => baseOffset < offset)) {
      this.#cache.remove(block);
      if (this.evict(block)) this.#cache.recycle(block);
    }
  }

  clear(): void {
    for (const block of this.#blocks) {
      this.#cache.remove(block);
      if (this.#isReusable(block)) this.#cache.recycle(block);
    }
    this.#blocks = [];
    this.#openBlock = null;
  }

  /**
   * Called by the cache when it evicts a block. Returns whether its memory can be reused after its readers have
   * released it.
   */
  evict(block: TailBlock): boolean {
    if (this.#blocks[0] === block) this.#blocks.shift();
    else this.#blocks = this.#blocks.filter((other) => other !== block);
    if (this.#openBlock === block) {
      this.#openBlock = null;
      // There are more busy partitions than large blocks in the cache.
      this.#nextBlockBytes = Math.max(MIN_BLOCK_BYTES, this.#nextBlockBytes >> 1);
    }
    return this.#isReusable(block);
  }

  /** Unwritten batches are still needed by the writer, and an empty block is about to be filled. */
  #isReusable(block: TailBlock): boolean {
    return block.usedBytes > 0 && !block.isTruncated && block.nextOffset <= this.#writtenEnd();
  }

  #createBlock(minBytes: number, baseOffset: number): TailBlock {
    const size = Math.max(minBytes, this.#nextBlockBytes);
    this.#nextBlockBytes = Math.min(MAX_BLOCK_BYTES, this.#nextBlockBytes * 2);
    const block = this.#cache.createBlock(size, baseOffset);
    this.#openBlock = block;
    this.#blocks.push(block);
    this.#cache.add(block, this);
    // A cache smaller than one block has evicted it immediately, but the batch must still be added to it.
    this.#openBlock = block;
    return block;
  }
}
