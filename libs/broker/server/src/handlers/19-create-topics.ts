/**
 * CreateTopics 2-7: executed by the controller. The response is sent when the topics have leaders.
 *
 * From version 5, the response contains the partition count, the replication factor, and every config with its source.
 */
import { apis, ErrorCode, type ResponseInput } from '@seatlog/kafka-protocol';
import { type CreatableTopicResult, createTopics as decideTopics } from '@seatlog/metadata-quorum';
import type { BrokerConfig } from '../config/broker-config.ts';
import { type DynamicConfigs, dynamicConfigsOf } from '../config/dynamic-config.ts';
import { describeTopicConfig } from '../config/topic-config.ts';
import { defineAdministration } from '../controller/administration.ts';

type CreateTopicsResult = ResponseInput<typeof apis.createTopics>['topics'][number];

export const createTopics = defineAdministration(apis.createTopics, (services) => (request, _context, respond) => {
  services.metadata.change(
    (image) => decideTopics(image, request, services.topicCreation, services.controller?.capacities),
    (outcome) => {
      if (outcome.type === 'committed') {
        const dynamic = dynamicConfigsOf(services.metadata.image, null);
        respond({ topics: outcome.response.map((topic) => topicResult(services.config, dynamic, topic)) });
        return;
      }
      const { errorCode, message } = outcome;
      respond({
        topics: request.topics.map(({ name }) => ({ name, errorCode, errorMessage: message, configs: [] })),
      });
    },
  );
});

function topicResult(config: BrokerConfig, dynamic: DynamicConfigs, topic: CreatableTopicResult): CreateTopicsResult {
  const { configs, ...result } = topic;
  if (topic.errorCode !== ErrorCode.NONE) return { ...result, configs: [] };
  return {
    ...result,
    configs: describeTopicConfig(config, configs, dynamic).map(({ name, value, readOnly, source, isSensitive }) => ({
      name,
      value,
      readOnly,
      configSource: source,
      isSensitive,
    })),
  };
}
