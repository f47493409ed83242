import type { Api } from '@seatlog/kafka-protocol';
import type { PeerOutcome } from '../network/peer-channel.ts';

/**
 * `done` is called exactly once and never before `send` returns. After `failed`, the request may or may not have been
 * executed. `wasRetried` is true if an earlier attempt may have been executed as well.
 */
export interface ControllerRequests {
  send<Response extends object, RequestIn>(
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
    options: { readonly timeoutMs: number },
    done: (outcome: PeerOutcome<Response>, wasRetried?: boolean) => void,
  ): void;
}
