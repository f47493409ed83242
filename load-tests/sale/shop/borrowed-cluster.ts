/** The brokers of `BROKERS` may belong to a real shop. So a test uses only topics that it creates, and deletes them. */
import { checkExternalServices } from '@seatlog/ticketing-stack';
import { SetUpError, type SubjectContext } from '../../run/runner/subject.ts';
import { connectTo } from './order-log.ts';

/** Call it before anything starts. Disposal deletes the topics, and the group if it is new. Null without `BROKERS`. */
export async function borrowCluster(
  { external: { brokers }, onProgress }: Pick<SubjectContext, 'external' | 'onProgress'>,
  topics: readonly string[],
  group?: string,
): Promise<AsyncDisposable | null> {
  if (brokers === undefined) return null;
  await checkExternalServices({ brokers });
  const refuse = (problem: string, remedy: string): SetUpError =>
    new SetUpError(`BROKERS names the cluster ${brokers}, ${problem}. Unset BROKERS, or ${remedy}.`);
  if (topics.length === 0)
    throw refuse('and the test cannot tell whether the service writes into real topics there', 'name its "topic"');
  await using client = connectTo(brokers);
  const existing = (await client.admin().listTopics()).flatMap(({ name }) => (topics.includes(name) ? name : []));
  if (existing.length > 0)
    throw refuse(
      `which already has ${existing.join(', ')}. A test writes into no topic that may be a real shop's`,
      'delete what only an earlier test has left there',
    );
  const isNewGroup = (await client.admin().listGroups()).every(({ groupId }) => groupId !== group);
  onProgress(
    `! This test uses the cluster ${brokers}, which BROKERS names. It creates and deletes ${topics.join(', ')}.`,
  );
  return {
    async [Symbol.asyncDispose]() {
      await using later = connectTo(brokers);
      // A start that has failed may have created only some of them.
      await Promise.allSettled([
        later.admin().deleteGroups(group !== undefined && isNewGroup ? [group] : []),
        ...topics.map((topic) => later.admin().deleteTopics([topic])),
      ]);
    },
  };
}
