import {
  boolean,
  double,
  int,
  list,
  long,
  oneOf,
  optionalInt,
  optionalLong,
  optionalString,
  string,
  UNLIMITED,
} from './value-types.ts';

const DAY_MS = 86_400_000;

export const logDefinitions = {
  'log.dir': string('/tmp/kafka-logs', 'Log directory. Ignored if log.dirs is set.'),
  'log.dirs': optionalString('Log directory. Only one directory is supported.'),
  'message.max.bytes': int(1_048_588, { min: 0 }, 'Maximum size of a record batch, after compression.'),
  'compression.type': oneOf(
    ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'],
    'producer',
    'Codec of the stored batches. With producer, each batch keeps the one that it was sent with.',
  ),
  'log.segment.bytes': int(1_073_741_824, { min: 14 }, 'Maximum size of a segment.'),
  'log.roll.ms': optionalLong({ min: 1 }, 'Maximum age of the active segment before a new one is rolled.', [
    'log.roll.hours',
  ]),
  'log.roll.hours': int(
    168,
    { min: 1 },
    'Maximum age of the active segment before a new one is rolled. Ignored if log.roll.ms is set.',
  ),
  'log.roll.jitter.ms': optionalLong({ min: 0 }, 'Maximum jitter that is subtracted from the roll time.', [
    'log.roll.jitter.hours',
  ]),
  'log.roll.jitter.hours': int(
    0,
    { min: 0 },
    'Maximum jitter that is subtracted from the roll time. Ignored if log.roll.jitter.ms is set.',
  ),
  'log.retention.ms': optionalLong({ min: -1 }, 'Retention time of records; -1 for unlimited.', [
    'log.retention.minutes',
    'log.retention.hours',
  ]),
  'log.retention.minutes': optionalInt({ min: -1 }, 'Retention time of records. Ignored if log.retention.ms is set.'),
  'log.retention.hours': int(
    168,
    { min: -1 },
    'Retention time of records. Ignored if log.retention.ms or log.retention.minutes is set.',
  ),
  'log.retention.bytes': long(
    -1,
    { min: -1 },
    'Maximum size of a partition before its oldest segments are deleted; -1 for unlimited.',
  ),
  'log.retention.check.interval.ms': long(300_000, { min: 1 }, 'Interval between retention checks.'),
  'log.flush.offset.checkpoint.interval.ms': int(
    60_000,
    { min: 1 },
    'Interval between checkpoints of the recovery points.',
  ),
  'log.flush.start.offset.checkpoint.interval.ms': int(
    60_000,
    { min: 1 },
    'Interval between checkpoints of the log start offsets.',
  ),
  'log.segment.delete.delay.ms': long(
    60_000,
    { min: 0 },
    'Delay before the files of a deleted segment are removed from disk.',
  ),
  'log.index.interval.bytes': int(4096, { min: 0 }, 'Bytes of log between two index entries.'),
  'log.index.size.max.bytes': int(10_485_760, { min: 12 }, 'Maximum size of an index. A full index rolls its segment.'),
  'log.preallocate': boolean(false, 'Whether to preallocate segment files.'),
  'log.flush.interval.messages': long(
    UNLIMITED,
    { min: 1 },
    'Number of records after which a partition is flushed. With 1, records are flushed before they are acknowledged; concurrent appends share one flush.',
  ),
  'log.flush.interval.ms': optionalLong({ min: 0 }, 'Maximum time that records stay unflushed.', [
    'log.flush.scheduler.interval.ms',
  ]),
  'log.flush.scheduler.interval.ms': long(UNLIMITED, { min: 0 }, 'Used as log.flush.interval.ms if that is not set.'),
  'log.cleanup.policy': list(['delete'], 'Cleanup policy of old segments: delete, compact, or both.', [
    'delete',
    'compact',
  ]),
  'log.cleaner.enable': boolean(
    true,
    'Whether to run the log cleaner, which compacts topics with cleanup.policy=compact.',
  ),
  'log.cleaner.min.cleanable.ratio': double(
    0.5,
    { min: 0, max: 1 },
    'Minimum ratio of dirty log to total log for a compaction.',
  ),
  'log.cleaner.min.compaction.lag.ms': long(0, { min: 0 }, 'Minimum time that a record stays uncompacted.'),
  'log.cleaner.max.compaction.lag.ms': long(UNLIMITED, { min: 1 }, 'Maximum time that a record stays uncompacted.'),
  'log.cleaner.delete.retention.ms': long(DAY_MS, { min: 0 }, 'Retention time of tombstones.'),
  'log.cleaner.backoff.ms': long(
    15_000,
    { min: 0 },
    'Time that the log cleaner sleeps when there is nothing to clean.',
  ),
  'log.cleaner.dedupe.buffer.size': long(
    134_217_728,
    { min: 1024 },
    'Maximum memory for the keys of one compaction, at 24 bytes per key.',
  ),
  'log.cleaner.io.buffer.load.factor': double(0.9, { min: 0.1, max: 1 }, 'Maximum load factor of the table of keys.'),
  'log.cleaner.io.max.bytes.per.second': double(
    Number.MAX_VALUE,
    { min: 1 },
    'Maximum rate of reads plus writes of the log cleaner.',
  ),
  'log.message.timestamp.type': oneOf(
    ['CreateTime', 'LogAppendTime'],
    'CreateTime',
    'Whether record timestamps are set by the producer or by the broker.',
  ),
  'log.message.timestamp.before.max.ms': long(
    UNLIMITED,
    { min: 0 },
    'Maximum time that a record timestamp may be behind the clock of the broker.',
  ),
  'log.message.timestamp.after.max.ms': long(
    3_600_000,
    { min: 0 },
    'Maximum time that a record timestamp may be ahead of the clock of the broker.',
  ),
  'seatlog.log.tail.cache.bytes': long(
    33_554_432,
    { min: 0 },
    'Size of the in-memory cache of recent batches, shared by all partitions.',
  ),
  'seatlog.fetch.zero.copy': boolean(
    true,
    'Whether large reads of consumers use sendfile, which needs Linux and a listener without TLS. With false, the broker copies the records and verifies the checksum of each batch that it reads from a file.',
  ),
  'seatlog.log.scrub.bytes.per.second': long(
    8_388_608,
    { min: 0 },
    'Rate at which the checksums of all stored batches are verified in the background; 0 disables that check.',
  ),
  'seatlog.log.scrub.backoff.ms': long(
    60_000,
    { min: 1 },
    'Minimum pause before each pass of the background check. The pause grows to ten times the duration of a pass, up to a day.',
  ),
  'producer.id.expiration.ms': int(
    DAY_MS,
    { min: 1 },
    'Time after which the state of an inactive idempotent producer is removed.',
  ),
} as const;
