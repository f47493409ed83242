/**
 * Differences between the responses of Seatlog and Apache Kafka, by scenario and step, with the reason.
 * docs/reference/deviations.md describes those that can affect applications, and internal ones are beside their code:
 * search `libs/broker` for "Unlike Kafka". These responses differ too:
 * - Timestamp limits are checked against the first and the largest timestamp of a batch. Kafka checks each record.
 * - Some malformed batches that Kafka accepts get INVALID_RECORD, because not every client could read them.
 * - If two names in one CreateTopics request collide, such as `a.b` and `a_b`, one fails.
 * - A retry of CreateTopics, CreatePartitions or DeleteTopics succeeds after a lost response. With Kafka, it fails.
 * - A topic is usable as soon as the request that creates it has its response. Kafka's clients may have to retry.
 * - With too few brokers, a Metadata request that would create a topic gets INVALID_REPLICATION_FACTOR. Kafka returns
 *   UNKNOWN_TOPIC_OR_PARTITION.
 * - Metadata and DescribeCluster name the responding broker as the controller, unless it is fenced.
 * - A Fetch that names an unknown partition gets its response at once. Kafka first waits for the other partitions.
 * - A Fetch with a session epoch but no session id counts as a full fetch. Kafka returns FETCH_SESSION_ID_NOT_FOUND.
 * - In a fetch session, the id of a deleted topic gets UNKNOWN_TOPIC_ID. Kafka returns UNKNOWN_TOPIC_OR_PARTITION, or
 *   INCONSISTENT_TOPIC_ID if a new topic has its name.
 * - A follower returns OFFSET_NOT_AVAILABLE for an offset beyond its high watermark. Kafka returns OFFSET_OUT_OF_RANGE.
 * - A returning static member can join a group that has reached `group.max.size`.
 * - A running broker whose registration was removed registers again.
 */
type ReasonsByStep = Readonly<Record<string, string>>;

const NO_QUORUM: ReasonsByStep = Object.fromEntries(
  ['topic', 'partition'].map((what) => [
    `quorum of another ${what}`,
    'the response still contains the quorum and its leader',
  ]),
);

export const knownDifferences: Readonly<Record<string, ReasonsByStep>> = {
  'deleting-topics': {
    'delete one topic by name and by id':
      'the response identifies the topic as its last occurrence does; Kafka returns name and id',
  },
  'topic-metadata': {
    'without id and name': 'the request is rejected with INVALID_REQUEST; Kafka returns UNKNOWN_SERVER_ERROR',
  },
  'cluster-metadata': NO_QUORUM,
  'broken-batches': {
    'bytes after the batch': 'the batch must fill the whole records field; Kafka ignores trailing bytes',
    'an unknown codec': 'the error refers to the codec; Kafka returns UNKNOWN_SERVER_ERROR',
  },
  'broken-compressed-batches': Object.fromEntries(
    ['gzip', 'snappy', 'lz4', 'zstd'].flatMap((codec) => [
      [`${codec}: garbage`, 'rejected with INVALID_RECORD; Kafka returns UNKNOWN_SERVER_ERROR'],
      [`${codec}: a duplicate offset delta`, 'rejected with INVALID_RECORD; Kafka returns UNKNOWN_SERVER_ERROR'],
    ]),
  ),
  'sequenced-batches': {
    'the first again': 'no append time if the topic uses CreateTime; Kafka returns the timestamp of the batch',
    'the last but four again': 'no append time if the topic uses CreateTime; Kafka returns the timestamp of the batch',
  },
  'transactions-version-1': {
    'abort nothing': 'succeeds, because there is nothing to undo; Kafka returns INVALID_TXN_STATE',
  },
  fetching: {
    'as an unknown follower':
      'contains the leader from version 12, the first with a field for it; Kafka from version 16',
    'one partition twice': 'both occurrences get a response; Kafka responds only to the last one',
    'an unknown isolation level': 'treated as read_uncommitted; Kafka returns UNKNOWN_SERVER_ERROR',
  },
  'changing-configs': {
    'an unknown operation': 'the request is rejected with INVALID_REQUEST; Kafka returns UNKNOWN_SERVER_ERROR',
    'a duplicate topic': 'one error per topic, not one per occurrence',
  },
};
