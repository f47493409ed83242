import { Dependencies, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { acceptedSecrets, fingerprintOf, type TokenSecrets } from '@seatlog/booking';
import { abortable, withTimeout } from '@seatlog/runtime';
import { BackgroundLoop, Gauge, type Logger, Registry } from '@seatlog/service';
import { CONFIGURATION, LOGGER, SERVICE_NAME } from '@seatlog/service/nest';
import { SecretRepository } from './secret-repository.ts';
import type { SecretUse } from './token-secrets.ts';

const CHECK_INTERVAL_MS = 5000;
/** A killed service counts as running for this long. */
const ANNOUNCED_FOR_MS = 20_000;
const STOP_TIMEOUT_MS = 300;
/** The other services only sign. */
const VERIFIER = 'booking-api';

/** Compares the token secrets of this service with those of all others, through the database (T18). */
export class SecretWatch implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();
  readonly #secrets: SecretRepository;
  readonly #logger: Logger;
  readonly #own: SecretUse;
  readonly #mismatches: Gauge;
  #reported = '[]';

  constructor(secrets: SecretRepository, service: string, settings: TokenSecrets, registry: Registry, logger: Logger) {
    this.#secrets = secrets;
    this.#logger = logger;
    const accepts = service === VERIFIER ? acceptedSecrets(settings).map(fingerprintOf) : [];
    this.#own = { service, signs: fingerprintOf(settings.TOKEN_SECRET), accepts };
    this.#mismatches = new Gauge({
      name: 'seatlog_token_secret_mismatches',
      help: 'Running services that refuse what this one signs, or sign what it refuses',
      registers: [registry],
    });
  }

  onApplicationBootstrap(): void {
    this.#loop.start({
      name: 'token secrets',
      run: (signal) => abortable(this.#check(), signal),
      pauseMs: CHECK_INTERVAL_MS,
      // The health checks report a database that is unavailable.
      onError: (error) => this.#logger.debug({ error }, 'cannot compare the token secrets'),
    });
  }

  /** Another instance with the same secrets announces them again at its next check. */
  async onModuleDestroy(): Promise<void> {
    await this.#loop.stop();
    await withTimeout(STOP_TIMEOUT_MS, () => this.#secrets.announceSecrets(this.#own, 0)).catch(() => {});
  }

  /** Whether this service and all running ones accept each other's signatures. Logs when that changes. */
  async isShared(): Promise<boolean> {
    const others = await this.#secrets.findOtherSecrets(this.#own);
    this.#mismatches.set(others.length);
    const report = JSON.stringify(others);
    if (report === this.#reported) return others.length === 0;
    this.#reported = report;
    if (others.length === 0) this.#logger.info('the token secrets of the services match again');
    else {
      this.#logger.error(
        { own: this.#own, others },
        'the services have different token secrets, so tickets and links of one are refused by another, and mails wait; set the same TOKEN_SECRET, or list the other one in FORMER_TOKEN_SECRETS of the booking API',
      );
    }
    return others.length === 0;
  }

  async #check(): Promise<void> {
    await this.#secrets.announceSecrets(this.#own, ANNOUNCED_FOR_MS);
    await this.isShared();
    const retired = this.#own.accepts.length === 0 ? [] : await this.#secrets.takeRetiredSecrets(this.#own);
    if (retired.length === 0) return;
    this.#logger.warn(
      { retired },
      'tickets and links that were signed with an earlier TOKEN_SECRET are refused; to accept them, list it in FORMER_TOKEN_SECRETS',
    );
  }
}

// Not in decorator syntax, because Node.js runs libraries from their sources and cannot parse it.
Dependencies(SecretRepository, SERVICE_NAME, CONFIGURATION, Registry, LOGGER)(SecretWatch);
