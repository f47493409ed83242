/**
 * Selects the variables of the user that the demo passes to its services. variables.json is generated from the schemas
 * of the services, by tests/compatibility/surface/passed-variables.ts.
 */
import type { SaleSettings } from '@seatlog/contracts';
import { bareValue, CommandError } from '@seatlog/runtime';
import variables from './variables.json' with { type: 'json' };

type Settings = Readonly<Record<string, string>>;

const STRIPE_VARIABLES = ['STRIPE_SECRET_KEY', 'STRIPE_PUBLISHABLE_KEY', 'STRIPE_WEBHOOK_SECRET'];

/** The options of `seatlog demo` that overlap with variables. */
export interface SettingFlags {
  /** Default: PRODUCER_ACKS, or all. */
  readonly acks?: SaleSettings['acks'];
  readonly key?: SaleSettings['key'];
  /** Default: WAITING_ROOM_SHOP_PACE, or automatic. */
  readonly pace?: number | undefined;
  /** A setting of the simulated payment provider. */
  readonly providerLimit?: number | undefined;
  /** Ids of the events of `--event`. */
  readonly eventIds?: readonly string[];
  /** Passes the variables of Stripe to the apps. A key that merely is in the shell must not take real money. */
  readonly stripe?: boolean | undefined;
}

export interface DemoSettings {
  readonly settings: Settings;
  /** One line for each reason why variables that are set have no effect. */
  readonly warnings: readonly string[];
}

/** Returns the settings of services that are set. Empty variables count as absent, as in the services. */
export function serviceSettings(environment: NodeJS.ProcessEnv = process.env): Settings {
  const entries = variables.passed.map((name) => [name, environment[name] ?? ''] as const);
  return Object.fromEntries(entries.filter(([, value]) => bareValue(value) !== ''));
}

/** Returns a secret as the services read it, so that the demo itself can send it. */
export function secretSetting(name: string, environment: NodeJS.ProcessEnv = process.env): string | undefined {
  return bareValue(environment[name] ?? '') || undefined;
}

export function demoSettings(flags: SettingFlags, environment: NodeJS.ProcessEnv = process.env): DemoSettings {
  const settings = { ...serviceSettings(environment) };
  const warnings: string[] = [];
  const ignore = (names: readonly string[], reason: string): void => {
    const set = names.filter((name) => bareValue(environment[name] ?? '') !== '');
    for (const name of set) delete settings[name];
    if (set.length > 0) warnings.push(`Ignoring ${set.join(', ')}: ${reason}`);
  };
  const override = (name: string, flag: string, value: string | undefined): void => {
    if (value === undefined) return;
    ignore([name], `${flag} takes precedence.`);
    settings[name] = value;
  };

  ignore(variables.ignored, 'the demo chooses its addresses, names, files and broker configs itself.');
  override('PRODUCER_ACKS', '--acks', flags.acks);
  override('PAYMENT_RATE_LIMIT', '--provider-limit', flags.providerLimit?.toString());
  override('WAITING_ROOM_SHOP_PACE', '--pace', flags.pace?.toString());
  override('FEATURED_EVENTS', '--event', flags.eventIds?.join(',') || undefined);
  // The demo applies this flag after the start, as the control room does.
  if (flags.key !== undefined) ignore(['PARTITION_KEY'], '--key takes precedence.');
  // A key that merely is in the shell must not take real money.
  if (flags.stripe !== true) ignore(STRIPE_VARIABLES, 'payments are simulated without --stripe.');
  const missing = flags.stripe === true ? STRIPE_VARIABLES.filter((name) => !(name in settings)) : [];
  if (missing.length > 0) throw new CommandError(`--stripe needs these variables: ${missing.join(', ')}`);
  for (const name of ['OPERATOR_SECRET', 'DOOR_SECRET']) {
    const secret = secretSetting(name, environment);
    if (secret !== undefined) settings[name] = secret;
  }
  return { settings, warnings };
}
