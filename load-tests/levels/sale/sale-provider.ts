/** The payment provider of a sale. Pure. */
import { CommandError } from '@seatlog/local-stack';
import type { SimulatorSettings } from '@seatlog/payments';
import type { Settings } from '../../engine/plan/settings.ts';
import { parseShares } from './mix.ts';

const SHARES = {
  declined: 'declineShare',
  challenged: 'challengeShare',
  lost: 'lostResponseShare',
  errors: 'serverErrorShare',
  'late-webhooks': 'lateWebhookShare',
  'doubled-webhooks': 'doubledWebhookShare',
  'missing-webhooks': 'missingWebhookShare',
} as const;

type ShareName = keyof typeof SHARES;

/** Any setting or fault of the provider selects the simulated one, because the in-process simulator has none. */
export function providerOf(settings: Settings): Settings['provider'] {
  const isChanged = Object.values(simulatorSettingsOf(settings)).some(Boolean) || settings.fault.includes('provider');
  return isChanged ? 'simulated' : settings.provider;
}

/** Throws a `CommandError` for settings that do not fit together. */
export function simulatorSettingsOf(settings: Settings): Partial<SimulatorSettings> {
  const { 'provider-latency': latencyMs, 'provider-p99': latencyP99Ms, 'provider-faults': faults } = settings;
  if (latencyP99Ms > 0 && latencyP99Ms < latencyMs) {
    throw new CommandError(`--provider-p99 ${latencyP99Ms} is below the median, --provider-latency ${latencyMs}.`);
  }
  const names = Object.keys(SHARES) as ShareName[];
  const shares: Partial<Record<ShareName, number>> =
    faults.toLowerCase() === 'none' ? {} : parseShares('--provider-faults', faults, names);
  return {
    latencyMs,
    latencyP99Ms,
    rateLimit: settings['provider-limit'],
    // Without them, only challenges would cause webhooks.
    webhooksForRequests: Object.keys(shares).some((name) => name.endsWith('webhooks')),
    ...Object.fromEntries(names.map((name) => [SHARES[name], shares[name] ?? 0])),
  };
}
