import { Inject, Injectable, NotFoundException } from '@nestjs/common';
import { errorMessage } from '@seatlog/runtime';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { StageAction, StageProcess, StageRequest } from '@seatlog/view-contracts';
import type { StagedFacts } from '@seatlog/contracts';
import type { Configuration } from '../configuration.ts';
import { requestControl } from '../http/request-control.ts';

const NO_STAGE = 'This system was not started by `seatlog demo`, so the console cannot control it.';

/** Client of the stage: the control port of the process that started the system. */
@Injectable()
export class StageService {
  readonly #listeners: ((action: StageAction) => void)[] = [];

  constructor(
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'STAGE_URL' | 'STAGE_KEY' | 'OPERATOR_SECRET'>,
  ) {}

  /** `reason` says why the stage cannot be used, and is null if it can. */
  availability(): Promise<{ readonly reason: string | null; readonly isSuspended: boolean }> {
    return this.processes().then(
      (processes) => ({ reason: null, isSuspended: processes.some(({ isSuspended }) => isSuspended) }),
      (error: unknown) => ({ reason: errorMessage(error), isSuspended: false }),
    );
  }

  /** The losses are those of one event, or of all. Nothing is known without a stage. */
  async facts(
    eventId: string | null,
  ): Promise<Pick<StagedFacts, 'simulated'> & Record<'lostOrders' | 'lostAmount', number>> {
    const { losses, ...facts } = await this.request<StagedFacts>('GET', '/control/facts').catch(
      (): StagedFacts => ({ losses: [] }),
    );
    const sum = (name: 'orders' | 'reserved'): number =>
      losses.reduce((total, one) => total + (eventId === null || one.eventId === eventId ? one[name] : 0), 0);
    return { ...facts, lostOrders: sum('orders'), lostAmount: sum('reserved') };
  }

  processes(): Promise<readonly StageProcess[]> {
    return this.request('GET', '/processes');
  }

  async act(name: string, request: StageRequest): Promise<StageAction> {
    const action = await this.request<StageAction>('POST', `/processes/${encodeURIComponent(name)}`, request);
    for (const listener of this.#listeners) listener(action);
    return action;
  }

  /** Calls the listener after each action that has succeeded. */
  onAction(listener: (action: StageAction) => void): void {
    this.#listeners.push(listener);
  }

  async request<T>(method: string, path: string, body?: object): Promise<T> {
    const { STAGE_URL, OPERATOR_SECRET = '', STAGE_KEY = OPERATOR_SECRET } = this.configuration;
    if (STAGE_URL === undefined) throw new NotFoundException(NO_STAGE);
    const response = await requestControl('The supervisor', new URL(path, STAGE_URL), STAGE_KEY, { method, body });
    return (await response.json()) as T;
  }
}
