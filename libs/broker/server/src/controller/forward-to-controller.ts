/**
 * Forwards admin requests from a broker's listener to the active controller, in an Envelope with the client's request
 * header. The client gets the controller's response once this broker has applied the change, or after a maximum delay.
 *
 * While no controller can be reached, the request is retried until its timeout. Then each topic or resource gets
 * REQUEST_TIMED_OUT, and the request may or may not have been executed. If the client repeats such a request, or one
 * whose connection closed before the response, it gets the response of the first execution.
 */
import { isIPv4 } from 'node:net';
import { type Api, apis, decodeResponse, encodeRequest, ErrorCode } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '@seatlog/metadata-quorum';
import type { Clock, Timers } from '@seatlog/runtime';
import { silentLogger } from '../logger.ts';
import type { HandlerDefinition, RequestContext } from '../requests/handler.ts';
import type { MetadataService } from '../metadata/metadata-service.ts';
import type { AdministrationDefinition, AdministrationServices } from './administration.ts';
import { MAX_VISIBILITY_DELAY_MS, visibilityCheck, waitUntilVisible } from './metadata-visibility.ts';
import type { ControllerRequests } from './controller-requests.ts';
import { hasError } from './response-errors.ts';
import { UnconfirmedRequests } from './unconfirmed-requests.ts';

/** For requests without a timeout field. */
const DEFAULT_TIMEOUT_MS = 60_000;
/** Lower bound for the client's timeout, so that the request can be sent and completed at all. */
const MIN_TIMEOUT_MS = 1000;
const SIZE_BYTES = 4;

export interface ForwardingServices extends AdministrationServices {
  readonly controllerChannel: ControllerRequests;
  readonly clock: Clock;
  readonly timers: Timers;
}

/** Type erasure is safe, as in the router: the handler and the API come from one definition. */
type UntypedApi = Api<unknown, object, object, never>;

export function forwardToController(definition: AdministrationDefinition): HandlerDefinition<ForwardingServices> {
  const api: UntypedApi = definition.api as UntypedApi;
  return {
    api,
    pipelined: false,
    create: (services) => {
      const { metadata, timers } = services;
      const unconfirmed = new UnconfirmedRequests(services.clock);
      return (request, context, respond) => {
        const attempt = unconfirmed.begin(request as object, context, metadata.image);
        const { before } = attempt;
        const fail = (errorCode: number, message: string): void => {
          const failing = withMetadata(services, before, (_decide, done) =>
            done({ type: 'failed', errorCode, message }),
          );
          definition.create(failing)(request, context, respond);
        };
        services.controllerChannel.send(
          apis.envelope,
          apis.envelope.maxVersion,
          envelopeOf(api, request as object, context),
          { timeoutMs: timeoutOf(request) },
          (outcome, wasRetried = false) => {
            if (outcome.type === 'failed') {
              attempt.hasTimedOut = true;
              return fail(ErrorCode.REQUEST_TIMED_OUT, `No controller responded in time: ${outcome.reason}.`);
            }
            const { errorCode, responseData } = outcome.response;
            if (errorCode === ErrorCode.UNSUPPORTED_VERSION) {
              return context.closeConnection(
                `the controller does not support ${api.name} version ${context.apiVersion}`,
              );
            }
            if (errorCode !== ErrorCode.NONE || responseData === null) {
              return fail(
                ErrorCode.UNKNOWN_SERVER_ERROR,
                `The controller rejected the request with error ${errorCode}.`,
              );
            }
            const { body } = decodeResponse(api, context.apiVersion, responseData);
            const isRepeated = (wasRetried || attempt.isRetry) && hasError(body);
            const first = isRepeated ? firstResponse(definition, services, request, context, before) : body;
            const isVisible = visibilityCheck(api.key, request, first, before);
            return waitUntilVisible(metadata, timers, isVisible, MAX_VISIBILITY_DELAY_MS, () => {
              unconfirmed.end(request as object, context);
              const wasExecuted = isRepeated && isVisible?.(metadata.image) === true;
              respond(wasExecuted ? withTopicIds(first, metadata.image) : body);
            });
          },
        );
      };
    },
  };
}

function envelopeOf(api: UntypedApi, request: object, context: RequestContext) {
  const { apiVersion, correlationId, clientId, clientHost } = context;
  const frame = Buffer.concat(encodeRequest(api, apiVersion, correlationId, clientId, request));
  return {
    requestData: frame.subarray(SIZE_BYTES),
    requestPrincipal: null,
    clientHostAddress: addressBytes(clientHost),
  };
}

/** Omits IPv6 addresses, because the controller uses the address only in its log. */
function addressBytes(host: string): Uint8Array {
  return Uint8Array.from(isIPv4(host) ? host.split('.').map(Number) : []);
}

function timeoutOf(request: unknown): number {
  const requested =
    typeof request === 'object' && request !== null && 'timeoutMs' in request ? request.timeoutMs : null;
  return typeof requested === 'number' ? Math.max(requested, MIN_TIMEOUT_MS) : DEFAULT_TIMEOUT_MS;
}

/**
 * Returns the response that a request would have had before any of its attempts was executed. The errors of a repeated
 * request, such as TOPIC_ALREADY_EXISTS, may be caused by its own first attempt.
 */
function firstResponse(
  definition: AdministrationDefinition,
  services: ForwardingServices,
  request: unknown,
  context: RequestContext,
  before: MetadataImage,
): object {
  let response: object = {};
  const repeating = withMetadata(services, before, (decide, done) =>
    done({ type: 'committed', response: decide(before).response }),
  );
  definition.create(repeating)(request, context, (result) => {
    response = result ?? {};
  });
  return response;
}

/** A new decision has new topic ids. */
function withTopicIds(response: object, image: MetadataImage): object {
  if (!('topics' in response) || !Array.isArray(response.topics)) return response;
  const topics = (response.topics as { readonly name: string; readonly topicId?: string }[]).map((topic) => ({
    ...topic,
    topicId: image.topics.get(topic.name)?.id ?? topic.topicId,
  }));
  return { ...response, topics };
}

/** Lets the API's own handler build a response without changing the metadata. */
function withMetadata(
  { config, topicCreation, metadata }: ForwardingServices,
  image: MetadataImage,
  change: MetadataService['change'],
): AdministrationServices {
  const { controllerId, clusterId, nodeId } = metadata;
  return {
    config,
    topicCreation,
    log: silentLogger,
    metadata: { image, controllerId, clusterId, nodeId, subscribe: () => () => {}, change },
  };
}
