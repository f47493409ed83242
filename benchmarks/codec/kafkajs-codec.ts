/** The batch codec of kafkajs, loaded by file path because the package does not export it. */
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const FOLDER = 'kafkajs/src/protocol';

interface KafkajsRecordInput {
  readonly offsetDelta: number;
  readonly timestampDelta: number;
  readonly key: Buffer | null;
  readonly value: Buffer;
}

interface KafkajsCodec {
  readonly createRecord: (input: KafkajsRecordInput) => object;
  readonly createBatch: (input: object) => Promise<{ readonly buffer: Buffer }>;
  readonly Decoder: new (bytes: Buffer) => object;
  readonly decodeBatch: (
    decoder: object,
  ) => Promise<{ readonly records: readonly { value: Buffer; key: Buffer | null }[] }>;
  readonly crc32c: (bytes: Buffer) => number;
}

export const kafkajs: KafkajsCodec = {
  createRecord: require(`${FOLDER}/recordBatch/record/v0`),
  createBatch: require(`${FOLDER}/recordBatch/v0`).RecordBatch,
  Decoder: require(`${FOLDER}/decoder`),
  decodeBatch: require(`${FOLDER}/recordBatch/v0/decoder`),
  crc32c: require(`${FOLDER}/recordBatch/crc32C`),
};
