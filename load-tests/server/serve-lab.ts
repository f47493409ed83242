import { CommandError, errorMessage } from '@seatlog/runtime';
import type { ControlServer } from './control-server.ts';

/** Port 0 selects a free one. The server is imported here, so that other commands do not have to load Fastify. */
export async function serveLab(port: number): Promise<ControlServer> {
  const { ControlServer } = await import('./control-server.ts');
  const { addLabRoutes } = await import('./lab-routes.ts');
  const server = new ControlServer();
  addLabRoutes(server.routes);
  await server.listen(port).catch((error: unknown) => {
    throw new CommandError(`Cannot listen: ${errorMessage(error)}. Use another --port.`);
  });
  return server;
}
