import { useVirtualTime } from '@seatlog/local-stack/testing';
import { createLogger } from '@seatlog/service';
import { expect, it, vi } from 'vitest';
import { SeatMapService } from './seat-map.service.ts';

const { pass } = useVirtualTime();

it('E24: follows only ten seat maps, among them those with buyers and the one that the operator opens', async () => {
  const halls = Array.from({ length: 100 }, (_, day) => ({
    eventId: `show-${day}`,
    counts: { free: 0, held: 0, sold: 1 },
  }));
  const sections = [{ name: 'A', rows: [{ name: '1', from: 1, count: 1 }] }];
  const open = new Set<string>();
  vi.spyOn(globalThis, 'fetch').mockImplementation(async (url, request) => {
    const [, , eventId, stream] = (url as URL).pathname.split('/');
    if (eventId === undefined) return Response.json(halls);
    if (stream === undefined) return Response.json({ eventId, sections });
    const start = (body: ReadableStreamDefaultController): void => {
      open.add(eventId);
      body.enqueue(Buffer.from('event: snapshot\ndata: {"at":0,"states":"s"}\n\n'));
      request?.signal?.addEventListener('abort', () => {
        open.delete(eventId);
        body.error(new Error('aborted'));
      });
    };
    return new Response(new ReadableStream({ start }));
  });
  const service = new SeatMapService(
    { MAP_URL: 'http://map.invalid' },
    createLogger({ service: 'test', level: 'silent' }),
  );
  service.onApplicationBootstrap();
  using _ = { [Symbol.dispose]: () => service.beforeApplicationShutdown() };
  await pass(2000);
  for (const { counts } of halls.slice(50, 70)) {
    counts.held += 1;
    await pass(1000);
  }
  expect([...open]).toEqual(halls.slice(50, 60).map(({ eventId }) => eventId));
  expect((await service.seatsOf('show-99'))?.get('show-99:A-1-1')).toMatchObject({ isSold: true });
  expect(open.size).toBe(10);
});
