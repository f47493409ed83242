import { describe, expect, it } from 'vitest';
import { checkPlan, starterEvent } from './starter-event.ts';
import { filledIn, parseTexts, problemsOf } from './testing/parse-texts.ts';

const planOf = (csv: string) => checkPlan({ name: 'a.csv', bytes: Buffer.from(csv) });
const starterOf = (csv: string) => starterEvent({ eventId: 'gala', plan: planOf(csv) });
const pricesOf = (yaml: string, csv: string) => parseTexts(yaml, { 'a.csv': csv }).hall.seats.map(({ price }) => price);

describe('the file of `events init`', () => {
  it('invents no name, time zone, start, currency, price or venue, and each problem leads to its blank', () => {
    const starter = starterEvent({ eventId: '2027', localTimeZone: 'Asia/Seoul' });
    const blanksOf = (yaml: string) =>
      problemsOf(yaml).map((problem) => yaml.split('\n')[Number(/line (\d+)/.exec(problem)?.[1]) - 1]?.trim());
    expect(blanksOf(starter)).toEqual(['name:', 'timeZone:', 'startsAt:', 'currency:']);
    expect(blanksOf(filledIn(starter))).toEqual(['Stalls:', 'Balcony:']);
    const { details, hall, warnings } = parseTexts(filledIn(starter).replaceAll(/(?<=Stalls:|Balcony:) $/gm, ' 5'));
    expect([details.venue, hall.seats.length, warnings]).toEqual([null, 1000, []]);
  });

  it('keeps the prices of a list in any currency', () => {
    const csv = 'seat,category,price\n1,Premium,£45.00\n2,Standard,£30.00';
    expect(planOf(csv).problems).toEqual([]);
    expect(pricesOf(filledIn(starterOf(csv), 'GBP'), csv)).toEqual([4500, 3000]);
  });

  it.each(['', '8o,00'])('has no price for a category with the cell %j, whose line is reported', (cell) => {
    const csv = (price: string) => `seat;category;price\n1;Premium;80,00\n2;Premium;${price}`;
    const yaml = filledIn(starterOf(csv(cell)));
    expect(planOf(csv(cell)).problems).toMatchObject([{ line: 3 }]);
    expect(problemsOf(yaml, { 'a.csv': csv(cell) })).toEqual([expect.stringContaining('a.csv, line 3: ')]);
    expect(pricesOf(yaml, csv('80,00'))).toEqual([8000, 8000]);
  });

  it('reports a duplicate seat before the blanks are filled in', () => {
    const csv = 'row,seat,category\nA,1,Best\nA,2,best\n';
    expect(planOf(csv).problems).toEqual([]);
    expect(planOf(`${csv}A,2,Best`).problems).toMatchObject([
      { file: 'a.csv', line: 4, message: expect.stringContaining('is already in line 3') },
    ]);
  });

  it('has a blank for each category without prices, and says where its seats are', () => {
    const csv = 'section,seat,category\nStalls,1,0815\nBox,1,0815\nBox,2,0815\nBox,3,"Yes: no"\nBox,4,NOT AVAILABLE';
    const yaml = filledIn(starterOf(csv));
    expect(yaml).toContain('  # 3 seats: Box 2, Stalls 1\n  "0815": \n  # 1 seat in Box\n  "Yes: no": \n');
    expect(pricesOf(yaml.replaceAll('": \n', '": 7\n'), csv)).toEqual([700, 700, 700, 700, 0]);
  });
});
