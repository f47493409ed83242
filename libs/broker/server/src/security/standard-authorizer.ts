/**
 * Decides with one set of ACLs, like Kafka's StandardAuthorizer (KIP-801): a matching DENY takes precedence over a
 * matching ALLOW, and everything else is denied.
 */
import { isIPv6, SocketAddress } from 'node:net';
import { AclOperation, AclPatternType, AclPermissionType, AclResourceType } from '@seatlog/kafka-protocol';
import { type Acl, ACL_WILDCARD } from '@seatlog/metadata-quorum';

const { ALL, READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS } = AclOperation;
/** For an operation, the other operations whose ALLOW includes it. */
const IMPLIED_BY: Readonly<Record<number, readonly number[]>> = {
  [DESCRIBE]: [READ, WRITE, DELETE, ALTER],
  [DESCRIBE_CONFIGS]: [ALTER_CONFIGS],
};
const EVERY_USER = 'User:*';

export interface Client {
  readonly principal: string;
  readonly host: string;
}

export class StandardAuthorizer {
  readonly #acls: readonly Acl[];
  readonly #byPattern: ReadonlyMap<string, readonly Acl[]>;
  readonly #prefixLengths: ReadonlySet<number>;
  readonly #allowsIfNoAcl: boolean;

  constructor(acls: Iterable<Acl>, allowsIfNoAcl: boolean) {
    this.#acls = Array.from(acls, (acl) => ({ ...acl, host: canonicalHost(acl.host) }));
    this.#byPattern = Map.groupBy(this.#acls, (acl) => patternKey(acl.resourceType, acl.patternType, acl.resourceName));
    const prefixed = this.#acls.filter(({ patternType }) => patternType === AclPatternType.PREFIXED);
    this.#prefixLengths = new Set(prefixed.map(({ resourceName }) => resourceName.length));
    this.#allowsIfNoAcl = allowsIfNoAcl;
  }

  allows(client: Client, operation: number, resourceType: number, name: string): boolean {
    const acls = this.#aclsOf(resourceType, name);
    if (acls.length === 0) return this.#allowsIfNoAcl;
    const matching = acls.filter((acl) => applies(acl, client, operation));
    return matching.length > 0 && matching.every(({ permissionType }) => permissionType === AclPermissionType.ALLOW);
  }

  /** Returns true if the client may write to at least one topic, which need not exist (KIP-679). */
  allowsAnyTopicWrite(client: Client): boolean {
    // No topic name contains the wildcard, so it represents all names that have no ACLs of their own.
    const names = this.#acls
      .filter((acl) => acl.resourceType === AclResourceType.TOPIC && applies(acl, client, WRITE))
      .map(
        ({ patternType, resourceName }) => resourceName + (patternType === AclPatternType.PREFIXED ? ACL_WILDCARD : ''),
      );
    return [ACL_WILDCARD, ...names].some((name) => this.allows(client, WRITE, AclResourceType.TOPIC, name));
  }

  #aclsOf(resourceType: number, name: string): readonly Acl[] {
    const keys = [name, ACL_WILDCARD].map((literal) => patternKey(resourceType, AclPatternType.LITERAL, literal));
    for (const length of this.#prefixLengths) {
      if (length <= name.length) keys.push(patternKey(resourceType, AclPatternType.PREFIXED, name.slice(0, length)));
    }
    return keys.flatMap((key) => this.#byPattern.get(key) ?? []);
  }
}

function applies(acl: Acl, { principal, host }: Client, operation: number): boolean {
  if (acl.principal !== principal && acl.principal !== EVERY_USER) return false;
  if (acl.host !== host && acl.host !== ACL_WILDCARD) return false;
  if (acl.operation === operation || acl.operation === ALL) return true;
  return acl.permissionType === AclPermissionType.ALLOW && IMPLIED_BY[operation]?.includes(acl.operation) === true;
}

export function patternKey(resourceType: number, patternType: number, name: string): string {
  return `${resourceType}:${patternType}:${name}`;
}

/** Java writes `0:0:0:0:0:0:0:1` where sockets report `::1`. */
function canonicalHost(host: string): string {
  return isIPv6(host) && !host.includes('%') ? new SocketAddress({ address: host, family: 'ipv6' }).address : host;
}
