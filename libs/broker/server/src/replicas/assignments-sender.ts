/**
 * Executes the decisions of `AssignmentsManager` about replicas whose logs reject appends, or accept them again. Reports
 * to the controller that a replica is offline or in which directory it is, and checks whether a full disk has free
 * space again.
 */
import { apis, ErrorCode, errorByCode } from '@seatlog/kafka-protocol';
import { LOST_DIRECTORY, type ReplicaStatus, type AssignmentEffect, AssignmentsManager } from '@seatlog/replication';
import type { Cancel, Timers } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import type { ControllerRequests } from '../controller/controller-requests.ts';
import type { ImageClusterView } from './image-cluster-view.ts';

const ASSIGN_REPLICAS_VERSION = 0;
const REQUEST_TIMEOUT_MS = 5000;

export interface AssignedReplica extends ReplicaStatus {
  readonly topic: string;
  /** Checks whether the disk has free space for an append, and updates the replica before `done` is called. */
  checkFreeSpace(done: () => void): void;
}

export interface AssignmentsSenderOptions {
  readonly nodeId: number;
  readonly cluster: ImageClusterView;
  readonly timers: Timers;
  readonly log: Logger;
}

type Effect = AssignmentEffect<AssignedReplica>;

export class AssignmentsSender {
  readonly #options: AssignmentsSenderOptions;
  readonly #reports = new AssignmentsManager<AssignedReplica>();
  readonly #backoffs = new Set<Cancel>();
  #controller: ControllerRequests | null = null;
  #isStopped = false;

  constructor(options: AssignmentsSenderOptions) {
    this.#options = options;
  }

  setController(controller: ControllerRequests): void {
    this.#controller = controller;
  }

  /** Called when the state of a replica's log or its metadata has changed. */
  onReplicaChanged(replica: AssignedReplica): void {
    if (this.#controller !== null) this.#execute(this.#reports.maybeReport(replica));
  }

  removeReplica(replica: AssignedReplica): void {
    this.#reports.forget(replica);
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#backoffs) cancel();
    this.#backoffs.clear();
  }

  #execute(effect: Effect | null): void {
    if (effect === null || this.#isStopped) return;
    const { replica } = effect;
    switch (effect.type) {
      case 'report':
        this.#reportDirectory(replica, effect.isOffline);
        return;
      case 'probe':
        replica.checkFreeSpace(() => this.#execute(this.#reports.onProbed(replica)));
        return;
      case 'arm-pause': {
        const cancel = this.#options.timers.schedule(effect.delayMs, () => {
          this.#backoffs.delete(cancel);
          this.#execute(this.#reports.onPauseElapsed(replica));
        });
        this.#backoffs.add(cancel);
      }
    }
  }

  #reportDirectory(replica: AssignedReplica, isOffline: boolean): void {
    const { nodeId, cluster, log } = this.#options;
    const { topic, topicId, index } = replica;
    const fields = { topic, partition: index };
    const directory = isOffline ? LOST_DIRECTORY : cluster.image.brokers.get(nodeId)?.logDirs[0];
    const onReported = (): void => this.#execute(this.#reports.onReported(replica));
    // The registration of this broker is not in the image yet.
    if (directory === undefined || this.#controller === null) return onReported();
    if (isOffline) log.warn('Log unavailable; reporting replica as offline', fields);
    else log.info('Log available again; reporting replica as online', fields);
    const topics = [{ topicId, partitions: [{ partitionIndex: index }] }];
    const request = {
      brokerId: nodeId,
      brokerEpoch: cluster.brokerEpoch,
      directories: [{ id: directory, topics }],
    };
    const options = { timeoutMs: REQUEST_TIMEOUT_MS };
    return this.#controller.send(apis.assignReplicasToDirs, ASSIGN_REPLICAS_VERSION, request, options, (outcome) => {
      const problem = outcome.type === 'failed' ? outcome.reason : problemOf(outcome.response.errorCode);
      if (problem !== null) log.warn('AssignReplicasToDirs failed', { ...fields, problem });
      onReported();
    });
  }
}

function problemOf(errorCode: number): string | null {
  return errorCode === ErrorCode.NONE ? null : errorByCode(errorCode).name;
}
