import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seatIdSchema } from '@seatlog/booking';
import { describeSeat } from '@seatlog/seating-plans';
import { describe, expect, it, onTestFinished } from 'vitest';
import { eventJsonSchema } from './event-schema.ts';
import { exportEvent } from './export-event.ts';
import { MAX_PLAN_BYTES } from './limits.ts';
import { DEMO_EVENTS_FOLDER, readDemoEvents, readEventFile } from './read-event-file.ts';
import { SCHEMA_FILE } from './starter-event.ts';
import { HEAD, parseTexts, problemsOf } from './testing/parse-texts.ts';

const STALLS = 'sections: [{ name: Stalls, rows: A-C, seats: 4, price: 80 }]\n';
const withStart = (time: string) => HEAD.replace('2999-03-01 20:00', time) + STALLS;

describe('times', () => {
  it.each([
    ['2027-03-01 20:00', '2027-03-01T19:00:00.000Z'],
    ['2027-07-01T20:00:00', '2027-07-01T18:00:00.000Z'],
    ['2027-07-01 20:00Z', '2027-07-01T20:00:00.000Z'],
    ['2027-10-31 02:30+01:00', '2027-10-31T01:30:00.000Z'],
  ])("E2: %s is read by the venue's clock unless it has an offset", (time, instant) => {
    expect(parseTexts(withStart(time)).details.startsAt.toISOString()).toBe(instant);
  });

  it.each([
    ['2027-03-28 02:30', 'does not exist in Europe/Berlin'],
    ['2027-10-31 02:30', 'exists twice in Europe/Berlin, because the clocks go back; add +02:00'],
    ['2027-02-30 20:00', 'does not exist in the calendar'],
    ['01/03/2027 20:00', 'is not a date and time'],
    ['2027-03-01', 'has no time of day'],
  ])('E2: %s is refused', (time, cause) => {
    expect(problemsOf(withStart(time))).toEqual([
      expect.stringContaining(`gala.yaml, line 4: startsAt: "${time}" ${cause}`),
    ]);
  });
});

describe('an event file', () => {
  it('E3: has free labels, from which valid and distinct ids are derived', () => {
    const names = ['Loge Süd', 'Loge Sud', 'Second balcony left', 'Second balcony right', '一階 1', '二階 1'];
    const sections = names.map(
      (name) => `  - { name: ${name}, rows: "AA, Gallery-1", seats: "12, 12a, 007", price: 1 }\n`,
    );
    const { seats } = parseTexts(`${HEAD}sections:\n${sections.join('')}`).hall;
    expect(new Set(seats.map(({ seatId }) => seatIdSchema.parse(seatId))).size).toBe(36);
    expect(seats.slice(0, 3).map(describeSeat)).toEqual(
      ['12', '12a', '007'].map((seat) => `Loge Süd, row AA, seat ${seat}`),
    );
    // Fixed, because programs store these ids.
    expect(seats.filter((_, index) => index % 6 === 3).map(({ seatId }) => seatId)).toMatchInlineSnapshot(`
      [
        "gala:LOGESUD-GAFU0R-12",
        "gala:LOGESUD10XG-GAFU0R-12",
        "gala:SECONDBAIKJI-GAFU0R-12",
        "gala:SECONDBANM1F-GAFU0R-12",
        "gala:15N9C-GAFU0R-12",
        "gala:10AFG-GAFU0R-12",
      ]
    `);
  });

  it('sets prices, flags and blocked seats by category, section, row and seat', () => {
    const { hall } = parseTexts(
      `${HEAD}${STALLS}prices: { Stalls/A/1: 120, Stalls/A-B: "22,50 €" }\nblocked: ["Stalls/C/1-2, 4"]\nflags: { wheelchair: [Stalls/B/4] }\nstanding: [{ name: Floor, capacity: 2, price: 0 }]`,
    );
    expect(hall.seats.map(({ price }) => price)).toEqual([
      12_000,
      ...Array(7).fill(2250),
      ...Array(4).fill(8000),
      0,
      0,
    ]);
    const ids = (has: (seat: (typeof hall.seats)[number]) => boolean) =>
      hall.seats.filter(has).map(({ seatId }) => seatId.slice(5));
    expect(ids(({ blocked }) => blocked)).toEqual(['STALLS-C-1', 'STALLS-C-2', 'STALLS-C-4']);
    expect(ids(({ flags }) => flags.includes('wheelchair'))).toEqual(['STALLS-B-4']);
    expect(ids(({ standing }) => standing)).toEqual(['FLOOR-1-1', 'FLOOR-1-2']);
  });

  it.each([
    ['JPY', '1,500', 1500],
    ['KWD', '1.250', 1250],
    ['USD', '$1,200.50', 120_050],
    ['EUR', '1.200,50 EUR', 120_050],
    ['EUR', '22,-', 2200],
    ['EUR', '19.99', 1999],
    ['EUR', '1.2805E+03', 128_050],
  ])('has prices in major units: %s %s', (currency, price, amount) => {
    const yaml = `${HEAD.replace('EUR', currency)}${STALLS}prices: { Stalls: "${price}" }`;
    expect(parseTexts(yaml).hall.seats[0]?.price).toBe(amount);
  });

  it.each([
    ['timezone: UTC', 'unknown setting "timezone"; did you mean timeZone?'],
    ['name: Other', '"name" is set twice'],
    ['version: 2', 'format version 2'],
    ['prices: { Stalls: 22,50 }', '"50" has no value'],
    ['prices: { Stalls: 1.200 }', 'is ambiguous'],
    ['prices: { Stalls: $80 }', 'is not a price in EUR'],
    ['prices: { Stalls: 0.125 }', 'has more decimals than EUR'],
    ['prices: { Stall: 80 }', '"Stall" is neither a category nor a section; the plan has "Stalls"'],
    ['blocked: [Stalls/A/3-5]', '"5" is not a seat of "Stalls/A"'],
    ['blocked: Stalls', 'blocked must be a list'],
    ['maxSeatsPerOrder: 21', 'is too large'],
    ['saleStartsAt: 2999-03-02 10:00', 'is not before the end of the sale'],
    ['refundableUntil: 2999-04-01 10:00', 'is after the end of the event'],
    ['standing: [{ name: Floor, capacity: 5 }]', 'has no price'],
    ['columns: { seat: Chair }', 'needs a CSV file'],
  ])('E1: ignores nothing, and names the line of %j', (line, cause) => {
    const problems = problemsOf(`${HEAD}${STALLS}${line}`);
    expect(problems).toEqual([expect.stringContaining(cause)]);
    expect(problems[0]).toMatch(/^gala.yaml, line 7: /);
  });

  it('has at most 200,000 seats, and a plan of at most 50 MiB', { tags: 'long' }, () => {
    const standing = (capacity: number) =>
      `${HEAD}${STALLS}standing: [{ name: Floor, capacity: ${capacity}, price: 1 }]`;
    expect(parseTexts(standing(199_988)).hall.seats).toHaveLength(200_000);
    expect(problemsOf(standing(199_989))).toEqual(['gala.yaml: the event has 200001 seats, but the limit is 200000']);
    const folder = mkdtempSync(join(tmpdir(), 'seatlog-event-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'gala.yaml'), `${HEAD}plan: large.csv`);
    writeFileSync(join(folder, 'large.csv'), '');
    truncateSync(join(folder, 'large.csv'), MAX_PLAN_BYTES + 1);
    expect(() => readEventFile(join(folder, 'gala.yaml'))).toThrow(/line 6: plan: .*larger than the limit of 50 MiB/);
  });

  it('is exported as files that give the same event, and whose formulas stay text', () => {
    const csv =
      'section,row,seat,price,x,y,flags\n=1+1,@A,-1,9.5,-1.125,2,wheelchair blocked\n"<b>, ""Süd""",1,1,0,3,4,';
    const event = parseTexts(
      `${HEAD}endsAt: 2999-10-27 02:30+01:00\nplan: a.csv\nstanding: [{ name: "#1", capacity: 2, price: 3 }]`,
      { 'a.csv': csv },
    );
    const { 'gala.yaml': yaml = '', ...files } = Object.fromEntries(exportEvent(event));
    expect(files['gala.csv']).toContain("\n'=1+1,'@A,'-1,'=1+1,9.50,-1.125,2,wheelchair blocked\n");
    expect(parseTexts(String(yaml), files)).toEqual(event);
  });
});

describe('the examples', () => {
  it('are test events in the future, with the seats that earlier releases stored', () => {
    const now = new Date('2500-12-31');
    const events = readDemoEvents(now);
    expect(events.filter(({ details }) => !details.test || details.saleEndsAt < now)).toEqual([]);
    const seats = Object.fromEntries(
      events.map(({ details, hall }) => [
        details.eventId,
        [hall.unpack().seats.length, hall.unpack().seats.at(-1)?.seatId],
      ]),
    );
    expect(seats).toMatchObject({
      'spring-gala': [1000, 'spring-gala:D-5-40'],
      'string-quartets': [230, 'string-quartets:B-4-22'],
      'midsummer-open-air': [4320, 'midsummer-open-air:I-20-30'],
    });
  });

  it('have the current JSON Schema, which `seatlog events init` writes', () => {
    expect(JSON.parse(readFileSync(join(DEMO_EVENTS_FOLDER, SCHEMA_FILE), 'utf8'))).toEqual(eventJsonSchema());
  });
});

describe('text with #', () => {
  const withName = (name: string) =>
    `${HEAD.replace('Gala', name)}sections: [{ name: A, rows: 1, seats: 1, price: 1 }]\n`;

  it.each(['Symphony #9', 'Poetry Slam #Finale', 'Poetry Slam # 3'])('such as %s is not cut silently', (name) => {
    expect(parseTexts(withName(name)).warnings).toMatchObject([
      { line: 2, message: expect.stringContaining('quotes') },
    ]);
    expect(parseTexts(withName(`"${name}"`))).toMatchObject({ details: { name }, warnings: [] });
  });

  it('is named as the cause of an empty name', () => {
    expect(problemsOf(withName('#1 Hits'))).toEqual([
      expect.stringMatching(/line 2: name is empty, because "#1 Hits"/),
    ]);
  });

  it('is a comment after other settings', () => {
    expect(parseTexts(`${withName('Gala')}test: true # until Monday`).warnings).toEqual([]);
  });
});

it.each([
  ['EUR', 'prices: { A: 0.49 }', ['"A" cost less than €0.50']],
  ['EUR', 'standing: [{ name: Floor, capacity: 9, price: 0.01 }]', ['"Floor" cost less than €0.50']],
  ['CZK', 'prices: { A: 14 }', ['15.00']],
  ['EUR', 'prices: { A: 0.50 }', []],
  ['GBP', 'prices: { A: 0.30 }', []],
  ['EUR', 'prices: { A: 0 }', []],
  ['EUR', 'prices: { A: 0.49 }\nblocked: [A]', []],
])('warns only of a price on sale that is below the minimum of the provider: %s, %j', (currency, lines, expected) => {
  const yaml = `${HEAD.replace('EUR', currency)}sections: [{ name: A, rows: 2, seats: 2, price: 20 }]\n${lines}\n`;
  const messages = parseTexts(yaml).warnings.map(({ message }) => message);
  expect(messages).toEqual(expected.map((text) => expect.stringContaining(text)));
});
