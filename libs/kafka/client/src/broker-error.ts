import { errorByCode } from '@seatlog/kafka-protocol';
import { KafkaClientError, type WriteOutcome } from './errors.ts';

export interface BrokerErrorContext {
  /** Beginning of the error message, for example "topic orders was not created". */
  readonly summary: string;
  readonly message?: string | null | undefined;
  readonly outcome?: WriteOutcome | undefined;
}

const HINTS: Readonly<Record<string, string>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 'create the topic first, or check its name',
  INVALID_TOPIC_EXCEPTION: 'use a name of at most 249 letters, digits, dots, underscores and hyphens',
  COORDINATOR_NOT_AVAILABLE:
    'if this lasts, check that enough brokers run for offsets.topic.replication.factor and transaction.state.log.replication.factor',
  TOPIC_ALREADY_EXISTS: 'use ifNotExists, or another name',
  MESSAGE_TOO_LARGE: "send smaller records or batches, or raise the topic's max.message.bytes",
  NOT_ENOUGH_REPLICAS: 'fewer replicas are in sync than min.insync.replicas requires: check the brokers',
  NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    'the records were written to fewer replicas than min.insync.replicas requires: check the brokers',
  NON_EMPTY_GROUP: 'stop the members of the group first',
  REBALANCE_IN_PROGRESS:
    'the partition moves to another member: stop processing the batch; it is consumed again from the last committed offset',
  ILLEGAL_GENERATION: 'the group rebalanced without this member: stop processing the batch',
  UNKNOWN_MEMBER_ID: 'the group has removed this member: stop processing the batch',
  INCONSISTENT_GROUP_PROTOCOL:
    'other members of the group use other assignors: offer one of theirs, or stop them and wait until their sessions have expired',
  FENCED_INSTANCE_ID: 'another process uses the same groupInstanceId: use a different one for each process',
  PRODUCER_FENCED: 'another producer uses the same transactionalId: close this one',
  INVALID_PRODUCER_ID_MAPPING:
    'the transactional id has expired, or a former coordinator has responded: create a new producer',
  INVALID_TRANSACTION_TIMEOUT: "choose a transactionTimeoutMs within the broker's transaction.max.timeout.ms",
  INVALID_SESSION_TIMEOUT: "choose a sessionTimeoutMs within the broker's group.min/max.session.timeout.ms",
  SECURITY_DISABLED: 'set authorizer.class.name on all brokers and controllers',
  CLUSTER_AUTHORIZATION_FAILED: 'grant the principal this operation on the cluster, or use a super user',
  GROUP_AUTHORIZATION_FAILED: 'grant the principal access to the group',
  TOPIC_AUTHORIZATION_FAILED: 'grant the principal access to the topic',
};

export function brokerError(code: number, context: BrokerErrorContext): KafkaClientError {
  const { name, message, retriable } = errorByCode(code);
  const detail = context.message ?? message;
  return new KafkaClientError(name, `${context.summary}: ${name}${detail === '' ? '' : ` (${detail})`}`, {
    retriable,
    hint: HINTS[name] ?? (retriable ? 'retry later' : "see this error code in Kafka's protocol documentation"),
    outcome: context.outcome,
  });
}
