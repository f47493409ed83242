import { type DynamicModule, Module, type ModuleMetadata } from '@nestjs/common';
import { CheckStep } from './1-check.ts';
import { LockStep } from './2-lock.ts';
import { PayStep } from './3-pay.ts';
import { PublishStep } from './4-publish.ts';
import { RespondStep } from './5-respond.ts';
import { ChallengeStore } from './challenge-store.ts';
import { ChallengeService } from './challenge.service.ts';
import { CheckoutMetrics } from './checkout-metrics.ts';
import { CheckoutService } from './checkout.service.ts';
import { CheckoutFailures } from './failures.ts';
import { BuyerQueue, ProcessLoad, FormerResponses, ProviderGate, SeatLimits } from './ports.ts';
import { ProviderCalls } from './provider-calls.ts';
import { ReservationPublisher } from './reservation-publisher.ts';

/** What other modules read about orders. It needs no port, so the modules that plug into the checkout can import it. */
@Module({ providers: [ChallengeStore, CheckoutMetrics], exports: [ChallengeStore, CheckoutMetrics] })
export class CheckoutStateModule {}

/** Places orders. It has no routes, and imports no other folder of this application. */
@Module({})
export class CheckoutModule {
  /**
   * The arguments must provide the `Catalogue` and the `PaymentGateway`. They can replace the `ReservationPublisher` and the
   * defaults in `ports.ts`. The application must also import `SeatLockModule` and `KafkaModule`.
   */
  static register({ imports = [], providers = [] }: Pick<ModuleMetadata, 'imports' | 'providers'>): DynamicModule {
    const steps = [CheckStep, LockStep, PayStep, PublishStep, RespondStep, CheckoutFailures, ProviderCalls];
    const defaults = [BuyerQueue, ProcessLoad, SeatLimits, FormerResponses, ProviderGate, ReservationPublisher];
    return {
      module: CheckoutModule,
      imports: [CheckoutStateModule, ...imports],
      // The last provider of a token counts.
      providers: [CheckoutService, ChallengeService, ...steps, ...defaults, ...providers],
      exports: [CheckoutService, ChallengeService, CheckoutFailures, ReservationPublisher, CheckoutStateModule],
    };
  }
}
