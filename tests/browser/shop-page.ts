/** What visitors do on the page with the seat map. */
import type { Locator, Page } from 'playwright-core';

/** `A-4-18` */
type SeatLabel = string;

/** The grid cell of a seat. Its section must be open. */
export function seatCell(page: Page, label: SeatLabel): Locator {
  const [, row, number] = label.split('-');
  return page.getByRole('gridcell', { name: `Row ${row}, seat ${number},` });
}

/** The states of the open section as the page names them, in the format of the seat map's stream. */
export async function shownStates(page: Page): Promise<string> {
  const names = await page.getByRole('gridcell').evaluateAll((cells) => cells.map((cell) => cell.ariaLabel ?? ''));
  const states: Readonly<Record<string, string>> = { available: '.', 'in a basket': 'h', sold: 's' };
  return names.map((name) => states[name.split(', ').at(-1) ?? ''] ?? '?').join('');
}

/** Where the seats of the open section are on the page, by row and number, such as `4-18`. */
export function seatCentres(page: Page): Promise<(readonly [string, { readonly x: number; readonly y: number }])[]> {
  return page.getByRole('gridcell').evaluateAll((cells) =>
    cells.map((cell) => {
      const { x, y, width, height } = cell.getBoundingClientRect();
      const [, row, number] = /^Row (.+), seat (\w+),/.exec(cell.ariaLabel ?? '') ?? [];
      return [`${row}-${number}`, { x: x + width / 2, y: y + height / 2 }] as const;
    }),
  );
}

/** The states of the open section as the map paints them. */
export async function paintedStates(page: Page): Promise<string> {
  const seats = await page.evaluate(() => {
    const [canvas] = document.querySelectorAll('canvas');
    const context = canvas?.getContext('2d');
    const frame = canvas?.getBoundingClientRect();
    if (context === undefined || context === null || frame === undefined) throw new Error('There is no canvas');
    return [...document.querySelectorAll('[role=gridcell]')].map((cell) => {
      const { x, y, width, height } = cell.getBoundingClientRect();
      const alphaAt = (dx: number) =>
        context.getImageData(x - frame.x + width / 2 + dx * width, y - frame.y + height / 2, 1, 1).data[3];
      return [alphaAt(0), alphaAt(0.2), alphaAt(0.29)].map((alpha) => Number((alpha ?? 0) > 100)).join('');
    });
  });
  // A disc is filled off its centre, a ring is empty inside, and a cross is thin.
  const shapes: Readonly<Record<string, string>> = { 111: '.', '001': 'h', 100: 's' };
  return seats.map((shape) => shapes[shape] ?? '?').join('');
}

export async function openSection(page: Page, name: string): Promise<void> {
  await page.getByRole('button', { name: new RegExp(`^${name} .*available$`) }).click();
}

/** Chooses seats of one section on the map. */
export async function chooseSeats(page: Page, ...labels: readonly SeatLabel[]): Promise<void> {
  await openSection(page, labels[0]?.split('-')[0] ?? '');
  for (const label of labels) await seatCell(page, label).click();
  await heldFor(page).waitFor();
}

export const heldFor = (page: Page): Locator => page.getByRole('region', { name: 'Your basket' }).getByText('Held for');

export async function pay(page: Page, card?: string): Promise<void> {
  if (card !== undefined) await page.getByLabel('Card').selectOption(card);
  await page.getByRole('button', { name: /^Pay €/ }).click();
}

export const confirmation = (page: Page): Locator =>
  page.getByRole('heading', { name: 'Your reservation is confirmed' });

/** Seats in the basket, such as `Stalls · row 4 · seat 18`. */
export const basketSeats = (page: Page): Promise<readonly string[]> =>
  page
    .getByRole('region', { name: 'Your basket' })
    .getByText(/ · row \d+ · seat \d+$/)
    .allTextContents();

/** Seconds that the seats are still held. */
export async function secondsLeft(page: Page): Promise<number> {
  const [minutes = 0, seconds = 0] = ((await page.getByText(/^\d+:\d\d$/).textContent()) ?? '').split(':').map(Number);
  return 60 * minutes + seconds;
}

/** Runs in the page. Records whether the pay button was there at any time since the page was loaded. */
export function recordPayButton(): void {
  Reflect.set(window, 'hadPayButton', false);
  new MutationObserver(() => {
    const buttons = [...document.querySelectorAll('button[type=submit]')];
    if (buttons.some(({ textContent }) => textContent.startsWith('Pay'))) Reflect.set(window, 'hadPayButton', true);
  }).observe(document, { childList: true, subtree: true, characterData: true });
}

/** Replaces the camera of a page by a video of this picture. */
export async function showToCamera(page: Page, picture: Buffer): Promise<void> {
  await page.evaluate(
    async (bytes) => {
      const image = await createImageBitmap(new Blob([new Uint8Array(bytes)]));
      const canvas = Object.assign(document.createElement('canvas'), { width: 640, height: 480 });
      setInterval(() => canvas.getContext('2d')?.drawImage(image, 100, 100), 50);
      navigator.mediaDevices.getUserMedia = async () => canvas.captureStream();
    },
    [...picture],
  );
}
