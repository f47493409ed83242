/**
 * Sends requests to a controller in the test itself. The response arrives during `send`, or when the change is
 * committed.
 */
import type { ControllerServices } from '../../raft/controller-services.ts';
import type { ControllerRequests } from '../controller-requests.ts';
import { LocalController } from '../local-controller.ts';

export function directRequests(services: ControllerServices): ControllerRequests {
  const controller = new LocalController(services);
  return {
    send: (api, version, body, _options, done) => controller.send(api, version, body, done),
  };
}
