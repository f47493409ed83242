import { int, list, long } from './value-types.ts';

const HOUR_MS = 3_600_000;

export const quorumDefinitions = {
  'controller.quorum.voters': list<string>(
    [],
    'Voters of the metadata quorum, one or three, each in the form id@host:port. Empty if this node is the only voter.',
  ),
  'controller.listener.names': list<string>([], 'Names of the controller listeners. Only the first one is used.'),
  'controller.quorum.election.timeout.ms': int(
    1000,
    { min: 1 },
    'Time that a candidate waits for votes before it starts a new election.',
  ),
  'controller.quorum.election.backoff.max.ms': int(
    1000,
    { min: 1 },
    'Maximum backoff after an election without a winner.',
  ),
  'controller.quorum.fetch.timeout.ms': int(
    2000,
    { min: 1 },
    'Time without fetches from a majority after which a leader resigns, and time without a response from the leader after which a voter starts an election.',
  ),
  'controller.quorum.request.timeout.ms': int(2000, { min: 1 }, 'Timeout of requests between the nodes of the quorum.'),
  'controller.quorum.retry.backoff.ms': int(
    20,
    { min: 0 },
    'Backoff before a request to another node of the quorum is retried.',
  ),
  'metadata.log.segment.bytes': int(1_073_741_824, { min: 1024 }, 'Segment size of the metadata log.'),
  'metadata.log.max.record.bytes.between.snapshots': long(
    20_971_520,
    { min: 1 },
    'Bytes of the metadata log after which a snapshot is written and the log before it is deleted.',
  ),
  'metadata.log.max.snapshot.interval.ms': long(
    HOUR_MS,
    { min: 0 },
    'Maximum time between snapshots of committed metadata; 0 for unlimited.',
  ),
} as const;
