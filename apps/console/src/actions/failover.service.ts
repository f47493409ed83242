import { setTimeout as delay } from 'node:timers/promises';
import { ConflictException, Injectable } from '@nestjs/common';
import type { PartitionName, ProduceRequest, ProduceResult } from '@seatlog/view-contracts';
import { FollowerHold, type StagedBroker } from '@seatlog/view-contracts/follower-hold';
import { ClusterService } from '../cluster/cluster.service.ts';
import { StageService } from '../stage/stage.service.ts';
import { ProduceService } from './produce.service.ts';

const APPEND_TIMEOUT_MS = 10_000;
const POLL_MS = 20;
/** Time for a visitor to see the records before the leader dies. */
const DISPLAY_MS = 600;

/** Kills a leader while it has records that its followers lack. */
@Injectable()
export class FailoverService {
  #isRunning = false;

  constructor(
    private readonly cluster: ClusterService,
    private readonly producer: ProduceService,
    private readonly stage: StageService,
  ) {}

  /** The leader stays down. Resolves with the result of the send. */
  async run(request: ProduceRequest): Promise<ProduceResult> {
    const { leader, replicas, isr } = await this.producer.validate(request);
    const isReady = (id: number) => isr.includes(id) && this.cluster.state.brokers.responds(id, Date.now());
    if (this.#isRunning || replicas.length < 2 || !replicas.every(isReady)) {
      throw new ConflictException('A failover needs at least two replicas, and all of them running and in sync.');
    }
    await using cleanup = new AsyncDisposableStack();
    this.#isRunning = true;
    cleanup.defer(() => void (this.#isRunning = false));
    const hold = cleanup.use(new FollowerHold());
    await hold.begin(replicas.filter((id) => id !== leader).map((id) => this.#broker(`broker-${id}`)));
    const appended = this.#waitForAppend(request);
    const sent = this.producer.produce({ ...request, asOneBatch: true });
    await Promise.race(request.acks === '1' ? [sent] : [sent, appended]);
    await delay(DISPLAY_MS);
    await hold.killLeader(this.#broker(`broker-${leader}`));
    return sent;
  }

  #broker(name: string): StagedBroker {
    const act = (action: keyof StagedBroker) => () => this.stage.act(name, { action });
    return { pause: act('pause'), resume: act('resume'), kill: act('kill') };
  }

  async #waitForAppend(name: PartitionName): Promise<void> {
    const logEnd = () => this.cluster.state.leaderReport(name)?.logEndOffset;
    const before = logEnd();
    const deadline = Date.now() + APPEND_TIMEOUT_MS;
    while (logEnd() === before && Date.now() < deadline) await delay(POLL_MS);
  }
}
