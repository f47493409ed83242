/** Invariants of single requests, which the logs alone do not show. */
import assert from 'node:assert/strict';
import { apis, ErrorCode, type RequestOf, type ResponseOf } from '@seatlog/kafka-protocol';
import { GROUP_OFFSETS_TOPIC } from '@seatlog/metadata-quorum';
import type { InterceptedRequest } from '../../requests/request-interceptor.ts';
import type { ClusterChecker } from './cluster-checker.ts';
import { isBelowMinIsr } from './partition-checker.ts';
import { PARTITIONS, TOPIC } from './profile.ts';

type Handle = InterceptedRequest['handle'];

/** The value of a committed offset begins with its version. */
const OFFSET_POSITION = 2;

export function withChecks(checker: ClusterChecker, broker: number, request: InterceptedRequest): InterceptedRequest {
  if (request.api === apis.produce) return { ...request, handle: checkedProduce(checker, broker, request) };
  return request.api === apis.offsetCommit ? { ...request, handle: checkedCommit(checker, request) } : request;
}

/** R17: nothing is written with acks=all while the ISR is below its minimum. */
function checkedProduce(checker: ClusterChecker, broker: number, request: InterceptedRequest): Handle {
  const { acks } = request.body as RequestOf<typeof apis.produce>;
  return (respond) => {
    const refusing = PARTITIONS.flatMap((index) => checker.replica(broker, TOPIC, index) ?? []).filter(isBelowMinIsr);
    const ends = (): string => refusing.map(({ log }) => log.nextAppendOffset).join();
    const before = ends();
    request.handle(respond);
    checker.attempt(() =>
      assert(
        acks !== -1 || ends() === before,
        `nothing is written with acks=all below min.insync.replicas: broker ${broker}`,
      ),
    );
  };
}

/** F28: an offset of a group is acknowledged only when its record is committed. */
function checkedCommit(checker: ClusterChecker, request: InterceptedRequest): Handle {
  const { topics } = request.body as RequestOf<typeof apis.offsetCommit>;
  const expectCommitted = (offset: number): void => {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64BE(BigInt(offset));
    checker.checkSoon(`${GROUP_OFFSETS_TOPIC}-0`, ({ history }) => {
      const isCommitted = history
        .values()
        .some(({ value }) => value.startsWith(bytes.toString('latin1'), OFFSET_POSITION));
      assert(isCommitted, `acknowledged offsets of a group are committed: ${offset}`);
    });
  };
  return (respond) =>
    request.handle((response) => {
      const results = (response as ResponseOf<typeof apis.offsetCommit>).topics[0]?.partitions;
      for (const [index, { committedOffset }] of (topics[0]?.partitions ?? []).entries()) {
        if (results?.[index]?.errorCode === ErrorCode.NONE) expectCommitted(committedOffset);
      }
      respond(response);
    });
}
