import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { KafkaConsumers, KafkaModule } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { serveHealth } from '../sale/health.js';
import { client } from '../sale/kafka.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { DecisionsService } from './decisions.service.js';

@Module({ imports: [KafkaModule.forRoot({ client })], providers: [DecisionsService, SeatLocks, Database] })
class WorkerModule {}

const app = (await NestFactory.createApplicationContext(WorkerModule)).enableShutdownHooks();
serveHealth(() => app.get(KafkaConsumers).checkHealth());
