/** Starts a ticketing service as a Nest application. */
export { bootstrapService, type HttpOptions } from './lifecycle/bootstrap-service.ts';
export { CONFIGURATION, LOGGER, OperationsModule, SERVICE_NAME } from './lifecycle/operations.module.ts';
export { Shutdown } from './lifecycle/shutdown.ts';
