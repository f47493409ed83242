import { boolean, int, list, oneOf, optionalString, string } from './value-types.ts';

export const nodeDefinitions = {
  'process.roles': list(['broker', 'controller'], 'Roles of this process: broker, controller, or both.', [
    'broker',
    'controller',
  ]),
  'node.id': int(1, { min: 0 }, 'Id of this node, unique in the cluster.'),
  'broker.rack': optionalString(
    'Rack of this broker, for replica placement and for fetching from the closest replica.',
  ),
  'broker.heartbeat.interval.ms': int(2000, { min: 1 }, 'Interval between heartbeats of a broker to the controller.'),
  'broker.session.timeout.ms': int(
    9000,
    { min: 1 },
    'Time without heartbeats after which the controller fences a broker.',
  ),
  'controlled.shutdown.enable': boolean(true, 'Whether a broker hands over its leaderships before it stops.'),
  'auto.leader.rebalance.enable': boolean(
    true,
    'Whether the controller automatically moves leadership back to the preferred replicas.',
  ),
  'leader.imbalance.check.interval.seconds': int(300, { min: 1 }, 'Interval between checks for leader imbalance.'),
  'leader.imbalance.per.broker.percentage': int(
    10,
    { min: 0 },
    'Percentage of preferred leaderships that a broker may lack before they are moved back to it.',
  ),
  'unclean.leader.election.enable': boolean(
    false,
    'Whether a replica outside the ISR may become leader as a last resort.',
  ),
  'num.partitions': int(1, { min: 1 }, 'Default number of partitions of a new topic.'),
  'default.replication.factor': int(1, { min: 1 }, 'Default replication factor of a new topic.'),
  'auto.create.topics.enable': boolean(true, 'Whether a metadata request for an unknown topic creates it.'),
  'delete.topic.enable': boolean(true, 'Whether topics can be deleted.'),
  'min.insync.replicas': int(1, { min: 1 }, 'Minimum number of in-sync replicas for a write with acks=all.'),
  'cluster.id': optionalString(
    'Id of the cluster, a UUID as 22 characters of base64. If unset, a node that is the only voter generates one at its first start.',
  ),
  'seatlog.http.listener': string(
    '',
    'Address (host:port) of /healthz, /metrics, /state and /events. Empty disables them; port 0 selects a free port.',
  ),
  'seatlog.http.records': boolean(false, 'Whether the HTTP listener serves records, without authentication or ACLs.'),
  'seatlog.classic.listener': string(
    '',
    'Address (host:port) for the classic protocol with five requests. Empty disables it.',
  ),
  'seatlog.log.level': oneOf(['debug', 'info', 'warn', 'error'], 'info', 'Minimum level of log lines.'),
} as const;
