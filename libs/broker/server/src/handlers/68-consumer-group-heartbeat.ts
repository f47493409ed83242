/**
 * ConsumerGroupHeartbeat: joins a group with the consumer protocol, returns the member's assignment, or leaves the group
 * (KIP-848). In version 0 the broker generates the member id. Version 1 adds subscriptions by regular expression, which
 * are resolved here whenever topics or ACLs have changed.
 */
import type { GroupRequestBody } from '@seatlog/group-coordinator';
import { apis, ErrorCode, type RequestOf } from '@seatlog/kafka-protocol';
import { randomUuid } from '@seatlog/metadata-quorum';
import { isConsumerProtocolEnabled } from '../groups/group-settings.ts';
import { defineHandler } from '../requests/handler.ts';
import { RegexResolver } from './regex-resolver.ts';

export interface AuthorizedHeartbeat extends RequestOf<typeof apis.consumerGroupHeartbeat> {
  /** Set by the authorizer. A regular expression matches only these topics. */
  readonly isTopicVisible?: (name: string) => boolean;
}

const DISABLED = 'The consumer group protocol is disabled in this cluster: set group.protocol=classic.';

export const consumerGroupHeartbeat = defineHandler(apis.consumerGroupHeartbeat, (services) => {
  const { config, groups, metadata, random, log } = services;
  const resolver = new RegexResolver(services.clock, services.turns);
  return ({ isTopicVisible = () => true, ...request }: AuthorizedHeartbeat, context, respond) => {
    const { image } = metadata;
    if (!isConsumerProtocolEnabled(config, image))
      return respond(failedHeartbeat(ErrorCode.UNSUPPORTED_VERSION, DISABLED));
    const needsId = context.apiVersion === 0 && request.memberEpoch === 0 && request.memberId === '';
    const member = {
      memberId: needsId ? randomUuid(random) : request.memberId,
      clientId: context.clientId ?? '',
      clientHost: `/${context.clientHost}`,
    };
    const handle = (resolvedRegex: GroupRequestBody<'consumer-heartbeat'>['resolvedRegex']): void =>
      groups.handleRequest(
        'consumer-heartbeat',
        { ...request, ...member, resolvedRegex, clusterTopics: metadata.image.topics },
        ({ type: _type, ...response }) => respond({ ...response, throttleTimeMs: 0 }),
      );
    const version = resolver.versionOf(image);
    const regex = request.memberEpoch < 0 ? null : groups.unresolvedRegex(request, version);
    if (regex === null) return handle(null);
    resolver
      .resolve(regex, image.topics.keys(), () => context.isConnected())
      .then(
        (names) =>
          names === null ? respond(null) : handle({ regex, version, topics: new Set(names.filter(isTopicVisible)) }),
        (error: Error) => respond(failedHeartbeat(ErrorCode.INVALID_REGULAR_EXPRESSION, error.message)),
      )
      .catch((error: unknown) => {
        log.error('Request failed; closing its connection', { client: context.clientHost, error });
        context.closeConnection('request failed');
      });
  };
});

export function failedHeartbeat(errorCode: number, errorMessage: string | null = null) {
  return { throttleTimeMs: 0, errorCode, errorMessage, memberEpoch: 0, heartbeatIntervalMs: 0 };
}
