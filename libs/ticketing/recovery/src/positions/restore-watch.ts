/** Feeds the state machine of recovery-machine.ts: it collects the evidence, and keeps it for a second. */
import { randomUUID } from 'node:crypto';
import type { KafkaClient } from '@seatlog/kafka-client';
import { abortable, withTimeout } from '@seatlog/runtime';
import { GroupOffsets } from '../group-offsets.ts';
import { type ConsumerIdentity, requiredConsumers } from './consumers.ts';
import { isOfAnotherLog, type TopicLog } from './gaps.ts';
import type { PositionRepository } from './position-repository.ts';
import { PublishedRecords } from './published-records.ts';
import {
  beginIfRestored,
  type Evidence,
  type Standing,
  type StoredRecovery,
  standingOf,
  WORKERS,
} from './recovery-machine.ts';
import { planCheck } from './spot-check.ts';

/** Restoring a database takes longer than this, so evidence of this age shows every restore. */
export const MAX_EVIDENCE_AGE_MS = 1000;
/** In between, only the committed offsets are read, which costs one request for each group. */
const FULL_READ_INTERVAL_MS = 30_000;
/** Brokers that take longer count as unavailable. */
const MAX_WAIT_MS = 1000;

export interface Verdict {
  readonly standing: Standing;
  readonly stored: StoredRecovery;
  readonly evidence: Evidence;
}

/** Each process has one. It must be asked before anything acts on what the database says about an order (T15). */
export class RestoreWatch {
  readonly #positions: PositionRepository;
  readonly #client: KafkaClient;
  readonly #fullReadIntervalMs: number;
  readonly #published: PublishedRecords;
  readonly #groups = new Map<string, GroupOffsets>();
  #evidence: Evidence = { publishedAt: null, logs: new Map() };
  #replayId: string | null = null;
  #readAt = -Infinity;
  #fullyReadAt = -Infinity;
  /** The start of the latest check, if that has found the database current. */
  #currentAt = -Infinity;
  #reading: Promise<void> | null = null;
  #areBrokersUnavailable = false;

  /** `consumers` are those whose groups this process knows, and may describe. */
  constructor(
    positions: PositionRepository,
    client: KafkaClient,
    consumers: readonly ConsumerIdentity[],
    fullReadIntervalMs: number = FULL_READ_INTERVAL_MS,
  ) {
    this.#positions = positions;
    this.#client = client;
    this.#fullReadIntervalMs = fullReadIntervalMs;
    this.#published = new PublishedRecords(client.admin());
    for (const consumer of consumers) this.add(consumer);
  }

  /** Call it before the first check. */
  add({ name, topic, group }: ConsumerIdentity): void {
    this.#groups.set(name, new GroupOffsets(this.#client, group, topic));
  }

  /** As it was last read. */
  get evidence(): Evidence {
    return this.#evidence;
  }

  /** As it was last read. What a process has cached from the database is void when this changes. */
  get replayId(): string | null {
    return this.#replayId;
  }

  /** Whether the database was current so recently that a spot check is enough. Ask again after reading the database. */
  get wasJustCurrent(): boolean {
    return performance.now() - this.#currentAt < MAX_EVIDENCE_AGE_MS;
  }

  /** Takes the result of a check that began at `startedAt`, by `performance.now()`. */
  noteStanding(standing: Standing, startedAt: number): void {
    this.#currentAt = standing === 'current' ? Math.max(this.#currentAt, startedAt) : -Infinity;
  }

  /** Cheap enough to be called for each order. */
  async isCurrent(signal?: AbortSignal): Promise<boolean> {
    if (this.wasJustCurrent && (await abortable(this.#passesSpotCheck(), signal))) return true;
    return (await abortable(this.check(), signal)).standing === 'current';
  }

  /**
   * Like `inspect`, and begins a replay if the database has been restored. If that fails, for example on a standby, the
   * standing remains `restored`.
   */
  async check(ownLogs?: Evidence['logs']): Promise<Verdict> {
    const verdict = await this.inspect(ownLogs);
    if (verdict.standing !== 'restored') return verdict;
    const consumers = [...requiredConsumers, ...verdict.evidence.logs.keys()];
    // A replay that does not cover the latest record would begin again at each later one.
    const { publishedAt } = verdict.evidence;
    const latest =
      publishedAt === null || this.#areBrokersUnavailable
        ? publishedAt
        : await this.#published.findLatest(publishedAt).catch(() => publishedAt);
    const evidence = { ...verdict.evidence, publishedAt: latest };
    const replay = { replayId: randomUUID(), consumers };
    await this.#positions
      .transition((stored, now) => beginIfRestored(stored, evidence, { ...replay, now }))
      .catch(() => {});
    return this.#judge(ownLogs);
  }

  /** Changes nothing. Rejects if the database is unavailable, or if the brokers have never been reached. */
  async inspect(ownLogs?: Evidence['logs']): Promise<Verdict> {
    await this.refresh();
    const verdict = await this.#judge(ownLogs);
    if (verdict.standing !== 'restored') return verdict;
    // The brokers may have lost the log that the evidence is about.
    this.#fullyReadAt = -Infinity;
    await this.refresh(0);
    return this.#judge(ownLogs);
  }

  /** Renews evidence that is too old. While the brokers are unavailable nothing is published or committed, so it stays. */
  async refresh(maxAgeMs = MAX_EVIDENCE_AGE_MS): Promise<void> {
    const startedAt = performance.now();
    if (startedAt - this.#readAt < maxAgeMs) return;
    const stored = await this.#positions.readRecovery({ consumers: [], isSpotCheck: false });
    this.observe(stored);
    const reading = (this.#reading ??= this.#read(stored, startedAt).finally(() => (this.#reading = null)));
    if (this.#readAt === -Infinity) return reading;
    const waiting = withTimeout(MAX_WAIT_MS, () => reading).catch(() => void (this.#areBrokersUnavailable = true));
    if (!this.#areBrokersUnavailable) await waiting;
  }

  /** What the database has once had is evidence too. */
  observe({ publishedUntil, replayId }: StoredRecovery): void {
    this.#notePublished(publishedUntil);
    this.#replayId = replayId;
  }

  /**
   * How often the brokers have lost records (T17), including a new topic that the workers have not noticed yet. Above 0,
   * the topics are not the whole history of the sale.
   */
  async countLosses(): Promise<number> {
    await this.refresh();
    const log = this.#evidence.logs.get(WORKERS);
    const isUnnoticed = log !== undefined && isOfAnotherLog(await this.#positions.read(WORKERS), log);
    return (await this.#positions.readLosses()).length + Number(isUnnoticed);
  }

  async #passesSpotCheck(): Promise<boolean> {
    await this.refresh();
    return (await this.#judge(new Map(), true)).standing === 'current' && this.wasJustCurrent;
  }

  async #judge(ownLogs: Evidence['logs'] = new Map(), isSpotCheck = false): Promise<Verdict> {
    const startedAt = performance.now();
    const logs = new Map([...this.#evidence.logs, ...ownLogs]);
    const { evidence, scope } = planCheck({ ...this.#evidence, logs }, isSpotCheck);
    const stored = await this.#positions.readRecovery(scope);
    this.observe(stored);
    const standing = standingOf(stored, evidence);
    if (!isSpotCheck || this.wasJustCurrent) this.noteStanding(standing, startedAt);
    return { standing, stored, evidence };
  }

  async #read({ publishedUntil }: StoredRecovery, startedAt: number): Promise<void> {
    const isFull = startedAt - this.#fullyReadAt >= this.#fullReadIntervalMs;
    const readLog = async ([name, group]: readonly [string, GroupOffsets]): Promise<void> => {
      const known = this.#evidence.logs.get(name);
      const log: TopicLog = await (isFull || known === undefined ? group.readLog() : group.updateLog(known));
      this.#evidence = { ...this.#evidence, logs: new Map(this.#evidence.logs).set(name, log) };
    };
    const readPublished = async (): Promise<void> => {
      if (publishedUntil !== null) this.#notePublished(await this.#published.findAfter(publishedUntil, isFull));
    };
    await Promise.all([readPublished(), ...Array.from(this.#groups, readLog)]);
    this.#readAt = startedAt;
    this.#areBrokersUnavailable = false;
    if (isFull) this.#fullyReadAt = startedAt;
  }

  #notePublished(time: number | null): void {
    if (time !== null && time > (this.#evidence.publishedAt ?? -Infinity))
      this.#evidence = { ...this.#evidence, publishedAt: time };
  }
}
