import { defineRecord, field } from '@seatlog/kafka-protocol';

const { bytes, int32, int8, string, uuid } = field;

export const userScramCredentialRecord = defineRecord({
  name: 'UserScramCredentialRecord',
  apiKey: 11,
  validVersions: '0',
  flexibleVersions: '0+',
  fields: {
    name: string('0+'),
    mechanism: int8('0+'),
    salt: bytes('0+'),
    storedKey: bytes('0+'),
    serverKey: bytes('0+'),
    iterations: int32('0+'),
  },
});

/** The numbers are codes of `AclResourceType`, `AclPatternType`, `AclOperation` and `AclPermissionType`. */
export const accessControlEntryRecord = defineRecord({
  name: 'AccessControlEntryRecord',
  apiKey: 18,
  validVersions: '0',
  flexibleVersions: '0+',
  fields: {
    id: uuid('0+'),
    resourceType: int8('0+'),
    resourceName: string('0+'),
    patternType: int8('0+'),
    principal: string('0+'),
    host: string('0+'),
    operation: int8('0+'),
    permissionType: int8('0+'),
  },
});

export const removeAccessControlEntryRecord = defineRecord({
  name: 'RemoveAccessControlEntryRecord',
  apiKey: 19,
  validVersions: '0',
  flexibleVersions: '0+',
  fields: { id: uuid('0+') },
});

export const removeUserScramCredentialRecord = defineRecord({
  name: 'RemoveUserScramCredentialRecord',
  apiKey: 22,
  validVersions: '0',
  flexibleVersions: '0+',
  fields: { name: string('0+'), mechanism: int8('0+') },
});
