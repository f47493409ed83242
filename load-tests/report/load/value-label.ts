/** The values of a list in words, which can follow "with" or begin a sentence. Pure. */
import type { Plan, PlannedCell } from '../../run/plan/plan.ts';
import type { Settings } from '../../run/plan/settings.ts';
import { formatMs, listOf, plural, settingText } from '../labels.ts';

function wordsOf(settings: Settings): Readonly<Record<string, string>> {
  return {
    workers: plural(settings.workers, 'worker'),
    partitions: plural(settings.partitions, 'partition'),
    brokers: plural(settings.brokers, 'broker'),
    apis: plural(settings.apis, 'API'),
    acks: `acks=${settings.acks}`,
    'min-isr': `min ISR ${settings['min-isr']}`,
    key: `the key "${settings.key}"`,
    mode: settings.mode === 'sync' ? 'direct writes' : 'writes through the log',
    guards: { all: 'all guards', index: 'the unique index alone', none: 'no guard' }[settings.guards],
    rate: `${settings.rate} buyers/s`,
    'work-per-seat': `${formatMs(settings['work-per-seat'])} of work per seat`,
    'provider-limit': `a provider limit of ${settings['provider-limit']}/s`,
  };
}

export function valueLabel({ dimensions }: Plan, { settings }: PlannedCell): string {
  const words = dimensions.map(({ name }) => {
    const [what, value] = [name.replaceAll('-', ' '), settings[name]];
    const isTime = settingText(name, value) !== String(value);
    return wordsOf(settings)[name] ?? (isTime ? `a ${what} of ${formatMs(Number(value))}` : `${what} ${value}`);
  });
  return listOf(words, 'and');
}

/** The label of a combination has an "and" of its own, so those are joined as alternatives. */
export const listOfValues = (labels: readonly string[], conjunction: 'and' | 'or' = 'and'): string =>
  labels.some((label) => label.includes(' and ')) ? labels.join(', or ') : listOf(labels, conjunction);
