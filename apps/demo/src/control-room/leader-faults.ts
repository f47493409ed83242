/** Faults of the broker that leads the most partitions of the orders (L12). */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Admin, PartitionDescription } from '@seatlog/kafka-client';
import { ControlError } from '@seatlog/load-tests/server';
import type { ControlMark, StagedSale } from '@seatlog/contracts';
import { FollowerHold } from '@seatlog/view-contracts/follower-hold';
import { askToRun, type StagedProcess } from '../staged-process.ts';
import { describePartitions } from './order-log.ts';

/** Both are below the session timeout, after which the followers would leave the ISR and could not take over. */
const HOLD_MS = 3500;
/** Well beyond the last fetch of the followers, so that the leader has accepted many orders that they lack. */
export const HOLD_BEFORE_KILL_MS = 2000;
const ELECTION_TIMEOUT_MS = 20_000;
/** A broker needs this long to start and catch up on a very busy machine. */
const RECOVERY_TIMEOUT_MS = 60_000;
/** Longer than the session timeout of Apache Kafka. */
const TAKEOVER_SECONDS = 12;
const POLL_MS = 250;

interface Fault {
  /** For how long the followers are held, or 0. */
  readonly holdMs: number;
  readonly kills: boolean;
}

type Mark = (type: ControlMark['type'], text: string) => void;

export class LeaderFaults {
  step: StagedSale['fault'] = null;
  readonly #admin: Admin;
  readonly #brokers: readonly StagedProcess[];
  readonly #mark: Mark;
  #hold: { readonly leader: StagedProcess; readonly followers: FollowerHold; readonly timer: NodeJS.Timeout } | null =
    null;

  constructor(admin: Admin, brokers: readonly StagedProcess[], mark: Mark) {
    this.#admin = admin;
    this.#brokers = brokers;
    this.#mark = mark;
  }

  /** `used` is the number of partitions that get orders. */
  async holdFollowers(used = Infinity): Promise<void> {
    const leader = await this.#begin({ holdMs: HOLD_MS, kills: false }, used);
    await this.#pauseFollowers(leader, 0);
    this.#mark('hold', `Followers of ${leader.status.name} held for ${HOLD_MS / 1000} s`);
  }

  /** Ends a hold. The broker returns when others have taken over its partitions. */
  async killLeader(holdsFirst: boolean, used = Infinity, beforeKill?: () => Promise<void>): Promise<void> {
    const fault = { holdMs: holdsFirst ? HOLD_BEFORE_KILL_MS : 0, kills: true };
    const leader = this.#hold?.leader ?? (await this.#begin(fault, used));
    if (holdsFirst && this.#hold === null) {
      await this.#pauseFollowers(leader, HOLD_BEFORE_KILL_MS);
      await beforeKill?.();
      // Another request has killed it meanwhile.
      if (this.step !== 'holding') return;
    }
    const wasHeld = this.#hold !== null;
    const killed = this.#hold?.followers.killLeader(leader) ?? leader.kill();
    this.#endHold('recovering');
    this.#mark('kill', `Leader ${leader.status.name} killed${wasHeld ? ' while its followers were held' : ''}`);
    await killed;
    void this.#restart(leader);
  }

  /** Returns the leader. */
  async #begin(fault: Fault, used: number): Promise<StagedProcess> {
    if (this.#brokers.length < 3) throw new ControlError(409, 'This needs the three brokers of `seatlog demo`.');
    const isRunning = this.#brokers.every(({ status }) => status.state === 'running');
    const partitions = isRunning && this.step === null ? await describePartitions(this.#admin) : [];
    const leads = (broker: StagedProcess): number =>
      partitions.filter((one) => one.partition < used && isLedBy(one, broker)).length;
    const [leader] = this.#brokers.toSorted((one, other) => leads(other) - leads(one));
    if (this.step !== null || leader === undefined || !areInSync(partitions))
      throw new ControlError(409, 'Wait until all three brokers are running and in sync.');
    if (this.#brokers.some(({ isManual }) => isManual)) throw askToRun(this.#commandOf(fault, leader));
    this.step = fault.holdMs > 0 ? 'holding' : 'recovering';
    return leader;
  }

  /** The same fault with commands of Docker. */
  #commandOf({ holdMs, kills }: Fault, leader: StagedProcess): string {
    const followers = this.#brokers.flatMap((broker) => (broker === leader ? [] : [broker.status.name])).join(' ');
    const hold = holdMs > 0;
    return [
      hold && `docker compose pause ${followers} && sleep ${holdMs / 1000}`,
      kills && `docker compose kill ${leader.status.name}`,
      hold && `docker compose unpause ${followers}`,
      kills && `sleep ${TAKEOVER_SECONDS} && docker compose start ${leader.status.name}`,
    ]
      .filter((command) => command !== false)
      .join(' && ');
  }

  #pauseFollowers(leader: StagedProcess, waitMs: number): Promise<void> {
    const followers = new FollowerHold();
    const timer = setTimeout(() => {
      void followers.disposeAsync();
      this.#endHold(null);
    }, HOLD_MS);
    this.#hold = { leader, followers, timer };
    return followers.begin(
      this.#brokers.filter((broker) => broker !== leader),
      waitMs,
    );
  }

  #endHold(next: StagedSale['fault']): void {
    clearTimeout(this.#hold?.timer);
    this.#hold = null;
    this.step = next;
  }

  async #restart(broker: StagedProcess): Promise<void> {
    await this.#waitFor(ELECTION_TIMEOUT_MS, (partitions) => !partitions.some((one) => isLedBy(one, broker)));
    broker.start();
    await this.#waitFor(
      RECOVERY_TIMEOUT_MS,
      (partitions) => broker.status.state === 'running' && areInSync(partitions),
    );
    this.step = null;
  }

  async #waitFor(timeoutMs: number, holds: (partitions: readonly PartitionDescription[]) => boolean): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    do await sleep(POLL_MS, undefined, { ref: false });
    while (performance.now() < deadline && !(await describePartitions(this.#admin).then(holds, () => false)));
  }
}

const isLedBy = ({ leader }: PartitionDescription, { status }: StagedProcess): boolean =>
  status.name === `broker-${leader}`;

const areInSync = (partitions: readonly PartitionDescription[]): boolean =>
  partitions.length > 0 && partitions.every(({ isr, replicas }) => isr.length === replicas.length);
