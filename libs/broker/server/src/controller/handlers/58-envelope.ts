/**
 * Envelope 0: a client request forwarded by a broker. The inner request is handled as if the client had sent it here,
 * and its response is returned with the header that the client expects.
 *
 * The envelope's own error code is for the broker:
 * - NOT_CONTROLLER, also if the inner response contains it: the broker finds the new controller and retries.
 * - UNSUPPORTED_VERSION
 * - INVALID_REQUEST, if the inner request is malformed or not an admin request.
 */
import {
  type Api,
  apis,
  decodeRequestBody,
  decodeRequestHeader,
  encodeResponse,
  ErrorCode,
  ProtocolError,
  type RequestHeader,
} from '@seatlog/kafka-protocol';
import { defineControllerHandler, type Handler, type RequestContext } from '../../requests/handler.ts';
import { administrationHandlers } from '../administration-handlers.ts';
import { hasError } from '../response-errors.ts';

/** Type erasure is safe, as in the router: the handler and the API come from one definition. */
type UntypedApi = Api<unknown, unknown, never, object>;

interface Route {
  readonly api: UntypedApi;
  readonly handle: Handler<unknown, object>;
}

const SIZE_BYTES = 4;
const IPV4_BYTES = 4;

export const envelope = defineControllerHandler(apis.envelope, (services) => {
  const routes = new Map<number, Route>(
    administrationHandlers.map(({ api, create }) => [api.key, { api, handle: create(services) }]),
  );
  return ({ requestData, clientHostAddress }, context, respond) => {
    const fail = (errorCode: number): void => respond({ responseData: null, errorCode });
    if (services.metadata.term === null) return fail(ErrorCode.NOT_CONTROLLER);
    try {
      const header = decodeRequestHeader(requestData);
      const route = routes.get(header.apiKey);
      if (route === undefined) return fail(ErrorCode.INVALID_REQUEST);
      if (!header.isSupported) return fail(ErrorCode.UNSUPPORTED_VERSION);
      const body = decodeRequestBody(route.api, header, requestData);
      route.handle(body, innerContext(context, header, hostText(clientHostAddress)), (response) => {
        if (response === null) return fail(ErrorCode.UNKNOWN_SERVER_ERROR);
        if (hasError(response, (errorCode) => errorCode === ErrorCode.NOT_CONTROLLER))
          return fail(ErrorCode.NOT_CONTROLLER);
        respond({ responseData: responseBytes(route.api, header, response), errorCode: ErrorCode.NONE });
      });
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      fail(ErrorCode.INVALID_REQUEST);
    }
  };
});

/** Encodes header and body, without the size prefix. */
function responseBytes(api: UntypedApi, header: RequestHeader, response: object): Uint8Array {
  const frame = Buffer.concat(encodeResponse(api, header.apiVersion, header.correlationId, response));
  return frame.subarray(SIZE_BYTES);
}

function innerContext(
  outer: RequestContext,
  { apiKey, apiVersion, correlationId, clientId }: RequestHeader,
  clientHost: string,
): RequestContext {
  return {
    apiKey,
    apiVersion,
    correlationId,
    clientId,
    clientHost,
    listenerName: outer.listenerName,
    isConnected: () => outer.isConnected(),
    onDisconnect: (action) => outer.onDisconnect(action),
    onSent: (action) => outer.onSent(action),
    closeConnection: (reason) => outer.closeConnection(reason),
  };
}

function hostText(address: Uint8Array): string {
  if (address.length === IPV4_BYTES) return address.join('.');
  return Buffer.from(address)
    .toString('hex')
    .replace(/(.{4})(?=.)/g, '$1:');
}
