import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { serveSimulator, warmUpSimulator } from '@seatlog/payments/simulator';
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
    syncs: configuration.PAYMENT_SIMULATOR_FSYNC,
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
if (configuration.WARM_UP_ORDERS > 0) {
  // V8 would discard the code of functions that have not run for a while.
  setFlagsFromString('--no-flush-bytecode');
  await warmUpSimulator(configuration.WARM_UP_ORDERS).then(
    (payments) => logger.info({ payments }, 'warmed up'),
    (error: unknown) => logger.warn({ error }, 'cannot warm up, so the first payments will be slow'),
  );
}
