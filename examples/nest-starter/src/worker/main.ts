import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { KafkaModule } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { client } from '../sale/kafka.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { DecisionsService } from './decisions.service.js';

@Module({ imports: [KafkaModule.forRoot({ client })], providers: [DecisionsService, SeatLocks, Database] })
class WorkerModule {}

(await NestFactory.createApplicationContext(WorkerModule)).enableShutdownHooks();
