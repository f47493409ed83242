/**
 * Starts the Firefox and the WebKit of the machine through WebDriver, because Playwright drives only its own builds of
 * them. A test needs the name of its engine as a tag.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort, until } from '@seatlog/local-stack';
import { Builder, type WebDriver } from 'selenium-webdriver';

const START_TIMEOUT_MS = 60_000;

const ENGINES = {
  firefox: {
    program: 'geckodriver',
    // Without DNS, Firefox cannot contact Mozilla's services. Its tests use IP addresses.
    capabilities: { browserName: 'firefox', 'moz:firefoxOptions': { prefs: { 'network.dns.disabled': true } } },
  },
  webkit: { program: 'WebKitWebDriver', capabilities: { browserName: 'MiniBrowser' } },
};

/** Opens a window with a new profile on a virtual display. Disposing of `resources` removes all three. */
export async function openEngine(engine: keyof typeof ENGINES, resources: AsyncDisposableStack): Promise<WebDriver> {
  const { program, capabilities } = ENGINES[engine];
  const home = await mkdtemp(join(tmpdir(), `seatlog-${engine}-`));
  resources.defer(() => rm(home, { recursive: true, force: true, maxRetries: 10 }));
  const env = {
    PATH: process.env['PATH'],
    HOME: home,
    TMPDIR: home,
    DISPLAY: await startDisplay(resources),
    // There is no desktop session and no graphics card.
    DBUS_SESSION_BUS_ADDRESS: 'disabled:',
    WEBKIT_DISABLE_COMPOSITING_MODE: '1',
    WEBKIT_SKIA_ENABLE_CPU_RENDERING: '1',
  };
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  resources.adopt(spawn(program, ['--host=127.0.0.1', `--port=${port}`], { env, stdio: 'ignore' }), stop);
  await until(program, async () => (await fetch(`${url}/status`)).ok, { timeoutMs: START_TIMEOUT_MS });
  const driver = await new Builder()
    .disableEnvironmentOverrides()
    .usingServer(url)
    .withCapabilities(capabilities)
    .build();
  resources.defer(() => driver.quit());
  await driver.manage().window().setRect({ x: 0, y: 0, width: 1440, height: 1100 });
  return driver;
}

/** Returns the name of the display. Xvfb chooses a free number, and prints it when it is ready. */
async function startDisplay(resources: AsyncDisposableStack): Promise<string> {
  const server = spawn('Xvfb', ['-displayfd', '1', '-screen', '0', '1440x1100x24'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  resources.adopt(server, stop);
  const [number] = await once(server.stdout, 'data', { signal: AbortSignal.timeout(START_TIMEOUT_MS) });
  return `:${Number(String(number))}`;
}

async function stop(child: ChildProcess): Promise<void> {
  if (child.kill()) await once(child, 'exit');
}
