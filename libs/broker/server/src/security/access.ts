import { AclOperation, AclResourceType } from '@seatlog/kafka-protocol';
import { CLUSTER_RESOURCE_NAME } from '@seatlog/metadata-quorum';
import { OPERATIONS_NOT_REQUESTED } from '../metadata/authorized-operations.ts';
import type { Client, StandardAuthorizer } from './standard-authorizer.ts';

export type Operation = keyof typeof AclOperation;
type ResourceType = keyof typeof AclResourceType;
type OnDenied = (operation: Operation, resourceType: ResourceType, name: string) => void;

/** The permissions of the client of one request. */
export class Access {
  readonly #authorizer: StandardAuthorizer;
  readonly #client: Client;
  readonly #onDenied: OnDenied;

  constructor(authorizer: StandardAuthorizer, client: Client, onDenied: OnDenied) {
    this.#authorizer = authorizer;
    this.#client = client;
    this.#onDenied = onDenied;
  }

  /** Does not report denials. For filtering a listing, and for a permission that has an alternative. */
  get silent(): Access {
    return new Access(this.#authorizer, this.#client, () => {});
  }

  topic(operation: Operation, name: string): boolean {
    return this.#check(operation, 'TOPIC', name);
  }

  group(operation: Operation, groupId: string): boolean {
    return this.#check(operation, 'GROUP', groupId);
  }

  transactionalId(operation: Operation, transactionalId: string): boolean {
    return this.#check(operation, 'TRANSACTIONAL_ID', transactionalId);
  }

  cluster(operation: Operation): boolean {
    return this.#check(operation, 'CLUSTER', CLUSTER_RESOURCE_NAME);
  }

  canWriteAnyTopic(): boolean {
    return this.#authorizer.allowsAnyTopicWrite(this.#client);
  }

  /** Reduces a bit field of supported operations to those that the client may perform (KIP-430). */
  authorizedOperations(
    supported: number | undefined,
    resourceType: ResourceType,
    name = CLUSTER_RESOURCE_NAME,
  ): number {
    if (supported === undefined || supported === OPERATIONS_NOT_REQUESTED) return OPERATIONS_NOT_REQUESTED;
    const allows = (code: number) => this.#authorizer.allows(this.#client, code, AclResourceType[resourceType], name);
    if (!allows(AclOperation.DESCRIBE)) return 0;
    return Object.values(AclOperation)
      .filter(allows)
      .reduce((field, code) => field | (supported & (1 << code)), 0);
  }

  #check(operation: Operation, resourceType: ResourceType, name: string): boolean {
    const isAllowed = this.#authorizer.allows(
      this.#client,
      AclOperation[operation],
      AclResourceType[resourceType],
      name,
    );
    if (!isAllowed) this.#onDenied(operation, resourceType, name);
    return isAllowed;
  }
}
