import { expect, it, vi } from 'vitest';
import { SpeedReportService } from './speed-report.service.ts';

it('L18: counts the commit between two batches, and sends one report at a time to a slow Redis', () => {
  const save = vi.fn((_worker: string, _report: object) => new Promise(() => {}));
  const service = new SpeedReportService({ workerReports: { save } } as never, { BATCH_MAX_RECORDS: 500 }, {} as never);
  using now = vi.spyOn(performance, 'now');
  for (let at = 200; at <= 10_000; at += 200) {
    now.mockReturnValue(at);
    service.add([{ timestamp: 0 }, { timestamp: 0 }], at - 150);
  }
  expect(save.mock.calls).toMatchObject([[expect.any(String), { seatsPerSecond: 10 }]]);
});

it('T34: keeps reporting after a clock that was ahead is corrected', async () => {
  const save = vi.fn(async (_worker: string, _report: object) => {});
  const service = new SpeedReportService({ workerReports: { save } } as never, { BATCH_MAX_RECORDS: 500 }, {} as never);
  using monotonic = vi.spyOn(performance, 'now');
  using wallClock = vi.spyOn(Date, 'now');
  for (let at = 500; at <= 10_000; at += 500) {
    monotonic.mockReturnValue(at);
    wallClock.mockReturnValue(at === 5000 ? at + 600_000 : at);
    service.add([{ timestamp: 0 }], at - 500);
    await new Promise(setImmediate);
  }
  expect(save.mock.lastCall?.[1]).toMatchObject({ seatsPerSecond: 2, at: 10_000 });
});
