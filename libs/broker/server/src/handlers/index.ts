/**
 * The APIs that this broker serves, by key. ApiVersions advertises exactly these, with the version ranges of
 * kafka-protocol.
 */
import { administrationHandlers } from '../controller/administration-handlers.ts';
import { forwardToController } from '../controller/forward-to-controller.ts';
import type { HandlerDefinition } from '../requests/handler.ts';
import * as localHandlers from './local-handlers.ts';

/** The metrics list the APIs in this order. */
export const handlerTable: readonly HandlerDefinition[] = [
  ...Object.values(localHandlers),
  ...administrationHandlers.map(forwardToController),
].sort((left, right) => left.api.key - right.api.key);
