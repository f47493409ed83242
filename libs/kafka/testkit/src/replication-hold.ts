/** Separates the requests between brokers from those of clients, and can keep followers from receiving records. */
import type { InterceptedRequest, RequestInterceptor } from '@seatlog/broker-server/embedded';
import { apis, type RequestOf } from '@seatlog/kafka-protocol';
import { CLIENT_LISTENER } from './broker-settings.ts';

export class ReplicationHold {
  /** Responses to followers, by the node that owes them. Null unless replication is held. */
  #held: { readonly nodeId: number; readonly send: () => void }[] | null = null;

  hold(): void {
    this.#held ??= [];
  }

  /** The responses of the node `except` are lost. */
  release(except?: number): void {
    const held = this.#held ?? [];
    this.#held = null;
    for (const { nodeId, send } of held) if (nodeId !== except) send();
  }

  /** Only the requests of clients reach `hooks`. */
  interceptor(nodeId: number, hooks: RequestInterceptor): RequestInterceptor {
    return (request) => {
      if (request.context.listenerName !== CLIENT_LISTENER) request.handle(request.respond);
      else if (!isFollowerFetch(request)) hooks(request);
      else {
        // The response is held, not the request, because a fetch may be waiting at the leader already.
        request.handle((response) => {
          if (this.#held === null) request.respond(response);
          else this.#held.push({ nodeId, send: () => request.respond(response) });
        });
      }
    };
  }
}

function isFollowerFetch({ api, body }: InterceptedRequest): boolean {
  if (api.key !== apis.fetch.key) return false;
  const { replicaId, replicaState } = body as RequestOf<typeof apis.fetch>;
  return Math.max(replicaId, replicaState.replicaId) >= 0;
}
