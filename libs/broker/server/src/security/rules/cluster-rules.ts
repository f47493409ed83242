import { ErrorCode } from '@seatlog/kafka-protocol';
import { failedElections } from '../../handlers/43-elect-leaders.ts';
import type { Operation } from '../access.ts';
import type { Rule, Rules } from './rule.ts';

const error = { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage: 'Cluster authorization failed.' };

export const clusterRules = {
  describeCluster: (request, access) => ({
    request,
    amend: (response) => ({
      ...response,
      clusterAuthorizedOperations: access.authorizedOperations(response.clusterAuthorizedOperations, 'CLUSTER'),
    }),
  }),

  describeLogDirs: requiring('DESCRIBE', () => ({ throttleTimeMs: 0, ...error, results: [] })),
  describeQuorum: requiring('DESCRIBE', () => ({ ...error, topics: [] })),
  describeAcls: requiring('DESCRIBE', () => ({ throttleTimeMs: 0, ...error, resources: [] })),
  describeClientQuotas: requiring('DESCRIBE_CONFIGS', () => ({ throttleTimeMs: 0, ...error, entries: null })),
  describeUserScramCredentials: requiring('DESCRIBE', () => ({ throttleTimeMs: 0, ...error, results: [] })),
  listPartitionReassignments: requiring('DESCRIBE', () => ({ throttleTimeMs: 0, ...error, topics: [] })),

  alterPartitionReassignments: requiring('ALTER', () => ({ throttleTimeMs: 0, ...error, responses: [] })),
  updateFeatures: requiring('ALTER', () => ({ throttleTimeMs: 0, ...error, results: [] })),
  unregisterBroker: requiring('ALTER', () => ({ throttleTimeMs: 0, ...error })),
  createAcls: requiring('ALTER', ({ creations }) => ({ throttleTimeMs: 0, results: creations.map(() => error) })),
  deleteAcls: requiring('ALTER', ({ filters }) => ({
    throttleTimeMs: 0,
    filterResults: filters.map(() => ({ ...error, matchingAcls: [] })),
  })),
  alterUserScramCredentials: requiring('ALTER', ({ deletions, upsertions }) => ({
    throttleTimeMs: 0,
    results: [...deletions, ...upsertions].map(({ name }) => ({ user: name, ...error })),
  })),
  electLeaders: requiring('ALTER', (request, apiVersion) =>
    failedElections(request, apiVersion, error.errorCode, error.errorMessage),
  ),
} satisfies Partial<Rules>;

function requiring<Request, Response>(
  operation: Operation,
  denial: (request: Request, apiVersion: number) => NoInfer<Response>,
): Rule<Request, Response> {
  return (request, access, { apiVersion }) =>
    access.cluster(operation) ? { request } : { response: denial(request, apiVersion) };
}
