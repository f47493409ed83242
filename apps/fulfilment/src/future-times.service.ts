import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { StuckWorkRepository } from '@seatlog/booking-database';
import { abortable } from '@seatlog/runtime';
import { BackgroundLoop, type Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { delayAfter } from './mail/mail-server.ts';
import { MAX_NOT_FOUND_PAUSE_MS, MAX_POLL_MS } from './payments/settle-payment.ts';

const INTERVAL_MS = 10_000;
/** `MailRepository.claim` puts a mail that waits for a capture back for at most this long. */
const MAX_CAPTURE_WAIT_MS = 120_000;
/** Longer than the minute for which `postponePayment` can put a payment back. */
const MAX_PAYMENT_PAUSE_MS = 70_000;
/** The pause of a mail stops growing before this attempt. */
const MAIL_ATTEMPTS = 20;
const MAX_PAUSES = {
  paymentMs: MAX_PAYMENT_PAUSE_MS,
  unknownPaymentMs: MAX_NOT_FOUND_PAUSE_MS,
  pendingRefundMs: MAX_POLL_MS,
  mailMs: Array.from({ length: MAIL_ATTEMPTS }, (_, attempts) => Math.max(MAX_CAPTURE_WAIT_MS, delayAfter(attempts))),
};

/** Brings back the work that was scheduled while the clock of the database was ahead (T34). */
@Injectable()
export class FutureTimesService implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();

  constructor(
    private readonly stuckWork: StuckWorkRepository,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    this.#loop.start({
      name: 'future times',
      run: async (signal) => ((await abortable(this.correct(), signal)) > 0 ? 0 : undefined),
      pauseMs: INTERVAL_MS,
      // The health checks report a database that is unavailable.
      onError: (error) => this.logger.debug({ error }, 'cannot search for times in the future'),
    });
  }

  onModuleDestroy(): Promise<void> {
    return this.#loop.stop();
  }

  /** Returns the number of corrected rows. */
  async correct(): Promise<number> {
    const rows = await this.stuckWork.correctFutureTimes(MAX_PAUSES);
    if (rows > 0) this.logger.warn({ rows }, 'corrected times that were set while the clock of the database was ahead');
    return rows;
  }
}
