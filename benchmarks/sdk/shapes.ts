export const CONTENDERS = ['seatlog', 'seatlog-idempotent', 'platformatic', 'kafkajs'] as const;
export type SdkContender = (typeof CONTENDERS)[number];

export type ShapeName = keyof typeof SHAPES;

export type Shape =
  | {
      readonly type: 'produce';
      readonly perSend: number;
      readonly valueBytes: number;
      readonly inFlight: number;
    }
  | { readonly type: 'consume'; readonly valueBytes: number };

export const SHAPES = {
  'produce-1000x1k': { type: 'produce', perSend: 1000, valueBytes: 1024, inFlight: 1 },
  'produce-1000x100': { type: 'produce', perSend: 1000, valueBytes: 100, inFlight: 1 },
  'produce-100x1k-5-in-flight': { type: 'produce', perSend: 100, valueBytes: 1024, inFlight: 5 },
  'concurrent-singles-100': { type: 'produce', perSend: 1, valueBytes: 100, inFlight: 1000 },
  'sequential-100': { type: 'produce', perSend: 1, valueBytes: 100, inFlight: 1 },
  'consume-1k': { type: 'consume', valueBytes: 1024 },
  'consume-100': { type: 'consume', valueBytes: 100 },
} as const satisfies Record<string, Shape>;

export interface MeasuredClient {
  /** Returns a function that sends `count` equal records to partition 0, and resolves when they are acknowledged. */
  sender(topic: string, value: Buffer, count: number): () => Promise<unknown>;
  /**
   * Consumes from the beginning. Calls `onRecords` with the number of records and bytes received, until it returns true.
   */
  consume(topic: string, onRecords: (records: number, bytes: number) => boolean): Promise<void>;
}

/** The stub broker derives the size of the records from the topic name. */
export function topicFor(shape: Shape): string {
  return `${shape.type}-${shape.valueBytes}`;
}
