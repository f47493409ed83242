/** Prices and coordinates, with a decimal point or a decimal comma. */
import { decimalsOf, formatPrice, MAX_AMOUNT } from '@seatlog/booking';
import { bareValue, InputError, invalidValue, quoted } from '@seatlog/runtime';
import { MAX_COORDINATE, MAX_RAW_LENGTH } from './limits.ts';
import { WrongCurrencyError } from './problems.ts';

export type DecimalMark = '.' | ',';

/** The separator may group thousands or begin a fraction. */
const AMBIGUOUS = /^[+-]?[1-9]\d{0,2}([.,])\d{3}$/;
const MAX_LENGTH = 40;
/** Such as `#DIV/0!`, `#WERT!` or `#N/A`. */
const FORMULA_ERROR = /^#(N\/[AD]|NV|[\p{Lu}/0¡¿]+[!?])$/u;

export function parseCurrency(text: string): string {
  const currency = bareValue(text).toUpperCase();
  if (Intl.supportedValuesOf('currency').includes(currency)) return currency;
  throw invalidValue(text, 'is not a currency', 'use its code of ISO 4217, such as EUR or USD');
}

/** Returns the minor units of a price such as `22.50`, `22,50 €` or `$1,200.00`. Without a currency, it returns hundredths. */
export function parsePrice(text: string, currency: string | null): number {
  if (text.length > MAX_RAW_LENGTH) throw invalidValue(text, 'is not a price', 'write it like 22.50');
  if (FORMULA_ERROR.test(text))
    throw invalidValue(text, 'is the error of a formula', 'correct the cell in the spreadsheet, and save it again');
  const value = bareValue(text).replace(/([.,])[-–]+(?=\D*$)/, '$100');
  if (/^free$/i.test(value)) return 0;
  if (/^\D*[-−–(]/.test(value)) throw invalidValue(text, 'is negative or empty', 'write 0 for a free seat');
  const [, before = '', digits, after = ''] =
    (value.length <= MAX_LENGTH &&
      /^([^\d.,]*|\p{L}+\.\s?)([.,]?\d(?:[\d.,\s'’_]*\d)?(?:[eE][+-]?\d+)?)(\D*)$/u.exec(value)) ||
    [];
  const decimals = currency === null ? 0 : decimalsOf(currency);
  const number =
    digits === undefined
      ? null
      : toNumber(digits, decimals === 0 ? 'none' : decimals === 3 && !digits.includes(',') ? '.' : null, decimals);
  if (number === null) throw invalidValue(text, 'is not a price', 'write it like 22.50');
  if (currency === null) return Math.round(100 * number);
  const unit = `${before}${after}`.replaceAll(/[\s.+]/g, '');
  if (unit !== '' && !symbolsOf(currency).has(unit.toUpperCase())) {
    const problem = `is not a price in ${currency}`;
    if (!isCurrency(unit.toUpperCase())) throw invalidValue(text, problem, 'write only the number');
    throw new WrongCurrencyError(
      text,
      problem,
      `correct the currency in the event file, or write all prices in ${currency}`,
    );
  }
  const exact = number * 10 ** decimals;
  const amount = Math.round(exact);
  // Spreadsheets save results of formulas such as 22.499999999999996.
  if (Math.abs(exact - amount) > 1e-4) {
    const hint = `round all prices to ${decimals} decimals, or correct the currency in the event file`;
    throw new WrongCurrencyError(text, `has more decimals than ${currency}`, hint);
  }
  if (amount > MAX_AMOUNT) throw invalidValue(text, 'is too large', `use at most ${formatPrice(MAX_AMOUNT, currency)}`);
  return amount;
}

/** `mark` decides what `1.234` means. Without it, such a value is refused. */
export function parseDecimal(text: string, mark: DecimalMark | null): number {
  const value = bareValue(text).replace(/^[−–]/, '-');
  const number = value.length <= MAX_LENGTH ? toNumber(value, mark) : null;
  if (number === null) throw invalidValue(text, 'is not a number', 'write it like 12.5');
  return number;
}

export function parseCoordinate(text: string, mark: DecimalMark | null): number {
  const number = parseDecimal(text, mark);
  if (Math.abs(number) > MAX_COORDINATE)
    throw invalidValue(text, 'is too far away', `stay within ${MAX_COORDINATE} of 0`);
  return number;
}

/** Returns the decimal mark of the first number that can be read in only one way. */
export function decimalMarkOf(numbers: readonly string[]): DecimalMark | null {
  const clear = numbers.find((text) => /^[^.,]*[.,]\d+$/.test(text) && !AMBIGUOUS.test(text));
  if (clear === undefined) return null;
  return clear.includes(',') ? ',' : '.';
}

function toNumber(text: string, known: DecimalMark | 'none' | null, maxDecimals = Infinity): number | null {
  const [, ambiguous] = AMBIGUOUS.exec(text) ?? [];
  if (ambiguous !== undefined && known === null) {
    const problem = `${quoted(text)} is ambiguous: the separator may group thousands or begin a fraction`;
    const fraction = String(Number(text.replace(',', '.')));
    const hasThreeDecimals = /\.\d{3}$/.test(fraction);
    const other =
      hasThreeDecimals && maxDecimals < 3
        ? `a price with ${maxDecimals} decimals`
        : `${fraction}${hasThreeDecimals ? '0' : ''}`;
    const hint = `write ${text.replace(ambiguous, '')} or ${other}`;
    throw new InputError('AMBIGUOUS_VALUE', problem, hint);
  }
  if (ambiguous !== undefined) return Number(text.replace(ambiguous, ambiguous === known ? '.' : ''));
  if (/^[+-]?(?:\d+[.,]?\d*|[.,]\d+)(?:e[+-]?\d+)?$/i.test(text)) return Number(text.replace(',', '.')) + 0;
  const [, whole, separator, mark, fraction = '0'] =
    /^([+-]?\d{1,3}([.,\s'’_])\d{2,3}(?:\2\d{3})*)(?:([.,])(\d+))?$/.exec(text) ?? [];
  if (whole === undefined || separator === mark || !/\d{3}$/.test(whole)) return null;
  return Number(`${whole.replaceAll(/[^\d-]/g, '')}.${fraction}`);
}

/** Returns the currency that a heading such as `Price (£)` or `price_gbp` names, if that is another one. */
export function foreignCurrencyIn(heading: string, currency: string): string | undefined {
  const own = symbolsOf(currency);
  const words =
    heading
      .normalize('NFKC')
      .slice(0, 200)
      .replace(/^(ticket|seat)?\W?(price|preis|prix|precio|prezzo|prijs)/i, '')
      .match(/[\p{L}\p{Sc}]+/gu) ?? [];
  return words.find((word) => {
    const unit = word.toUpperCase();
    // These codes are also words, as in "Price for all".
    if (own.has(unit) || (word !== unit && /^(ALL|TOP|TRY|CUP)$/.test(unit))) return false;
    const [sign] = /\p{Sc}/u.exec(word) ?? [];
    return (
      (sign !== undefined && !own.has(sign)) || (unit.length > 1 && isCurrency(unit) && !isLocalSign(unit, currency))
    );
  });
}

/** Such as `US$` or `C$`, which begin like the code of their currency. */
function isLocalSign(unit: string, currency: string): boolean {
  return /\p{Sc}$/u.test(unit) && currency.startsWith(unit.slice(0, -1));
}

let allSymbols: ReadonlySet<string> | undefined;

function isCurrency(unit: string): boolean {
  allSymbols ??= new Set(Intl.supportedValuesOf('currency').flatMap((currency) => [...symbolsOf(currency)]));
  return allSymbols.has(unit);
}

const symbols = new Map<string, ReadonlySet<string>>();

function symbolsOf(currency: string): ReadonlySet<string> {
  const spell = (currencyDisplay: 'symbol' | 'narrowSymbol' | 'name'): string =>
    new Intl.NumberFormat('en', { style: 'currency', currency, currencyDisplay, maximumFractionDigits: 0 })
      .format(1)
      .replaceAll(/[\d\s.]/g, '')
      .toUpperCase();
  return symbols.getOrInsertComputed(
    currency,
    () => new Set([currency, spell('symbol'), spell('narrowSymbol'), spell('name')]),
  );
}
