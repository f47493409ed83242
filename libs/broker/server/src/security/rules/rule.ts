/**
 * A rule decides which part of a request reaches its handler. It removes the resources that the client may not use, and
 * adds their errors to the response. These errors do not depend on whether a resource with that name exists.
 */
import type { apis, RequestOf, ResponseInput } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '@seatlog/metadata-quorum';
import type { BrokerConfigValues } from '../../config/definitions.ts';
import type { Access } from '../access.ts';

export interface RuleContext {
  readonly apiVersion: number;
  readonly image: MetadataImage;
  readonly values: BrokerConfigValues;
}

type Decision<Request, Response> =
  /** The handler gets `request`, and `amend` changes its response. */
  | {
      readonly request: Request;
      readonly amend?: (response: Response) => Response;
      readonly closesConnection?: boolean;
    }
  /** The handler is not called. */
  | { readonly response: Response }
  | { readonly closesConnection: true };

export type Rule<Request, Response> = (
  request: Request,
  access: Access,
  context: RuleContext,
) => Decision<Request, Response>;

type Apis = typeof apis;

export type Rules = { readonly [Name in keyof Apis]: Rule<RequestOf<Apis[Name]>, ResponseInput<Apis[Name]>> };

export function split<Item>(
  items: readonly Item[],
  isAllowed: (item: Item) => boolean,
): [allowed: Item[], denied: Item[]] {
  const allowed: Item[] = [];
  const denied: Item[] = [];
  for (const item of items) (isAllowed(item) ? allowed : denied).push(item);
  return [allowed, denied];
}

/** Returns an `amend` that appends `errors` to a list of the response. */
export function appending<Response, Key extends keyof Response>(
  key: Key,
  errors: NoInfer<Response[Key]> & readonly unknown[],
): (response: Response) => Response {
  return (response) => ({ ...response, [key]: [...((response[key] ?? []) as readonly unknown[]), ...errors] });
}

/** Returns the topics with `error` for each of their partitions. */
export function partitionErrors<Fields extends { readonly errorCode: number }>(
  topics: readonly { readonly name: string; readonly partitions: readonly { readonly partitionIndex: number }[] }[],
  error: Fields,
) {
  return topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...error })),
  }));
}
