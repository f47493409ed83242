/** Does for Seatlog's brokers what Strimzi's user operator does for Apache Kafka, so that both have the same ACLs. */
import type { Admin, NewAcl } from '@seatlog/kafka-client';
import { parseAllDocuments } from 'yaml';

export interface KafkaUser {
  readonly name: string;
  readonly acls: readonly NewAcl[];
}

interface UserManifest {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly authorization: {
      readonly acls: readonly {
        readonly resource: { readonly type: string; readonly name?: string; readonly patternType?: string };
        readonly operations: readonly string[];
      }[];
    };
  };
}

const constantCase = (text: string): string => text.replaceAll(/\B[A-Z]/g, '_$&').toUpperCase();

/** Reads manifests of Strimzi's kind `KafkaUser`. */
export function parseKafkaUsers(yaml: string): readonly KafkaUser[] {
  return parseAllDocuments(yaml).map((document) => {
    const { metadata, spec } = document.toJS() as UserManifest;
    const acls = spec.authorization.acls.flatMap(({ resource, operations }) =>
      operations.map((operation) => ({
        principal: `User:${metadata.name}`,
        resourceType: constantCase(resource.type),
        resourceName: resource.name ?? 'kafka-cluster',
        patternType: resource.patternType === 'prefix' ? 'PREFIXED' : 'LITERAL',
        operation: constantCase(operation),
      })),
    );
    return { name: metadata.name, acls: acls as NewAcl[] };
  });
}

/** Removes no user and no ACL, because the previous release may still need them. */
export async function createKafkaUsers(
  admin: Admin,
  users: readonly KafkaUser[],
  passwordOf: (name: string) => Promise<string>,
): Promise<void> {
  for (const { name, acls } of users) {
    if (acls.length > 0) await admin.createAcls(acls);
    await admin.alterUserScramCredentials([
      { user: name, mechanism: 'scram-sha-512', password: await passwordOf(name) },
    ]);
  }
}
