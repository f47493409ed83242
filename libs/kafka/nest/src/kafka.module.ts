import { ConfigurableModuleBuilder, Dependencies, Logger, Module, type OnApplicationShutdown } from '@nestjs/common';
import { DiscoveryModule } from '@nestjs/core';
import { createClient, type KafkaClient, type KafkaClientError } from '@seatlog/kafka-client';
import { withTimeout } from '@seatlog/runtime';
import { ApplicationPhaseModule } from './application-phase.module.ts';
import { KafkaConsumers } from './kafka-consumers.ts';
import { KAFKA_CLIENT, KAFKA_OPTIONS, KAFKA_PRODUCER, type KafkaModuleOptions } from './kafka-options.ts';

const DEFAULT_CLOSE_TIMEOUT_MS = 1000;
/** Time to close the connections after the last delivery, in milliseconds. */
const CLOSE_MARGIN_MS = 500;

const { ConfigurableModuleClass } = new ConfigurableModuleBuilder<KafkaModuleOptions>({
  optionsInjectionToken: KAFKA_OPTIONS,
})
  .setClassMethodName('forRoot')
  .setExtras({ isGlobal: true }, (definition, { isGlobal }) => ({ ...definition, global: isGlobal }))
  .build();

/** A client and a producer to inject, and the consumers of all `@KafkaHandler` and `@KafkaBatch` methods. */
export class KafkaModule extends ConfigurableModuleClass implements OnApplicationShutdown {
  readonly #client: KafkaClient;
  readonly #options: KafkaModuleOptions;

  constructor(client: KafkaClient, options: KafkaModuleOptions) {
    super();
    this.#client = client;
    this.#options = options;
  }

  async onApplicationShutdown(): Promise<void> {
    const { closeTimeoutMs: timeoutMs = DEFAULT_CLOSE_TIMEOUT_MS } = this.#options;
    try {
      await withTimeout(timeoutMs + CLOSE_MARGIN_MS, () => this.#client.close({ timeoutMs }));
    } catch (error) {
      process.exitCode = 1;
      new Logger('KafkaClient').error('client did not close', { error });
    }
  }
}

function logWarning({ message, hint }: KafkaClientError): void {
  new Logger('KafkaClient').warn(`${message}; ${hint}`);
}

// Not in decorator syntax, because Node.js runs libraries from their sources and cannot parse it.
Dependencies(KAFKA_CLIENT, KAFKA_OPTIONS)(KafkaModule);
Module({
  imports: [DiscoveryModule, ApplicationPhaseModule],
  providers: [
    {
      provide: KAFKA_CLIENT,
      inject: [KAFKA_OPTIONS],
      useFactory: ({ client }: KafkaModuleOptions) =>
        createClient({ ...client, onWarning: client.onWarning ?? logWarning }),
    },
    {
      provide: KAFKA_PRODUCER,
      inject: [KAFKA_CLIENT, KAFKA_OPTIONS],
      useFactory: (client: KafkaClient, { producer }: KafkaModuleOptions) => client.producer(producer),
    },
    KafkaConsumers,
  ],
  exports: [KAFKA_CLIENT, KAFKA_PRODUCER, KafkaConsumers],
})(KafkaModule);
