/**
 * DescribeCluster 0-1: the cluster id, the controller, and the live brokers with their addresses on the listener that
 * received the request. Only controller listeners describe controllers.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { clusterOperations, OPERATIONS_NOT_REQUESTED } from '../metadata/authorized-operations.ts';
import { controllerFor, reachableBrokers } from '../metadata/listener-endpoints.ts';
import { defineHandler } from '../requests/handler.ts';

const EndpointType = { BROKER: 1, CONTROLLER: 2 } as const;

export const describeCluster = defineHandler(apis.describeCluster, (services) => (request, context, respond) => {
  const { image, clusterId, nodeId } = services.metadata;
  const brokers = reachableBrokers(image, context.listenerName);
  const { endpointType } = request;
  if (endpointType !== EndpointType.BROKER) {
    const isController = endpointType === EndpointType.CONTROLLER;
    respond({
      throttleTimeMs: 0,
      errorCode: isController ? ErrorCode.MISMATCHED_ENDPOINT_TYPE : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
      errorMessage: isController
        ? 'This is a broker listener: send the request to a controller.'
        : `Unknown endpoint type ${endpointType}.`,
      clusterId: '',
      brokers: [],
    });
    return;
  }
  respond({
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    endpointType,
    clusterId,
    controllerId: controllerFor(nodeId, brokers),
    brokers: brokers.map(({ id, ...address }) => ({
      brokerId: id,
      ...address,
    })),
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? clusterOperations
      : OPERATIONS_NOT_REQUESTED,
  });
});
