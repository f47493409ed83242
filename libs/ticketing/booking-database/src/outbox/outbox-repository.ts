import { repositoryOf } from '../connection/repository-of.ts';
import {
  allowForAppendTime,
  claimOutbox,
  deleteFromOutbox,
  isOutboxEmpty,
  outboxBacklog,
  postponeOutbox,
  renewOutboxClaims,
  unexplainedBacklog,
} from './outbox.ts';

/** Messages that wait for the relay. */
export class OutboxRepository extends repositoryOf({
  allowForAppendTime,
  claimOutbox,
  renewOutboxClaims,
  deleteFromOutbox,
  postponeOutbox,
  isOutboxEmpty,
  outboxBacklog,
  unexplainedBacklog,
}) {}
