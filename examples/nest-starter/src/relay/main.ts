import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { KafkaModule } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { serveHealth } from '../sale/health.js';
import { client, producer } from '../sale/kafka.js';
import { OutboxService } from './outbox.service.js';

@Module({ imports: [KafkaModule.forRoot({ client, producer })], providers: [OutboxService, Database] })
class RelayModule {}

const app = (await NestFactory.createApplicationContext(RelayModule)).enableShutdownHooks();
serveHealth(() => app.get(OutboxService).checkHealth());
