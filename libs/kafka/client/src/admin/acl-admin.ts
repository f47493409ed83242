import {
  AclOperation,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  apis,
  ErrorCode,
  nameOfCode,
  type ResponseOf,
} from '@seatlog/kafka-protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { failure, retryItems, retryOne, toOutcome } from '../cluster/item-retries.ts';
import { rejectUnknownOptions, rejectUnknownValue, timeLimitOf } from '../options.ts';
import type { AclBinding, AclFilter, NewAcl } from './security-types.ts';
import type { RequestOptions } from './types.ts';

type DescribedResource = ResponseOf<typeof apis.describeAcls>['resources'][number];
type EncodedAcl = Omit<DescribedResource, 'acls'> & DescribedResource['acls'][number];

const FIELDS = [
  'permissionType',
  'principal',
  'host',
  'operation',
  'resourceType',
  'patternType',
  'resourceName',
] as const;

export async function createAcls(cluster: Cluster, acls: readonly NewAcl[], options: RequestOptions): Promise<void> {
  await retryItems(cluster, acls, timeLimitOf(cluster.settings, options), nameOf, async (pending, timeoutMs) => {
    const creations = pending.map(encodeCreation);
    const connection = await cluster.anyConnection();
    const { results } = await connection.request(apis.createAcls, { creations }, { timeoutMs });
    return results.map((result) => toOutcome(result, 'the ACL was not created'));
  });
}

export async function describeAcls(
  cluster: Cluster,
  filter: AclFilter,
  options: RequestOptions,
): Promise<AclBinding[]> {
  const body = encodeFilter(filter);
  const limit = timeLimitOf(cluster.settings, options);
  const { resources } = await retryOne(cluster, nameOf(filter), limit, async (timeoutMs) => {
    const connection = await cluster.anyConnection();
    const response = await connection.request(apis.describeAcls, body, { timeoutMs });
    return toOutcome(response, 'ACLs cannot be described');
  });
  return resources.flatMap((resource) => resource.acls.map((acl) => decode({ ...resource, ...acl })));
}

export async function deleteAcls(
  cluster: Cluster,
  filters: readonly AclFilter[],
  options: RequestOptions,
): Promise<AclBinding[]> {
  const limit = timeLimitOf(cluster.settings, options);
  const results = await retryItems(cluster, filters, limit, nameOf, async (pending, timeoutMs) => {
    const body = { filters: pending.map(encodeFilter) };
    const connection = await cluster.anyConnection();
    const { filterResults } = await connection.request(apis.deleteAcls, body, { timeoutMs });
    return filterResults.map((result) => {
      const failed = [result, ...result.matchingAcls].find(({ errorCode }) => errorCode !== ErrorCode.NONE);
      if (failed !== undefined) return failure(failed.errorCode, 'ACLs were not deleted', failed.errorMessage);
      return { result: result.matchingAcls };
    });
  });
  return results.flat().map(decode);
}

function encodeCreation(acl: NewAcl) {
  rejectUnknownOptions('ACL', acl, FIELDS);
  return {
    resourceType: codeOf(AclResourceType, 'resourceType', acl.resourceType),
    resourceName: acl.resourceName,
    resourcePatternType: codeOf(AclPatternType, 'patternType', acl.patternType ?? 'LITERAL'),
    principal: acl.principal,
    host: acl.host ?? '*',
    operation: codeOf(AclOperation, 'operation', acl.operation),
    permissionType: codeOf(AclPermissionType, 'permissionType', acl.permissionType ?? 'ALLOW'),
  };
}

function encodeFilter(filter: AclFilter) {
  // A misspelt field would match, and delete, more than intended.
  rejectUnknownOptions('ACL', filter, FIELDS);
  return {
    resourceTypeFilter: codeOf(AclResourceType, 'resourceType', filter.resourceType ?? 'ANY'),
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: codeOf(AclPatternType, 'patternType', filter.patternType ?? 'ANY'),
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: codeOf(AclOperation, 'operation', filter.operation ?? 'ANY'),
    permissionType: codeOf(AclPermissionType, 'permissionType', filter.permissionType ?? 'ANY'),
  };
}

function codeOf<Name extends string>(codes: Readonly<Record<Name, number>>, field: string, name: Name): number {
  rejectUnknownValue('ACL', field, name, Object.keys(codes));
  return codes[name];
}

/** Codes of later Kafka versions become `UNKNOWN`, as in the Java client. */
function decode(acl: EncodedAcl): AclBinding {
  return {
    resourceType: nameOfCode(AclResourceType, acl.resourceType) ?? 'UNKNOWN',
    resourceName: acl.resourceName,
    patternType: nameOfCode(AclPatternType, acl.patternType) ?? 'UNKNOWN',
    principal: acl.principal,
    host: acl.host,
    operation: nameOfCode(AclOperation, acl.operation) ?? 'UNKNOWN',
    permissionType: nameOfCode(AclPermissionType, acl.permissionType) ?? 'UNKNOWN',
  } as AclBinding;
}

function nameOf(filter: AclFilter): string {
  return ['ACL', ...FIELDS.flatMap((field) => filter[field] ?? [])].join(' ');
}
