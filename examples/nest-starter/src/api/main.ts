import { Logger, Module, StandardSchemaValidationPipe } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { KafkaModule } from '@seatlog/kafka-nest';
import { config } from '../sale/config.js';
import { Database } from '../sale/database.js';
import { client } from '../sale/kafka.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { OrdersController } from './orders.controller.js';
import { OrdersService } from './orders.service.js';

const acks = ({ all: 'all', 1: 1, 0: 0 } as const)[config.ACKS];
/** A buyer waits for the brokers, so the producer gives up early. */
const producer = { acks, maxBlockMs: 3000, requestTimeoutMs: 3000, deliveryTimeoutMs: 5000 };

@Module({
  imports: [KafkaModule.forRoot({ client, producer })],
  controllers: [OrdersController],
  providers: [OrdersService, SeatLocks, Database],
})
class ApiModule {}

const app = await NestFactory.create(ApiModule, new FastifyAdapter({ bodyLimit: 1024 }));
app.useGlobalPipes(new StandardSchemaValidationPipe()).enableShutdownHooks();
await app.listen(config.PORT, config.HOST);
Logger.log(`Selling seats at ${await app.getUrl()}`, 'Api');
