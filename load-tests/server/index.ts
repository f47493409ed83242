/** The control server, for the demo. It is not in the lab's `index.ts`, because it loads Fastify. */
export { ControlError, ControlServer } from './control-server.ts';
export { addLabRoutes } from './lab-routes.ts';
