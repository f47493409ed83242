/**
 * Two Vite servers, in front of the booking API and of the console. They take the usual ports of those if they are free,
 * so the links of the manual and forwarded ports lead to the pages with hot reload.
 */
import { once } from 'node:events';
import { Server } from 'node:http';
import { createRequire } from 'node:module';
import path from 'node:path';
import { claimPort, freePort, localUrl, print } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import { BROWSER_URL_VARIABLES, readBrowserUrls } from '@seatlog/ticketing-stack';
import { createServer, type InlineConfig, type PluginOption } from 'vite';
import { capture, root, toolPath } from '../steps.ts';
import { ensurePackages } from '../toolchain/packages.mjs';
import { inFrontOf } from './pages-plugin.ts';

const SITES = [
  { name: 'shop', service: 'booking-api', ports: [8080, 5173] },
  { name: 'console', service: 'console', ports: [8081, 5174] },
] as const;
const WEB = path.join(root, 'apps', 'web');
const PREFRESH = path.join(import.meta.dirname, 'prefresh');

/** The services fill their data into built documents, and the ghost buyers load those. */
export async function buildPages(): Promise<void> {
  const built = await capture(toolPath('nx'), ['build', '@seatlog/web']);
  if (!built.hasPassed) throw new CommandError(`Cannot build the pages:\n${built.output}`);
}

export class PageServers extends AsyncDisposableStack {
  /** SHOP_URL and CONSOLE_URL, for the services. */
  readonly variables: Record<string, string> = {};

  static async open(urlOf: (service: string) => string | undefined): Promise<PageServers> {
    ensurePackages(PREFRESH);
    const prefresh = createRequire(`${PREFRESH}/`)('@prefresh/vite') as () => PluginOption;
    const servers = new PageServers();
    for (const { name, service, ports } of SITES) {
      const port = await firstFree(ports);
      const url = readBrowserUrls()[service] ?? localUrl(port);
      // With a server of its own, Vite would end this process at a signal, before the demo has stopped.
      const server = new Server();
      const vite = await createServer({
        ...configOf(name),
        plugins: [prefresh(), inFrontOf(name, () => urlOf(service))],
        server: {
          middlewareMode: true,
          ws: { server },
          allowedHosts: [new URL(url).hostname],
          // The service decides which other pages may use it.
          cors: false,
          // By default, Vite would serve the whole checkout, with the secrets in .data.
          fs: { allow: [WEB, path.join(root, 'libs'), path.join(root, 'node_modules'), PREFRESH] },
        },
      });
      servers.defer(() => vite.close());
      await once(server.on('request', vite.middlewares).listen(port, '127.0.0.1'), 'listening');
      servers.defer(() => server.close().closeAllConnections());
      print(`  ✓ pages of ${service} at ${localUrl(port)}`);
      servers.variables[BROWSER_URL_VARIABLES[service]] = url;
    }
    return servers;
  }
}

function configOf(site: string): InlineConfig {
  const runtime = ['@prefresh/core', '@prefresh/utils'];
  return {
    configFile: path.join(WEB, 'vite.config.ts'),
    root: WEB,
    appType: 'custom',
    clearScreen: false,
    cacheDir: path.join(root, 'node_modules', '.vite', site),
    // A package that Vite finds only later would reload the page.
    optimizeDeps: { entries: [`src/${site}/**/*.html`], include: ['preact/jsx-dev-runtime'] },
    oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
    resolve: { alias: Object.fromEntries(runtime.map((name) => [name, path.join(PREFRESH, 'node_modules', name)])) },
    define: { HALL_PICTURE_URL: JSON.stringify('/src/shop/waiting-room/hall-picture-main.tsx') },
  };
}

async function firstFree(ports: readonly number[]): Promise<number> {
  for (const port of ports) if (await claimPort(port)) return port;
  return freePort();
}
