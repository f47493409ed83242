import { describe, expect, it } from 'vitest';
import { HEAD, parseTexts, problemsOf } from './testing/parse-texts.ts';

const EVENT = `${HEAD}plan: seats.csv\n`;
const CLEAN =
  'section,row,seat,price,x,y,flags\nLoge Süd,A,1,22.50,0.5,-1,\nLoge Süd,A,2a,1200,1.5,-1,wheelchair companion\n';
const GERMAN =
  'Bereich;Reihe;Platz;Preis (EUR);X;Y;Merkmale\r\nLoge Süd;A;1;22,50;0,5;-1;\r\nLoge Süd;A;2a;1.200,00;1,5;-1;"Rollstuhl; Begleitung"\r\n';
const parse = (csv: string | Uint8Array, settings = '') => parseTexts(EVENT + settings, { 'seats.csv': csv });

describe('a seat list', () => {
  it('has labels, prices, positions and flags', () => {
    expect(parse(CLEAN).hall.seats).toMatchObject([
      { sectionLabel: 'Loge Süd', rowLabel: 'A', seatLabel: '1', price: 2250, position: { x: 0.5, y: -1 }, flags: [] },
      { seatLabel: '2a', category: 'Loge Süd', price: 120_000, flags: ['wheelchair', 'companion'] },
    ]);
  });

  it.each([
    ['semicolons and decimal commas', GERMAN],
    ['Ctrl-Z at its end', `${CLEAN}\x1a`],
    ['a header that is repeated in capitals', `${CLEAN}SECTION,ROW,SEAT,PRICE,X,Y,FLAGS`],
    ['a heading with semicolons', CLEAN.replace('flags', 'flags,notes; a; b; c; d; e; f; g; row; seat')],
    ['apostrophes against formulas', CLEAN.replace('22.50,0.5,-1,', "'+22.50 €,0.5,'-0.1e1,'-")],
    ['tabs', CLEAN.replaceAll(',', '\t')],
    ['the headings of a database', CLEAN.replace('section,row,seat', 'seat_section,seat_row,seat_number')],
    ['a BOM and a separator line', `\ufeffsep=;\n${GERMAN}`],
    ['a title and empty rows', `"Seats, by row",,\n,,,\n${CLEAN.replace('\n', '\n\n,,,,,,\n')},,,\n`],
    [
      'decomposed accents and stray spaces',
      CLEAN.normalize('NFD').replaceAll(',', ' , ').replace('Loge ', 'Loge\u00a0'),
    ],
    [
      'columns in another order',
      'Y,X,FLAGS,Seat No.,Price,Row,Zone\n-1,.5,,1.0,€22.5,A,Loge Süd\n-1,1.5,companion|wheelchair,2a,"1,200.00",A,Loge Süd',
    ],
  ])('gives the same hall with %s', (_, csv) => {
    expect(parse(csv).hall).toEqual(parse(CLEAN).hall);
  });

  it.each([
    ['seat\n1\n2', ['1', '2']],
    ['Our hall\n\nPlatz;Nr\n1;7\n2;8', ['1', '2']],
    ["seat\n'1-2\n't Hoekje", ['1-2', "'t Hoekje"]],
    ['seat\n1-1\n1-2', ['1-1', '1-2']],
  ])('needs only the column of the seats: %j', (csv, labels) => {
    expect(parse(csv, 'prices: { Hall: 5 }').hall.seats.map(({ seatLabel }) => seatLabel)).toEqual(labels);
  });

  it('prefers the plain headings to those of a database', () => {
    const { hall } = parse('zone,seat_section,row,seat_row,seat,price\nPit,7,A,1,2,5');
    expect(hall.seats).toMatchObject([{ sectionLabel: 'Pit', rowLabel: 'A' }]);
  });

  it('warns of a line that has no number among numbered seats', () => {
    const { warnings } = parse('seat\n1\n2\nW', 'prices: { Hall: 5 }');
    expect(warnings).toMatchObject([{ line: 4, message: expect.stringContaining('this one is "W"') }]);
  });

  it.each(['TRUE FALSE', 'VRAI FAUX', 'WAHR FALSCH', 'VERDADERO FALSO'])('reads the checkboxes %s', (words) => {
    const [yes, no] = words.split(' ');
    const { hall, warnings } = parse(`seat,price,blocked\n1,5,${yes}\n2,5,${no}\n,,${no}\n,,${no}`);
    expect([hall.seats.map(({ blocked }) => blocked), warnings]).toEqual([[true, false], []]);
  });

  it.each([
    ['Price (£)', 'EUR'],
    ['Prix en $', 'EUR'],
    ['price_gbp', 'EUR'],
    ['PriceUSD', 'EUR'],
    ['Preis in CHF', 'EUR'],
    ['Price (HK$)', 'USD'],
    ['Cost (zł)', 'GBP'],
  ])('refuses the column %s for an event in %s', (heading, currency) => {
    const yaml = `${EVENT.replace('EUR', currency)}columns: { price: "${heading}" }`;
    const problem = expect.stringMatching(`line 1: the prices are in .*, but the event is in ${currency}`);
    expect(problemsOf(yaml, { 'seats.csv': `seat,${heading}\n1,5` })).toEqual([problem]);
  });

  it.each([
    ['Price (€)', 'EUR'],
    ['Price for all', 'EUR'],
    ['Preis in Euro', 'EUR'],
    ['Price incl. VAT', 'GBP'],
    ['Price ($)', 'CAD'],
    ['Price (C$)', 'CAD'],
    ['Price (US$)', 'USD'],
  ])('reads the column %s for an event in %s', (heading, currency) => {
    const yaml = `${EVENT.replace('EUR', currency)}columns: { price: "${heading}" }`;
    expect(problemsOf(yaml, { 'seats.csv': `seat,${heading}\n1,5` })).toEqual([]);
  });

  it('warns of a price of the event file that replaces another one of the list', () => {
    const message = expect.stringMatching(/^€10.00 for "Hall" replaces €22.50 \(seats.csv, line 2\)/);
    expect(parse('seat,price\n1,22.50', 'prices: { Hall: 10 }').warnings).toMatchObject([{ line: 7, message }]);
    expect(parse('seat,price\n1,10', 'prices: { Hall: 10 }').warnings).toEqual([]);
  });

  it('can have other headings, and reports the columns that it does not use', () => {
    const { hall, warnings } = parse(
      'Tier,Line,Chair,Note\nPit,1,2,old',
      'columns: { section: Tier, row: Line, seat: Chair }\nprices: { Pit: 5 }',
    );
    expect(hall.seats).toMatchObject([{ seatId: 'gala:PIT-1-2', price: 500 }]);
    expect(warnings).toEqual([{ file: 'seats.csv', line: 1, message: 'ignoring the columns "Note"' }]);
  });

  it.each(['Pit.', 'Ｐｉｔ'])('warns that the section %s looks like another one', (name) => {
    const { warnings } = parse(`section,row,seat,price\n${name},1,1,5\nPit,1,2,5`);
    expect(warnings).toEqual([{ file: 'seats.csv', line: 2, message: expect.stringContaining('looks like "Pit"') }]);
  });

  it('has every faulty line reported with its number', () => {
    const csv = 'Title\n\nsection,row,seat,price\nA,1,1,ten\n,1,2,5\nA,1,3,22,50\nA,1,02-Jan,5\nA,1,4,5\nB,,,15';
    expect(problemsOf(EVENT, { 'seats.csv': csv })).toEqual([
      expect.stringContaining('seats.csv, line 4: price: "ten" is not a price'),
      expect.stringContaining('seats.csv, line 5: the line has no section'),
      expect.stringContaining('seats.csv, line 6: the line has more cells than the header'),
      expect.stringContaining('seats.csv, line 7: seat: "02-Jan" was changed by a spreadsheet'),
      expect.stringContaining('seats.csv, line 9: the line has no seat'),
    ]);
  });

  it.each([
    ['section,row,seat,price\nA,1,1,5\nA,1,1,6', 'seats.csv, line 3: A, row 1, seat 1 is already in line 2'],
    [
      'row,seat,price\n1,3,5\n1,3,6',
      'line 3: this seat is already in line 2, and the list has no column for the section',
    ],
    ['section,row,seat,price\nPit,1,1,5\npit,1,2,5', 'seats.csv, line 3: "pit" differs from "Pit" only in letter case'],
    [
      'section,row,seat,price\nA,1,1,5\nA,1,2,',
      'line 3: the seat has no price; if it is not for sale, write "blocked"',
    ],
    ['seat,Cost\n1,5', 'if the column "Cost" has the prices, add columns: { price: "Cost" }'],
    ['seat,Price (£)\n1,5', 'line 1: the prices are in £, but the event is in EUR'],
    ['seat,price\n1,£5\n2,£6\n3,£7', 'line 2: price: "£5" is not a price in EUR; correct the currency'],
    ['seat,price\n1,1.355 €', 'write 1355 or a price with 2 decimals'],
    ['seat,price\n1,#DIV/0!', '"#DIV/0!" is the error of a formula'],
    [Buffer.from('PK\x03\x04\x14\x00\xff', 'latin1'), 'the file is a workbook or an archive; open it in a spreadsheet'],
    ['section,row,seat\nA,1,1', 'gala.yaml, line 6: the category "A" (seats.csv, line 2) has no price'],
    ['section,row,seat,price\nA,1,"1,5', 'seats.csv, line 2: a quote is not closed'],
    ['A,1,1,5', 'seats.csv, line 1: the header has no column "seat", only "A", "1", "1", "5"; name the columns in'],
    ['Our hall\nLine;Chair\n1;2', 'seats.csv, line 2: the header has no column "seat", only "Line", "Chair"'],
    ['row,seat,price\nA,1-10,5', 'seats.csv, line 2: seat: "1-10" looks like a range; write one line per seat'],
    ['row,seat,price\nA-C,1,5', 'seats.csv, line 2: row: "A-C" looks like a range'],
    [
      Buffer.from(GERMAN, 'latin1'),
      'seats.csv: the file is not text in UTF-8; save it as plain text in UTF-8, which Excel calls "CSV UTF-8"',
    ],
  ])('names the cause in %j', (csv, problem) => {
    expect(problemsOf(EVENT, { 'seats.csv': csv })).toEqual([expect.stringContaining(problem)]);
  });
});

describe('a seat list with levels', () => {
  type Listed = { level: string } & Record<'row' | 'seat' | 'x' | 'height' | 'depth', number>;
  /** The balcony begins above row 4 of the stalls. */
  const hall = (header: string, line: (seat: Listed) => unknown[]) =>
    [
      header,
      ...(
        [
          ['stalls', 1, 8],
          ['balcony', 12, 11],
        ] as const
      ).flatMap(([level, height, depth]) =>
        Array.from({ length: 100 }, (_, index) => {
          const [row, seat] = [Math.floor(index / 10) + 1, (index % 10) + 1];
          return line({ level, row, seat, x: seat / 2, height: height + row / 4, depth: depth + row });
        }),
      ),
    ].join('\n');
  const PRICES = 'prices: { stalls centre: 5, balcony centre: 5 }';
  const depthsOf = ({ hall: { seats } }: ReturnType<typeof parse>) =>
    Object.fromEntries(
      [...Map.groupBy(seats, (seat) => seat.sectionLabel)].map(([name, all]) => [
        name,
        [all[0]?.position?.y, all.at(-1)?.position?.y],
      ]),
    );

  it.each([
    ['the height in y', 'x,y,z', (s: Listed) => [s.x, s.height, s.depth], /y looks like the height/],
    ['the height in z', 'x,y,z', (s: Listed) => [s.x, s.depth, s.height], /drawing "balcony" behind/],
    ['only x and z', 'x,z', (s: Listed) => [s.x, s.depth], /drawing "balcony" behind/],
  ])('is drawn tier by tier with %s', (_, axes, coordinates, warning) => {
    const csv = hall(`Level,section,row,seat,${axes}`, (s) => [s.level, 'centre', s.row, s.seat, ...coordinates(s)]);
    const event = parse(csv, PRICES);
    expect(depthsOf(event)).toEqual({ 'stalls centre': [9, 18], 'balcony centre': [20.5, 29.5] });
    expect(event.warnings.map(({ message }) => message).join('\n')).toMatch(warning);
  });

  it('has its sections as tiers if it has heights, and keeps a y that the event file names', () => {
    const csv = hall('section,row,seat,price,x,y,z', (s: Listed) => [
      s.level,
      s.row,
      s.seat,
      5,
      s.x,
      s.height,
      s.depth,
    ]);
    expect(depthsOf(parse(csv))).toEqual({ stalls: [9, 18], balcony: [20.5, 29.5] });
    expect(depthsOf(parse(csv, 'columns: { y: y }'))).toEqual({ stalls: [1.25, 3.5], balcony: [12.25, 14.5] });
  });

  it('keeps the names and places of sections that neither repeat nor cover each other', () => {
    const line = (s: Listed) => [s.level, s.level, s.row, s.seat, 5, s.x + (s.level === 'stalls' ? 0 : 5), s.depth];
    const event = parse(hall('tier,section,row,seat,price,x,y', line));
    expect(depthsOf(event)).toEqual({ stalls: [9, 18], balcony: [12, 21] });
    expect(event.warnings).toEqual([]);
  });

  it('names once the unknown column that tells repeated seats apart, with a remedy that works', () => {
    const line = (s: Listed) => [`${s.level}${s.row}/${s.seat}`, s.level, 'centre', s.row, s.seat];
    const csv = hall('id,Wing,section,row,seat', line);
    expect(problemsOf(EVENT + PRICES, { 'seats.csv': csv })).toEqual([
      expect.stringMatching(/^seats.csv, line 102: .* "Wing"; add columns: \{ level: "Wing" \}/),
    ]);
    expect(parse(csv, `${PRICES}\ncolumns: { level: "Wing" }`).hall.seats).toHaveLength(200);
  });
});

describe('positions under other headings', () => {
  const list = (headings: string, ...cells: string[]) =>
    parse([`row,seat,price,${headings}`, ...cells.map((each, index) => `A,${index + 1},5,${each}`)].join('\n'));

  it.each(['map_x,map_y', 'X coord,Y coord', 'cx,cy', 'Left,Top'])('are used: %s', (headings) => {
    const { hall, warnings } = list(headings, '10,"1,020.00"', '38,-20.5');
    expect(hall.seats.map(({ position }) => position)).toEqual([
      { x: 10, y: 1020 },
      { x: 38, y: -20.5 },
    ]);
    expect(warnings).toMatchObject([{ line: 1, message: expect.stringContaining('taking the positions') }]);
  });

  it.each([
    ['a seat has none', 'map_x,map_y', '10,20', ','],
    ['all seats have the same', 'map_x,map_y', '0,0', '0,0'],
    ['there are two pairs', 'map_x,map_y,label_x,label_y', '1,2,3,4', '5,6,7,8'],
  ])('are only suggested if %s', (_, headings, ...cells) => {
    const { hall, warnings } = list(headings, ...cells);
    expect(hall.seats.map(({ position }) => position)).toEqual([null, null]);
    expect(warnings[0]?.message).toContain('add columns: { x: "map_x", y: "map_y" }');
  });
});
