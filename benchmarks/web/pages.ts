import { setTimeout as sleep } from 'node:timers/promises';
import { ShopServer } from '@seatlog/web/testing';
import type { Browser, CDPSession, Page } from 'playwright-core';

type Plan = ShopServer['hall']['plan'];

const CHANGES_PER_SECOND = 200;
const TICKS_PER_SECOND = 10;
const ZOOM_FRAMES = 60;

/** WebPageTest's profile of a 4G connection. */
const NETWORK_OF_PHONE = {
  offline: false,
  latency: 170,
  downloadThroughput: (9 * 1e6) / 8,
  uploadThroughput: (9 * 1e6) / 8,
};
const CPU_SLOWDOWN_OF_PHONE = 4;

/** Milliseconds from the navigation to the first content. */
export async function measureFirstPaint(browser: Browser, plan: Plan, device: 'loopback' | 'phone'): Promise<number> {
  await using shop = await openShop(browser, plan);
  const { page, session } = shop;
  if (device === 'phone') {
    await session.send('Network.enable');
    await session.send('Network.emulateNetworkConditions', NETWORK_OF_PHONE);
    await session.send('Emulation.setCPUThrottlingRate', { rate: CPU_SLOWDOWN_OF_PHONE });
  }
  await page.goto(shop.server.url);
  return await page.evaluate(async () => {
    const find = () => performance.getEntriesByName('first-contentful-paint')[0]?.startTime;
    while (find() === undefined) await new Promise((resolve) => requestAnimationFrame(resolve));
    return find() ?? 0;
  });
}

export interface ChangesMeasurement {
  readonly frameRateAtRest: number;
  readonly frameRate: number;
  readonly shareOfRestingRate: number;
  /** CPU time of the main thread for each frame with changes. */
  readonly workMsPerFrame: number;
}

export async function measureChanges(browser: Browser, plan: Plan, seconds: number): Promise<ChangesMeasurement> {
  await using shop = await openShop(browser, plan);
  const { page, session, server } = shop;
  await page.goto(server.url);
  await page.getByText('available').first().waitFor();
  const frameRateAtRest = (await countFrames(page, seconds)) / seconds;
  const counted = countFrames(page, seconds);
  await changeSeats(server, seconds);
  const frameRate = (await counted) / seconds;
  // Counting frames is work, too.
  const before = await busyMs(session);
  await changeSeats(server, seconds);
  const workMsPerFrame = ((await busyMs(session)) - before) / (seconds * TICKS_PER_SECOND);
  return { frameRateAtRest, frameRate, shareOfRestingRate: frameRate / frameRateAtRest, workMsPerFrame };
}

async function changeSeats({ hall }: ShopServer, seconds: number): Promise<void> {
  const changes = CHANGES_PER_SECOND / TICKS_PER_SECOND;
  for (let tick = 0; tick < seconds * TICKS_PER_SECOND; tick += 1) {
    for (let change = 0; change < changes; change += 1) {
      const seat = (tick * changes + change * 97) % hall.plan.seats;
      hall.set(hall.stateOf(seat) === '.' ? 's' : '.', seat);
    }
    await sleep(1000 / TICKS_PER_SECOND);
  }
}

/** Milliseconds of CPU time per frame while the visitor zooms with the wheel. */
export async function measureZoom(browser: Browser, plan: Plan): Promise<number> {
  await using shop = await openShop(browser, plan);
  const { page, session, server } = shop;
  await page.goto(server.url);
  await page.getByText('available').first().waitFor();
  const before = await busyMs(session);
  await page.evaluate(async (frames) => {
    const map = document.querySelector('canvas')?.parentElement;
    for (let frame = 0; frame < frames; frame += 1) {
      const deltaY = frame < frames / 2 ? -40 : 40;
      map?.dispatchEvent(new WheelEvent('wheel', { deltaY, clientX: 500, clientY: 500, bubbles: true }));
      await new Promise((resolve) => requestAnimationFrame(resolve));
    }
  }, ZOOM_FRAMES);
  return ((await busyMs(session)) - before) / ZOOM_FRAMES;
}

interface OpenShop extends AsyncDisposable {
  readonly server: ShopServer;
  readonly page: Page;
  readonly session: CDPSession;
}

async function openShop(browser: Browser, plan: Plan): Promise<OpenShop> {
  const server = await ShopServer.start({ plans: [plan], hasConsole: false });
  const context = await browser.newContext({ viewport: { width: 1440, height: 1000 } });
  const page = await context.newPage();
  const session = await context.newCDPSession(page);
  // CPU time, so that other processes do not matter.
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const dispose = async () => {
    await context.close();
    await server.close();
  };
  return { server, page, session, [Symbol.asyncDispose]: dispose };
}

/** CPU time of the main thread. */
async function busyMs(session: CDPSession): Promise<number> {
  const { metrics } = await session.send('Performance.getMetrics');
  return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN);
}

function countFrames(page: Page, seconds: number): Promise<number> {
  return page.evaluate(async (duration) => {
    const end = performance.now() + duration;
    let frames = 0;
    while (performance.now() < end) {
      await new Promise((resolve) => requestAnimationFrame(resolve));
      frames += 1;
    }
    return frames;
  }, seconds * 1000);
}
