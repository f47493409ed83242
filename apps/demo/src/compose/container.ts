import { type StagehandOrder, type StagehandReport, until } from '@seatlog/local-stack';
import type { StageProcess, StageRequest } from '@seatlog/view-contracts';
import type { StagedProcess } from '../staged-process.ts';

/** Of the container itself. A `paused` one does not respond. */
export type Presence = 'running' | 'paused' | 'down';

/** Unlike `restart`, `start` would run provisioning again, and wait for all other services. */
const VERBS = { pause: 'pause', resume: 'unpause', kill: 'kill', stop: 'stop', start: 'restart' } as const;

/** A container of Compose. If it has a stagehand, the stage can control its program. Otherwise it only watches. */
export class Container implements StagedProcess {
  readonly name: string;
  /** Null until it is known. */
  presence: Presence | null = null;
  /** Both are null without a stagehand. */
  report: StagehandReport | null = null;
  send: ((order: StagehandOrder) => void) | null = null;
  readonly #service: string;

  constructor(name: string, service = name) {
    this.name = name;
    this.#service = service;
  }

  get status(): StageProcess {
    const state = (this.isManual ? this.presence : this.report?.state) ?? 'starting';
    return { name: this.name, pid: this.report?.pid ?? 0, state, logCommand: `docker compose logs ${this.#service}` };
  }

  get clientId(): string | undefined {
    return this.report?.id;
  }

  get isManual(): boolean {
    return this.send === null || this.presence !== 'running';
  }

  pause(): void {
    this.#order('pause', 'paused');
  }

  resume(): void {
    if (this.status.state === 'paused') this.#order('resume', 'running');
    else this.send?.('resume');
  }

  kill(): Promise<void> {
    return this.#end('kill');
  }

  stop(): Promise<void> {
    return this.#end('stop');
  }

  start(): void {
    this.send?.('start');
  }

  commandOf(request: StageRequest): string {
    if (request.action === 'zero-indexes') {
      const files = `$KAFKA_LOG_DIRS/${request.partition}/*.index`;
      return `docker compose exec ${this.#service} sh -c 'shred --exact --iterations 0 --zero ${files}'`;
    }
    if (request.action === 'kill-and-return')
      return `${this.commandOf({ action: 'kill' })} && ${this.commandOf({ action: 'start' })}`;
    const verb = VERBS[request.action];
    // Compose cannot address one of several containers of a service.
    return this.name === this.#service ? `docker compose ${verb} ${this.name}` : `docker ${verb} ${this.report?.host}`;
  }

  /** `state` applies until the next report. */
  #order(order: StagehandOrder, state: StageProcess['state']): void {
    this.send?.(order);
    this.report &&= { ...this.report, state };
  }

  async #end(order: 'kill' | 'stop'): Promise<void> {
    const { pid } = this.status;
    this.#order(order, 'stopping');
    const hasEnded = (): boolean => this.isManual || this.status.state === 'down' || this.status.pid !== pid;
    // A program that does not stop keeps the state `stopping`.
    await until(`${this.name} has ended`, hasEnded).catch(() => undefined);
  }
}
