import { useVirtualTime } from '@seatlog/local-stack/testing';
import { expect, it, vi } from 'vitest';
import { EventAudits } from './event-audits.ts';

const { pass, after } = useVirtualTime();
const PASSED = { oversold: [] as string[], duplicated: [], missingRefunds: [], lateRejections: 1 };

it('repeats the audits of changed and failed events in each round, and those of quiet events in turns', async () => {
  const events = Array.from({ length: 101 }, (_, index) => ({
    eventId: `e${index}`,
    isCurrent: index > 0,
    hasChanged: index === 99,
  }));
  const auditEvent = vi.fn(async (eventId: string) =>
    eventId === 'e100' ? { ...PASSED, oversold: ['seat'] } : PASSED,
  );
  const audits = new EventAudits({ auditEvent, findReservedEvents: async () => events });
  const round = async (): Promise<string[]> => {
    auditEvent.mockClear();
    expect(await audits.ofCurrent()).toMatchObject({ oversold: ['seat'], lateRejections: 100 });
    return auditEvent.mock.calls.flat();
  };
  expect(await round()).toHaveLength(100);
  const later = await Array.fromAsync({ length: 5 }, round);
  for (const eventIds of later) expect([eventIds.length, ...eventIds.slice(-2)]).toEqual([22, 'e99', 'e100']);
  expect(new Set(later.flat()).size).toBe(100);
  expect(await audits.ofAll()).toMatchObject({ lateRejections: 101 });
});

it('runs a slow audit once for all viewers, and then pauses for four times as long', async () => {
  const auditEvent = vi.fn(after(3000, PASSED));
  const audits = new EventAudits({ auditEvent, findReservedEvents: async () => [] });
  for (let second = 0; second < 29; second += 1) {
    void audits.of(['gala']);
    await pass(1000);
  }
  expect(auditEvent).toHaveBeenCalledTimes(2);
});
