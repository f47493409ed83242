import { type DynamicModule, Inject, Module, Optional } from '@nestjs/common';
import { SecretWatch } from '@seatlog/booking-database/nest';
import { HealthRegistry, type Logger, readConfigurationOrExit } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { mailSchema, missingForMail } from './configuration.ts';
import { LinkRequestsService } from './link-requests.service.ts';
import { MailDeliveryService } from './mail-delivery.service.ts';
import { MailMetrics } from './mail-metrics.ts';
import { MailRedis } from './mail-redis.service.ts';
import { MailService } from './mail.service.ts';

const MISSING = Symbol('MISSING');

@Module({})
export class MailModule {
  constructor(
    @Inject(MISSING) missing: readonly string[],
    @Inject(LOGGER) logger: Logger,
    health: HealthRegistry,
    @Optional() redis?: MailRedis,
  ) {
    if (redis !== undefined) health.registerStore('Redis', () => redis.ping());
    if (missing.length > 0)
      logger.warn({ missing }, 'variables are missing, so no contact is stored and no mail is sent');
  }

  /** Reads the environment itself, because a consumer joins its group as soon as it is a provider. */
  static fromEnvironment(): DynamicModule {
    const configuration = readConfigurationOrExit('fulfilment', mailSchema);
    const missing = missingForMail(configuration);
    const services =
      configuration.SEND_MAIL && missing.length === 0
        ? [MailService, MailDeliveryService, LinkRequestsService, MailMetrics, MailRedis, SecretWatch]
        : [];
    return { module: MailModule, providers: [{ provide: MISSING, useValue: missing }, ...services] };
  }
}
