import { int, list, long, optionalString, UNLIMITED } from './value-types.ts';

export const networkDefinitions = {
  listeners: list<string>(
    ['PLAINTEXT://:9092'],
    'Listeners, each in the form NAME://host:port. An empty host binds all interfaces; port 0 selects a free port.',
  ),
  'advertised.listeners': list<string>(
    [],
    'Listeners that are advertised to clients. Defaults to the value of listeners.',
  ),
  'listener.security.protocol.map': list<string>(
    ['PLAINTEXT:PLAINTEXT', 'CONTROLLER:PLAINTEXT'],
    'Security protocol of each listener name.',
  ),
  'inter.broker.listener.name': optionalString('Listener for the communication between brokers.'),
  'socket.request.max.bytes': int(
    104_857_600,
    { min: 1 },
    'Maximum size of a request. A larger request closes the connection.',
  ),
  // Kafka's default is 50. Here the event loop accepts connections between its other work, and the 51st connection of
  // a burst would retry only after a second.
  'socket.listen.backlog.size': int(511, { min: 1 }, 'Maximum number of connections that wait to be accepted.'),
  'connections.max.idle.ms': long(600_000, { min: 1 }, 'Idle time after which a connection is closed.'),
  'max.connections': int(
    2_147_483_647,
    { min: 1 },
    'Maximum number of connections of this broker. Further connections are closed immediately.',
  ),
  'max.connections.per.ip': int(2_147_483_647, { min: 1 }, 'Maximum number of connections from one IP address.'),
  'queued.max.requests': int(
    500,
    { min: 1 },
    'Maximum number of queued requests per connection. At this limit the broker stops reading from the socket.',
  ),
  'request.timeout.ms': int(30_000, { min: 1 }, 'Timeout of requests to other nodes.'),
  'fetch.max.bytes': int(57_671_680, { min: 1024 }, 'Maximum size of the record batches in a Fetch response.'),
  'max.incremental.fetch.session.cache.slots': int(
    1000,
    { min: 0 },
    'Maximum number of fetch sessions. A client that gets none lists all its partitions in each request.',
  ),
  'seatlog.fetch.session.cache.partitions': int(
    200_000,
    { min: 0 },
    'Maximum number of partitions in all fetch sessions together.',
  ),
  'seatlog.frame.timeout.ms': int(
    30_000,
    { min: 1 },
    'Maximum time from the first to the last byte of a request, and for the authentication of a connection.',
  ),
  'seatlog.connection.receive.buffer.bytes': long(
    4_194_304,
    { min: 1024, max: UNLIMITED },
    'Maximum bytes of queued and running requests per connection. At this limit the broker stops reading from the socket.',
  ),
  'seatlog.send.buffer.total.bytes': long(
    268_435_456,
    { min: 1024, max: UNLIMITED },
    'Unsent response bytes of all connections above which a Fetch response contains only one batch.',
  ),
  'seatlog.connection.send.buffer.bytes': long(
    16_777_216,
    { min: 1024, max: UNLIMITED },
    'Unsent response bytes of a connection above which its requests are not processed.',
  ),
} as const;
