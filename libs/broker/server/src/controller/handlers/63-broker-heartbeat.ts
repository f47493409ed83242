/**
 * BrokerHeartbeat 0-2: keeps the broker's session alive, and unfences, fences or shuts down the broker on request. See
 * `heartbeat-decision.ts`.
 */
import { apis } from '@seatlog/kafka-protocol';
import { defineControllerHandler } from '../../requests/handler.ts';

export const brokerHeartbeat = defineControllerHandler(
  apis.brokerHeartbeat,
  ({ controller }) =>
    (request, context, respond) => {
      const isConnected = (): boolean => context.isConnected();
      controller.heartbeat({ ...request, isConnected }, (outcome) => {
        if (outcome.type === 'failed') {
          respond({ throttleTimeMs: 0, errorCode: outcome.errorCode, shouldShutDown: false });
          return;
        }
        const { errorCode, isCaughtUp, isFenced, shouldShutDown } = outcome.response;
        respond({ throttleTimeMs: 0, errorCode, isCaughtUp, isFenced, shouldShutDown });
      });
    },
);
