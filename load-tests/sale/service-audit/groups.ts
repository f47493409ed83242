/** Every consumer group reaches the end of every partition of its topics. */
import type { KafkaClient } from '@seatlog/kafka-client';
import { plural } from '../../run/statistics/numbers.ts';
import { readToEnd } from '../../faults/checks/read-to-end.ts';
import { sum } from '../../run/statistics/sum.ts';
import { lagOf, nextOffsetOf, type Position, readPositions } from '../observers/group-offsets.ts';
import { type Earlier, type Findings, hadFault, type Service } from './check.ts';
import { storyOf } from './sale.ts';
import { searchFor, type TextRecord, textRecordOf } from './topic-records.ts';

/** A larger lag is not read, because it cannot consist of the markers of transactions alone. */
const MAX_READ = 1000;

interface Behind extends Position {
  readonly next: TextRecord | undefined;
}

interface Group {
  readonly id: string;
  readonly behind: readonly Behind[];
  /** False for a group that never commits, and for the group of a killed process whose successor has another name. */
  readonly isJudged: boolean;
}

export class Groups {
  /** Whether the workers' group was behind in the last round. */
  hasUnread = false;
  readonly #service: Service;
  /** They move only while other work moves, because a service may write for ever. */
  readonly #ends = new Map<string, readonly number[]>();
  readonly #nextRecords = new Map<string, TextRecord | undefined>();

  constructor(service: Service) {
    this.#service = service;
  }

  readonly watch = async ({ hasMoved }: Earlier): Promise<Findings> => {
    const { log, group, started } = this.#service;
    if (hasMoved) this.#ends.clear();
    const groups = log === null ? [] : await this.#read(log);
    const behind = groups.filter((one) => one.behind.length > 0);
    const judged = behind.filter(({ isJudged }) => isJudged);
    const unjudged = behind.filter(({ isJudged }) => !isJudged);
    const seesWorkers = log !== null && group !== undefined;
    const needs = log === null ? ', and BROKERS for a target' : '';
    this.hasUnread = judged.some(({ id }) => id === group);
    return {
      violations: judged.map((one) => this.#sentenceOf(one)),
      unchecked: [
        !seesWorkers && `whether the workers have read each record. That needs "topic" and "group"${needs}`,
        ...unjudged.map(({ id }) => `the work of the group ${id}, which has not committed all of its records`),
      ],
      open: judged.flatMap((one) => one.behind.map((at) => `${one.id} ${at.topic} ${at.partition} ${at.committed}`)),
      mayRecover: judged.length > 0 || (hadFault(this.#service) && (!seesWorkers || !started || unjudged.length > 0)),
    };
  };

  async #read({ client, firstOffsets }: NonNullable<Service['log']>): Promise<Group[]> {
    const { topic, group, started } = this.#service;
    const others = started ? (await client.admin().listGroups()).map(({ groupId }) => groupId) : [];
    const ids = [...new Set([group ?? [], others].flat())];
    const described = ids.length === 0 ? [] : await client.admin().describeGroups(ids);
    return Array.fromAsync(described, async ({ groupId: id, members }) => {
      const assigned = members.flatMap(({ assignment }) => assignment ?? []).map((one) => one.topic);
      const topics = id === group && topic !== undefined ? [topic, ...assigned] : assigned;
      const positions = await readPositions(client, id, topics, firstOffsets, this.#ends);
      const behind = await Array.fromAsync(positions, (position) => this.#behind(client, position));
      const commits = positions.some(({ committed }) => committed !== null);
      const isAbandoned = members.length === 0 && hadFault(this.#service);
      return { id, behind: behind.flat(), isJudged: id === group || (commits && !isAbandoned) };
    });
  }

  /** A partition may end with the markers of transactions and with aborted records, which no consumer gets. */
  async #behind(client: KafkaClient, position: Position): Promise<Behind[]> {
    const { topic, partition } = position;
    const [from, lag] = [nextOffsetOf(position), lagOf(position)];
    if (lag === 0) return [];
    const to = from + Math.min(lag, MAX_READ);
    const range = `${topic} ${partition} ${from} ${to}`;
    if (!this.#nextRecords.has(range)) {
      let next: TextRecord | undefined;
      const only = (offset: number): number[] => [...Array<number>(partition).fill(0), offset];
      await readToEnd(
        client,
        topic,
        only(to),
        ({ records: [first] }) => (next ??= first && textRecordOf(first)),
        only(from),
      );
      this.#nextRecords.set(range, next);
    }
    const next = this.#nextRecords.get(range);
    return next === undefined && lag <= MAX_READ ? [] : [{ ...position, next }];
  }

  #sentenceOf({ id, behind }: Group): string {
    const { next, topic } = behind[0] ?? {};
    const [buyer] = searchFor(this.#service.sale.buyers)(next?.text ?? '');
    const story = buyer ? `, where ${storyOf(buyer)}` : '';
    const example = next ? ` For example: ${next.place} of ${topic}${story}.` : '';
    return `The group ${id} left ${plural(sum(behind.map(lagOf)), 'record')} uncommitted.${example}`;
  }
}
