import { Logger, Module, StandardSchemaValidationPipe } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { KafkaModule } from '@seatlog/kafka-nest';
import { config } from '../sale/config.js';
import { Database } from '../sale/database.js';
import { client, producer } from '../sale/kafka.js';
import { PaymentProvider } from '../sale/payment-provider.js';
import { Redis } from '../sale/redis.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { WorkerLag } from '../sale/worker-lag.js';
import { Backpressure } from './backpressure.js';
import { IdempotencyKeys } from './idempotency-keys.js';
import { OrdersController } from './orders.controller.js';
import { OrdersService } from './orders.service.js';

// acks=all: an order is accepted only when all in-sync replicas have it, so it survives the failure of a broker.
const acks = ({ all: 'all', 1: 1, 0: 0 } as const)[config.ACKS];

@Module({
  imports: [KafkaModule.forRoot({ client, producer: { ...producer, acks } })],
  controllers: [OrdersController],
  providers: [OrdersService, IdempotencyKeys, Backpressure, WorkerLag, SeatLocks, PaymentProvider, Redis, Database],
})
class ApiModule {}

const app = await NestFactory.create(ApiModule, new FastifyAdapter({ bodyLimit: 1024 }));
app.useGlobalPipes(new StandardSchemaValidationPipe()).enableShutdownHooks();
await app.listen(config.PORT, config.HOST);
Logger.log(`Selling seats at ${await app.getUrl()}`, 'Api');
