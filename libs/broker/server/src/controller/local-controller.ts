/**
 * Calls the controller of this process without a socket. Requests and responses still pass through their codecs, so
 * that the result is the same as with a remote controller.
 */
import { type Api, ByteReader, ByteWriter, ErrorCode } from '@seatlog/kafka-protocol';
import type { Handler, RequestContext } from '../requests/handler.ts';
import type { PeerOutcome } from '../network/peer-channel.ts';
import type { ControllerServices } from '../raft/controller-services.ts';
import { controllerHandlers } from './handlers/index.ts';

export class LocalController {
  readonly #handlers: ReadonlyMap<number, Handler<unknown, object>>;

  constructor(services: ControllerServices) {
    this.#handlers = new Map(controllerHandlers.map(({ api, create }) => [api.key, create(services)]));
  }

  /** `done` may be called synchronously. */
  send<Response, RequestIn, ResponseIn>(
    api: Api<unknown, Response, RequestIn, ResponseIn>,
    version: number,
    body: RequestIn,
    done: (outcome: PeerOutcome<Response>) => void,
  ): void {
    const handle = this.#handlers.get(api.key);
    if (handle === undefined) throw new Error(`${api.name} is not served by controllers`);
    const request = new ByteWriter();
    api.writeRequest(request, version, body);
    handle(api.readRequest(new ByteReader(request.toBytes()), version), contextOf(api.key, version), (result) => {
      const response = new ByteWriter();
      // The cast is safe: the handler belongs to this `api`.
      api.writeResponse(response, version, (result ?? { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }) as ResponseIn);
      done({ type: 'response', response: api.readResponse(new ByteReader(response.toBytes()), version) });
    });
  }
}

function contextOf(apiKey: number, apiVersion: number): RequestContext {
  return {
    apiKey,
    apiVersion,
    correlationId: 0,
    clientId: null,
    listenerName: '',
    clientHost: '127.0.0.1',
    isConnected: () => true,
    onDisconnect: () => {},
    onSent: () => {},
    closeConnection: () => {},
  };
}
