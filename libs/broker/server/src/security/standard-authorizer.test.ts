import { AclOperation, AclPatternType, AclPermissionType, AclResourceType } from '@seatlog/kafka-protocol';
import type { Acl } from '@seatlog/metadata-quorum';
import { describe, expect, it } from 'vitest';
import { StandardAuthorizer } from './standard-authorizer.ts';

const { ALL, READ, WRITE, CREATE, DESCRIBE } = AclOperation;
const alice = { principal: 'User:alice', host: '::1' };
const deny = { permissionType: AclPermissionType.DENY };
const prefix = (resourceName: string) => ({ resourceName, patternType: AclPatternType.PREFIXED });

function authorizer(acls: readonly Partial<Acl>[], allowsIfNoAcl = false): StandardAuthorizer {
  const base = {
    resourceType: AclResourceType.TOPIC,
    resourceName: 'seats',
    patternType: AclPatternType.LITERAL,
    principal: alice.principal,
    host: '*',
    operation: ALL,
    permissionType: AclPermissionType.ALLOW,
  };
  return new StandardAuthorizer(
    acls.map((acl) => ({ ...base, ...acl })),
    allowsIfNoAcl,
  );
}

describe('StandardAuthorizer', () => {
  it.each<[string, boolean, Partial<Acl>[]]>([
    ['no ACL', false, []],
    ['an operation that implies it', true, [{ operation: READ }]],
    ['another operation', false, [{ operation: CREATE }]],
    ['another user', false, [{ principal: 'User:bob' }]],
    ['another host', false, [{ host: '::2' }]],
    ['another resource type', false, [{ resourceType: AclResourceType.GROUP }]],
    ["the host in Java's form", true, [{ host: '0:0:0:0:0:0:0:1' }]],
    ['wildcards', true, [{ principal: 'User:*', resourceName: '*' }]],
    ['the whole name as a prefix', true, [prefix('seats')]],
    ['other prefixes', false, [prefix('seats-'), prefix('*'), { resourceName: 'se' }]],
    ['a DENY of a prefix', false, [{}, { ...prefix('se'), ...deny }]],
    ['a DENY of READ', true, [{}, { operation: READ, ...deny }]],
  ])('S3: DESCRIBE with %s is allowed: %s', (_, isAllowed, acls) => {
    expect(authorizer(acls).allows(alice, DESCRIBE, AclResourceType.TOPIC, 'seats')).toBe(isAllowed);
  });

  it('S3: applies allow.everyone.if.no.acl.found only to resources without any ACL', () => {
    const open = authorizer([{ principal: 'User:bob' }], true);
    expect(open.allows(alice, WRITE, AclResourceType.TOPIC, 'other')).toBe(true);
    expect(open.allows(alice, WRITE, AclResourceType.TOPIC, 'seats')).toBe(false);
  });

  it('finds out whether any topic is writable', () => {
    expect(authorizer([prefix('seats'), deny]).allowsAnyTopicWrite(alice)).toBe(true);
    expect(authorizer([prefix('seats'), { ...prefix('se'), ...deny }]).allowsAnyTopicWrite(alice)).toBe(false);
  });
});
