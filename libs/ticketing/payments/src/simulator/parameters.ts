/** Reads the parameters of a request as strictly as Stripe does. Each function throws a `StripeApiError`. */
import { StripeApiError } from './objects.ts';

export function text(parameters: URLSearchParams, name: string, pattern: RegExp): string {
  const value = parameters.get(name);
  if (value === null || !pattern.test(value)) throw invalid(name);
  return value;
}

export function choice<Value extends string>(
  parameters: URLSearchParams,
  name: string,
  values: readonly Value[],
): Value {
  const value = values.find((each) => each === parameters.get(name));
  if (value !== undefined) return value;
  throw new StripeApiError(400, `The parameter ${name} must be one of ${values.join(', ')}.`, { param: name });
}

export function integer(parameters: URLSearchParams, name: string, min: number, max: number): number | null {
  if (!parameters.has(name)) return null;
  const value = Number(text(parameters, name, /^\d+$/));
  if (value < min || value > max) throw invalid(name);
  return value;
}

/** An empty value is no value. */
export function metadataOf(parameters: URLSearchParams): string {
  const entries = [...parameters].filter(([name, value]) => name.startsWith('metadata[') && value !== '');
  return JSON.stringify(Object.fromEntries(entries.map(([name, value]) => [name.slice(9, -1), value])));
}

/** Returns the names without their brackets, such as `metadata` for `metadata[order]`. */
export function namesOf(parameters: URLSearchParams): string[] {
  return Array.from(parameters.keys(), (name) => name.replace(/\[.*/s, ''));
}

/** Every request may also have `expand` and `metadata`. */
export function refuseOthers(parameters: URLSearchParams, known: readonly string[]): void {
  const param = namesOf(parameters).find((name) => !known.includes(name) && name !== 'expand' && name !== 'metadata');
  if (param === undefined) return;
  const message = `The simulated provider does not know the parameter ${param}.`;
  throw new StripeApiError(400, message, { code: 'parameter_unknown', param });
}

export function invalid(param: string): StripeApiError {
  return new StripeApiError(400, `The parameter ${param} is missing or not supported with this value.`, { param });
}
