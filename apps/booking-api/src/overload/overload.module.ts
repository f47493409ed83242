import { Global, Inject, Module, type NestModule } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { HealthRegistry, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { CheckoutMetrics } from '../checkout/checkout-metrics.ts';
import { CheckoutStateModule } from '../checkout/checkout.module.ts';
import type { Configuration } from '../configuration.ts';
import { connectionLimit } from '../http/connections.ts';
import type { HttpAdapter } from '../http/http-adapter.ts';
import { BacklogService } from './backlog.service.ts';
import { Gates } from './gates.ts';
import { ProviderLimit } from './provider-limit.ts';
import { shedLoad } from './shed-load.ts';

/** Everything that protects this process from too many requests. Importing this module is all that it takes. */
@Global()
@Module({
  imports: [CheckoutStateModule],
  providers: [Gates, BacklogService, ProviderLimit],
  exports: [Gates, BacklogService, ProviderLimit],
})
export class OverloadModule implements NestModule {
  constructor(
    private readonly adapterHost: HttpAdapterHost<HttpAdapter>,
    private readonly gates: Gates,
    private readonly health: HealthRegistry,
    private readonly metrics: CheckoutMetrics,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'MAX_CONNECTIONS'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Nest calls this before it adds the routes. */
  configure(): void {
    const adapter = this.adapterHost.httpAdapter;
    adapter.connections.limit = connectionLimit(this.configuration.MAX_CONNECTIONS, this.logger);
    shedLoad(adapter, {
      gates: this.gates,
      health: this.health,
      onRejected: (code) => this.metrics.countOutcome(code),
    });
  }
}
