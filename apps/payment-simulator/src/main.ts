import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { serveSimulator } from '@seatlog/payments/simulator';
import { watchParent } from '@seatlog/runtime';
import { createLogger, readConfigurationOrExit } from '@seatlog/service';
import { configurationSchema } from './configuration.ts';

const SERVICE = 'payment-simulator';

const configuration = readConfigurationOrExit(SERVICE, configurationSchema);
const { PAYMENT_SIMULATOR_FOLDER: folder, SEATLOG_PARENT_PID: parentPid } = configuration;
const logger = createLogger({ service: SERVICE, level: configuration.LOG_LEVEL });
try {
  mkdirSync(folder, { recursive: true });
  const server = await serveSimulator({
    file: join(folder, 'payments.sqlite'),
    host: configuration.HTTP_HOST,
    port: configuration.HTTP_PORT,
    publicUrl: configuration.PAYMENT_SIMULATOR_PUBLIC_URL,
    secret: configuration.PAYMENT_SIMULATOR_SECRET,
    webhookUrl: configuration.PAYMENT_WEBHOOK_URL,
    settings: { rateLimit: configuration.PAYMENT_RATE_LIMIT, ...configuration.PAYMENT_SIMULATOR_SETTINGS },
  });
  const stop = (): void => void server.close().then(() => process.exit(0));
  for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, stop);
  if (parentPid !== undefined) watchParent(parentPid, stop);
  logger.info({ settings: server.simulator.state.settings }, 'started');
} catch (error) {
  logger.fatal({ error }, 'could not start');
  process.exit(1);
}
