// @module-tag long
import { afterAll, expect, it } from 'vitest';
import { UploadReader } from './upload-reader.ts';

const HEAD = 'id: gala\nname: Gala\ntimeZone: UTC\nstartsAt: 2999-03-01 20:00\ncurrency: EUR\n';
const hall = (rows: number) => ({
  files: [],
  text: `${HEAD}sections: [{ name: S, rows: ${rows}, seats: 100, price: 5 }]`,
});
const reader = new UploadReader();
afterAll(() => reader.stop());

it('reads the largest hall, and lets the oldest of too many waiting uploads give way', async () => {
  const results = await Promise.allSettled([2000, 1, 2, 3, 4].map((rows) => reader.read(hall(rows))));
  expect(
    results.map((result) => (result.status === 'fulfilled' ? result.value.plan?.seats : result.reason.status)),
  ).toEqual([200_000, 503, 200, 300, 400]);
});

it('refuses a file that needs too much memory, and reads the next one', async () => {
  const line = (seat: number) => Array.from({ length: 19 }, (_, cell) => `${cell}/${seat}`).join();
  const csv = `section,seat${',note'.repeat(17)}\n${Array.from({ length: 200_000 }, (_, seat) => line(seat)).join('\n')}`;
  await expect(reader.read({ files: [{ name: 'a.csv', base64: btoa(csv) }] })).rejects.toThrow('limit of 256 MiB');
  expect((await reader.read(hall(1))).plan?.seats).toBe(100);
});
