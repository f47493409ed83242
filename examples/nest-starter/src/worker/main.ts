import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { KafkaConsumers, KafkaModule } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { serveHealth } from '../sale/health.js';
import { client, consumer } from '../sale/kafka.js';
import { Redis } from '../sale/redis.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { LocksConsumer } from './locks.consumer.js';
import { OrdersConsumer } from './orders.consumer.js';

@Module({
  imports: [KafkaModule.forRoot({ client, consumer })],
  providers: [OrdersConsumer, LocksConsumer, SeatLocks, Redis, Database],
})
class WorkerModule {}

const app = (await NestFactory.createApplicationContext(WorkerModule)).enableShutdownHooks();
serveHealth(() => app.get(KafkaConsumers).checkHealth());
