/**
 * BrokerHeartbeat 0-2: keeps the broker's session alive, and unfences, fences or shuts down the broker on request. See
 * `heartbeat-decision.ts`. The heartbeat also reports the broker's logs of partitions without a leader.
 */
import { apis } from '@seatlog/kafka-protocol';
import { defineControllerHandler } from '../../requests/handler.ts';
import { reportLogs } from '../unclean-recovery-manager.ts';

export const brokerHeartbeat = defineControllerHandler(
  apis.brokerHeartbeat,
  ({ controller, metadata, config, topicCreation: { schema }, clock, log }) =>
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
      reportLogs(metadata.term, request, { config, schema, clock, log });
    },
);
