import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { KafkaModule } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { serveHealth } from '../sale/health.js';
import { client } from '../sale/kafka.js';
import { OutboxService } from './outbox.service.js';

/** A shutdown waits for the rows in flight, so the producer gives up early. The rows stay in the outbox. */
const producer = { maxBlockMs: 3000, requestTimeoutMs: 3000, deliveryTimeoutMs: 5000 };

@Module({ imports: [KafkaModule.forRoot({ client, producer })], providers: [OutboxService, Database] })
class RelayModule {}

const app = (await NestFactory.createApplicationContext(RelayModule)).enableShutdownHooks();
serveHealth(() => app.get(OutboxService).checkHealth());
