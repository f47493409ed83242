import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { Journal, type JournalEntry } from './journal.ts';
import { readJournal } from './read-journal.ts';

const buyer = { at: 1, userId: 'ann', eventId: 'gala' };
const order = { ...buyer, idempotencyKey: 'k' };
const reserve = { ...order, request: 'reserve', seatIds: ['gala:A-1-1'] } as const;
const status = { ...order, request: 'status', orderId: 'o', status: 'CONFIRMED' } as const;

function read(content: string | Buffer) {
  const file = join(folderOfTest(), 'journal.jsonl');
  writeFileSync(file, content);
  return readJournal(file);
}
const linesOf = (...entries: unknown[]) => entries.map((entry) => `${JSON.stringify(entry)}\n`).join('');

describe('readJournal', () => {
  it('reads every type of entry that a journal writes', async () => {
    const entries: JournalEntry[] = [
      { ...reserve, sessionId: 's', outcome: { type: 'accepted', orderId: 'o', reservationIds: ['r'] } },
      { ...reserve, sessionId: 's', outcome: { type: 'refused', status: 409, code: 'SEAT_TAKEN' } },
      { ...reserve, sessionId: 's', outcome: { type: 'unknown', reason: 'timeout' } },
      { ...order, request: 'cancel', orderId: 'o', accepted: true },
      status,
      { ...buyer, request: 'place', sessionId: 's', arrivedAt: 0, queueId: 5, state: 'waiting', number: 3 },
    ];
    const file = join(folderOfTest(), 'journal.jsonl');
    const journal = new Journal(file);
    for (const entry of entries) journal.write(entry);
    await journal.close();
    expect(readJournal(file)).toEqual(entries);
  });

  it('reads the entries of release 0.1.0', () => {
    const accepted = { orderId: 'o', reservationIds: ['r'] };
    const outcomes = [
      { kind: 'accepted', ...accepted },
      { kind: 'unknown', why: 'timeout' },
    ];
    expect(read(linesOf(...outcomes.map((outcome) => ({ ...reserve, outcome }))))).toEqual([
      { ...reserve, sessionId: 'ann', outcome: { type: 'accepted', ...accepted } },
      { ...reserve, sessionId: 'ann', outcome: { type: 'unknown', reason: 'timeout' } },
    ]);
  });

  it('reads a file that was saved on Windows', () => {
    const text = `\uFEFF${JSON.stringify(status)}\r\n\r\n`;
    expect(read(text)).toEqual([status]);
  });

  it.for([
    [linesOf({ ...status, version: 2 }), /Line 2 of .* has format version 2/],
    [linesOf({ ...reserve, outcome: { result: 'accepted' } }), /Line 2 of .* outcome\.type/],
    [linesOf({ ...status, request: 'refund' }), /Line 2 of .* request/],
    [linesOf(null), /Line 2 of .* is not an entry/],
    ['{"at":1,"use', /Line 2 of .* is not JSON/],
  ] as const)('refuses %s', ([line, message]) => {
    expect(() => read(linesOf(status) + line)).toThrow(message);
  });
});
