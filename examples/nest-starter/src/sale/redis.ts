import { Injectable, Logger, type OnApplicationShutdown } from '@nestjs/common';
import { Redis as Client } from 'ioredis';
import { config } from './config.js';

/** A connection to the keys of this sale. A buyer waits for each command, so it fails early while Redis is down. */
@Injectable()
export class Redis extends Client implements OnApplicationShutdown {
  constructor() {
    super(config.REDIS_URL, { keyPrefix: `${config.SALE}:`, commandTimeout: 2000, maxRetriesPerRequest: 1 });
    this.on('error', (error: Error) => Logger.warn(error.message, 'Redis'));
  }

  onApplicationShutdown(): void {
    this.disconnect();
  }
}
