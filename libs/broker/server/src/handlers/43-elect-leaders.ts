/**
 * ElectLeaders 0-2: preferred and unclean elections for the listed partitions, or for all. The response is sent when
 * the elections are committed. Version 0 has no top-level error, so each partition gets it.
 */
import { apis, ErrorCode, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import { electLeaders as decideElections } from '@seatlog/metadata-quorum';
import { defineAdministration } from '../controller/administration.ts';

const TOP_LEVEL_ERROR_FROM = 1;

export const electLeaders = defineAdministration(
  apis.electLeaders,
  ({ metadata, topicCreation }) =>
    (request, { apiVersion }, respond) => {
      const fail = (errorCode: number, message: string | null): void =>
        respond(failedElections(request, apiVersion, errorCode, message));
      metadata.change(
        (image) => decideElections(image, request, topicCreation.schema),
        (outcome) => {
          if (outcome.type === 'failed') return fail(outcome.errorCode, outcome.message);
          const { errorCode, replicaElectionResults } = outcome.response;
          if (errorCode !== ErrorCode.NONE) {
            return fail(errorCode, `Unknown election type ${request.electionType}.`);
          }
          respond({ throttleTimeMs: 0, replicaElectionResults });
        },
      );
    },
);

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
