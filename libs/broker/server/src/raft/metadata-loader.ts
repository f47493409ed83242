/**
 * Builds the cluster image from the committed part of the metadata log and publishes it.
 *
 * `advanceTo` follows the quorum's high watermark: it reads the newly committed records, builds the next image,
 * applies it to this broker's replicas once they are attached, and then notifies the listeners. A snapshot from the
 * leader replaces the image in the same way.
 */
import {
  type MetadataImage,
  decodeMetadataBatches,
  emptyImage,
  type LoadedSnapshot,
  MetadataError,
  MetadataBatchLoader,
} from '@seatlog/metadata-quorum';
import type { ImageListener } from '../metadata/metadata-service.ts';
import type { MetadataLog } from './metadata-log.ts';

/** Maximum bytes per read from the log. */
const CHUNK_BYTES = 4 * 1024 * 1024;

export class MetadataLoader {
  readonly #log: MetadataLog;
  readonly #listeners = new Set<ImageListener>();
  #replay: MetadataBatchLoader;
  #apply: ImageListener | null = null;
  #image: MetadataImage;
  #bytesSinceSnapshot = 0;

  constructor(log: MetadataLog) {
    this.#log = log;
    const snapshot = log.takeLoadedSnapshot();
    this.#replay = new MetadataBatchLoader(snapshot?.image, snapshot?.lastTimestamp);
    this.#image = this.#replay.image;
  }

  get image(): MetadataImage {
    return this.#image;
  }

  get lastTimestamp(): number {
    return this.#replay.lastTimestamp;
  }

  /** Bytes of log records that are in the image, but in no snapshot of this node. */
  get bytesSinceSnapshot(): number {
    return this.#bytesSinceSnapshot;
  }

  onSnapshotStarted(): void {
    this.#bytesSinceSnapshot = 0;
  }

  subscribe(listener: ImageListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Sets the function that applies each new image before the listeners are notified. Applies the current image
   * immediately.
   */
  attach(apply: ImageListener): void {
    this.#apply = apply;
    apply(this.#image, emptyImage);
  }

  /** Throws `MetadataError` if the log does not match the image. Errors of `apply` propagate. */
  advanceTo(highWatermark: number): void {
    while (this.#replay.nextOffset < highWatermark) {
      const before = this.#replay.nextOffset;
      const read = this.#log.read(before, CHUNK_BYTES, highWatermark);
      for (const bytes of read.records) {
        for (const batch of decodeMetadataBatches(bytes)) this.#replay.apply(batch);
      }
      this.#bytesSinceSnapshot += read.sizeBytes;
      read.release();
      if (this.#replay.nextOffset === before) {
        throw new MetadataError('MALFORMED_RECORD', `cannot read the metadata log at offset ${before}`);
      }
    }
    this.#publish();
  }

  /** Replaces the image with a snapshot from the leader. Snapshots contain only committed records. */
  replaceWith({ image, lastTimestamp }: LoadedSnapshot): void {
    if (image.lastOffset < this.#replay.nextOffset) return;
    this.#replay = new MetadataBatchLoader(image, lastTimestamp);
    this.#bytesSinceSnapshot = 0;
    this.#publish();
  }

  close(): void {
    this.#listeners.clear();
  }

  #publish(): void {
    const previous = this.#image;
    const { image } = this.#replay;
    if (image === previous) return;
    this.#image = image;
    this.#apply?.(image, previous);
    for (const listener of this.#listeners) listener(image, previous);
  }
}
