/**
 * ElectLeaders 0-2: preferred and unclean elections for the listed partitions, or for all. The response is sent when
 * the elections are committed. Version 0 has no top-level error, so each partition gets it.
 */
import { apis, ErrorCode, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import { electLeaders as decideElections, type ElectLeadersResponse } from '@seatlog/metadata-quorum';
import { defineAdministration } from '../controller/administration.ts';
import { logReportsOf } from '../controller/unclean-recovery-manager.ts';
import type { Logger } from '../logger.ts';

const TOP_LEVEL_ERROR_FROM = 1;
const MAX_LOGGED_PARTITIONS = 50;

export const electLeaders = defineAdministration(
  apis.electLeaders,
  ({ metadata, topicCreation, log }) =>
    (request, { apiVersion }, respond) => {
      const fail = (errorCode: number, message: string | null): void =>
        respond(failedElections(request, apiVersion, errorCode, message));
      metadata.change(
        (image) => decideElections(image, request, topicCreation.schema, logReportsOf(metadata.term)),
        (outcome) => {
          if (outcome.type === 'failed') return fail(outcome.errorCode, outcome.message);
          const { errorCode, replicaElectionResults } = outcome.response;
          if (errorCode !== ErrorCode.NONE) {
            return fail(errorCode, `Unknown election type ${request.electionType}.`);
          }
          logForcedElections(replicaElectionResults, log);
          respond({ throttleTimeMs: 0, replicaElectionResults });
        },
      );
    },
);

/** Kafka's tool does not print the message of an election that has succeeded. */
function logForcedElections(results: ElectLeadersResponse['replicaElectionResults'], log: Logger): void {
  const forced = results.flatMap(({ topic, partitionResult }) =>
    partitionResult
      .filter(({ errorCode, errorMessage }) => errorCode === ErrorCode.NONE && errorMessage !== null)
      .map(({ partitionId, errorMessage }) => ({ partition: `${topic}-${partitionId}`, result: errorMessage })),
  );
  if (forced.length === 0) return;
  log.warn('An operator forced elections', {
    count: forced.length,
    partitions: forced.slice(0, MAX_LOGGED_PARTITIONS),
  });
}

export function failedElections(
  { topicPartitions }: RequestOf<typeof apis.electLeaders>,
  apiVersion: number,
  errorCode: number,
  errorMessage: string | null,
): ResponseInput<typeof apis.electLeaders> {
  return {
    throttleTimeMs: 0,
    errorCode: apiVersion >= TOP_LEVEL_ERROR_FROM ? errorCode : ErrorCode.NONE,
    replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage })),
    })),
  };
}
