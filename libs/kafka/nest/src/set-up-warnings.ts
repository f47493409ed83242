/** Finds the set-ups in which a handler gets no records, only some of them, or each of them twice, or skips its enhancers. */
import { topicNameOf } from './kafka-handler.ts';
import type { BoundHandler } from './record-processor.ts';

/** `moduleCount` is the number of `KafkaModule`s that run these handlers. */
export function setUpWarnings(
  handlers: readonly BoundHandler[],
  defaultGroupId: string | undefined,
  moduleCount: number,
): string[] {
  const readers = handlers.map(({ name, target, options }) => ({
    name,
    target,
    topic: topicNameOf(options),
    groupId: { groupId: defaultGroupId, ...options }.groupId,
    deadLetterTopic: options.onFailure === 'dead-letter' ? options.deadLetterTopic : undefined,
  }));
  const warnings = handlers.flatMap(({ name, enhancerWarnings }) => enhancerWarnings.map((text) => `${name} ${text}`));
  for (const [index, { name, target, topic, groupId, deadLetterTopic }] of readers.entries()) {
    const earlier = readers.slice(0, index).filter((other) => other.topic === topic);
    const rival = earlier.find((other) => other.groupId === groupId);
    if (groupId === undefined) {
      warnings.push(`${name} gets no records, because it has no group: set groupId in its decorator`);
    } else if (rival?.name === name && rival.target !== target) {
      warnings.push(
        `${name} has several instances, which split the records of ${topic}: provide its class in only one module`,
      );
    } else if (rival !== undefined) {
      warnings.push(
        `${rival.name} and ${name} split the records of ${topic}, because both are in the group ${groupId}: give each its own groupId`,
      );
    } else if (earlier.some((other) => other.target === target && other.name === name)) {
      warnings.push(`${name} gets each record of ${topic} once for each of its groups: keep only one decorator`);
    }
    if (deadLetterTopic === topic) {
      warnings.push(`${name} gets its own dead letters again: set deadLetterTopic to another topic than ${topic}`);
    }
    if (moduleCount > 1) {
      warnings.push(
        `${name} can get a record of ${topic} ${moduleCount} times, because each KafkaModule.forRoot starts a consumer for it: set runHandlers: false in all but one`,
      );
    }
  }
  return warnings;
}
