import { type CanActivate, type ExecutionContext, Injectable, ServiceUnavailableException } from '@nestjs/common';
import { config } from '../sale/config.js';
import { Loop } from '../sale/loop.js';
import { WorkerLag } from '../sale/worker-lag.js';

const MEASURE_MS = 1000;
const MAX_RETRY_AFTER_SECONDS = 5;

/**
 * Backpressure: refuses orders while the workers are far behind. The log would take any number of them, but each buyer
 * would wait longer for a decision, with money held on the card and with seat locks that expire.
 */
@Injectable()
export class Backpressure extends Loop implements CanActivate {
  private lag = 0;

  constructor(private readonly workerLag: WorkerLag) {
    super();
  }

  canActivate(context: ExecutionContext): boolean {
    if (this.lag <= config.MAX_LAG) return true;
    // The wait is random, so that the refused buyers do not all come back at once.
    const seconds = 1 + Math.floor(Math.random() * MAX_RETRY_AFTER_SECONDS);
    const reply = context.switchToHttp().getResponse<{ header(name: string, value: number): void }>();
    reply.header('Retry-After', seconds);
    throw new ServiceUnavailableException('Too many orders are waiting. Send the same request again later');
  }

  protected async runOnce(): Promise<number> {
    this.lag = await this.workerLag.measure();
    return MEASURE_MS;
  }
}
