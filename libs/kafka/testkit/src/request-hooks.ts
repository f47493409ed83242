import type { InterceptedRequest, RequestInterceptor } from '@seatlog/broker-server/embedded';
import {
  apis,
  ErrorCode,
  type ErrorName,
  FINAL_FETCH_EPOCH,
  isIncrementalFetch,
  type RequestOf,
} from '@seatlog/kafka-protocol';
import type { Timers } from '@seatlog/runtime';
import { errorResponse, withTopicErrors } from './error-response.ts';

/** Name of an API in the protocol library: `produce`, `fetch`, `joinGroup`, ... */
export type ApiName = keyof typeof apis;
export type HookedRequest<Name extends ApiName> = RequestOf<(typeof apis)[Name]>;

interface HookResultOptions {
  /** Delay of the response, or of the disconnect, in milliseconds. */
  readonly delayMs?: number;
  /** Maximum number of requests that get this result; later requests pass. Default: unlimited. */
  readonly times?: number;
}

/**
 * - `pass` (or undefined): the broker handles the request.
 * - `fail`: the broker does not handle the request. Every topic and partition in it gets this error. (Metadata
 *   responses still list the brokers.)
 * - `dropConnection: 'before'`: closes the connection without handling the request. `'after'`: handles the request,
 *   then closes the connection instead of responding.
 * - `delayMs` alone: the broker handles the request immediately, but responds later.
 */
export type HookResult =
  | 'pass'
  | ({ readonly fail: ErrorName } & HookResultOptions)
  | ({ readonly dropConnection: 'before' | 'after' } & HookResultOptions)
  | (HookResultOptions & { readonly delayMs: number });

export interface HookContext {
  readonly nodeId: number;
  readonly apiVersion: number;
  readonly clientId: string | null;
  /** 1-based count of the requests that this hook has seen. */
  readonly count: number;
}

/**
 * Decides what happens to a request. Its byte fields (Produce: `records`) are only valid until the hook returns. If
 * the hook throws, for example because an assertion failed, the connection is closed, and the next `advance`, `waitFor`
 * or `close` of the cluster rejects with that error.
 */
export type RequestHook<Name extends ApiName> = (
  request: HookedRequest<Name>,
  context: HookContext,
) => HookResult | undefined;

type UntypedHook = (request: unknown, context: HookContext) => HookResult | undefined;
type Intervention = Exclude<HookResult, 'pass'>;

interface Hook {
  readonly apiKey: number;
  readonly run: UntypedHook;
  requestCount: number;
  interventionCount: number;
}

const DISCONNECT_REASON = 'closed by a request hook of the test kit';

export class RequestHooks {
  readonly #unhookedClient: string;
  readonly #onError: (error: unknown) => void;
  #hooks: readonly Hook[] = [];

  /** Requests of `unhookedClient` bypass all hooks. `onError` is called with the errors that hooks throw. */
  constructor(unhookedClient: string, onError: (error: unknown) => void) {
    this.#unhookedClient = unhookedClient;
    this.#onError = onError;
  }

  add<Name extends ApiName>(api: Name, hook: RequestHook<Name> | HookResult): () => void {
    // Safe cast, because the hook is only called with requests of this API.
    const run = typeof hook === 'function' ? (hook as UntypedHook) : () => hook;
    const added: Hook = { apiKey: apis[api].key, run, requestCount: 0, interventionCount: 0 };
    this.#hooks = [...this.#hooks, added];
    return () => {
      this.#hooks = this.#hooks.filter((other) => other !== added);
    };
  }

  interceptor(nodeId: number, timers: Timers): RequestInterceptor {
    return (request) => {
      // Hooks see and fail the partitions that a request lists. So there are no sessions while fetches have a hook.
      if (request.api.key === apis.fetch.key && this.#hooks.some(({ apiKey }) => apiKey === apis.fetch.key)) {
        const body = request.body as HookedRequest<'fetch'>;
        if (isIncrementalFetch(body)) {
          request.respond({ errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH, responses: [] });
          return;
        }
        Object.assign(body, { sessionEpoch: FINAL_FETCH_EPOCH });
      }
      const intervention = this.#intervene(request, nodeId);
      if (intervention === null) request.handle(request.respond);
      else applyIntervention(request, intervention, timers);
    };
  }

  #intervene(request: InterceptedRequest, nodeId: number): Intervention | null {
    try {
      return this.#runHooks(request, nodeId);
    } catch (error) {
      this.#onError(error);
      return { dropConnection: 'before' };
    }
  }

  #runHooks({ api, body, context }: InterceptedRequest, nodeId: number): Intervention | null {
    const { apiVersion, clientId } = context;
    if (clientId === this.#unhookedClient) return null;
    for (const hook of this.#hooks) {
      if (hook.apiKey !== api.key) continue;
      hook.requestCount += 1;
      const intervention = hook.run(body, { nodeId, apiVersion, clientId, count: hook.requestCount }) ?? 'pass';
      if (intervention === 'pass' || hook.interventionCount >= (intervention.times ?? Number.POSITIVE_INFINITY))
        continue;
      hook.interventionCount += 1;
      return intervention;
    }
    return null;
  }
}

function applyIntervention(request: InterceptedRequest, intervention: Intervention, timers: Timers): void {
  const { respond } = request;
  const { delayMs } = intervention;
  const later = (action: () => void): void => {
    if (delayMs === undefined) action();
    else timers.schedule(delayMs, action);
  };
  const drop = (): void =>
    later(() => {
      request.context.closeConnection(DISCONNECT_REASON);
      respond(null);
    });
  if ('fail' in intervention)
    respondWithError(request, ErrorCode[intervention.fail], (response) => later(() => respond(response)), drop);
  else if (!('dropConnection' in intervention)) request.handle((response) => later(() => respond(response)));
  else if (intervention.dropConnection === 'before') drop();
  else request.handle(drop);
}

function respondWithError(
  request: InterceptedRequest,
  errorCode: number,
  respond: (response: object | null) => void,
  drop: () => void,
): void {
  const { api, body, context } = request;
  const values = body as Readonly<Record<string, unknown>>;
  // With acks=0 there is no response, so Kafka reports an error by closing the connection.
  if (api.key === apis.produce.key && values['acks'] === 0) drop();
  // The response must list the brokers, because the client could not retry without them.
  else if (api.key === apis.metadata.key) {
    request.handle((response) => respond(response === null ? null : withTopicErrors(response, errorCode)));
  } else respond(errorResponse(api, context.apiVersion, values, errorCode));
}
