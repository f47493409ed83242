import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { KafkaConsumers, KafkaModule } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { serveHealth } from '../sale/health.js';
import { client, consumer } from '../sale/kafka.js';
import { PaymentProvider } from '../sale/payment-provider.js';
import { WorkerLag } from '../sale/worker-lag.js';
import { AbandonedHolds } from './abandoned-holds.js';
import { PaymentsConsumer } from './payments.consumer.js';

@Module({
  imports: [KafkaModule.forRoot({ client, consumer })],
  providers: [PaymentsConsumer, AbandonedHolds, PaymentProvider, WorkerLag, Database],
})
class PaymentsModule {}

const app = (await NestFactory.createApplicationContext(PaymentsModule)).enableShutdownHooks();
serveHealth(() => {
  app.get(KafkaConsumers).checkHealth();
  app.get(AbandonedHolds).checkHealth();
});
