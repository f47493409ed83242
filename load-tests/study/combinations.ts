/** Which options of a load test need or exclude each other. Pure. */
import { bareValue, OperationError } from '@seatlog/runtime';
import { type LoadOptions, type OptionName, SHOP_OPTIONS } from './load-options.ts';

export const hasFans = ({ fans, profile = '' }: LoadOptions): boolean =>
  fans !== undefined || bareValue(profile).toLowerCase() === 'fans';

export const findsPace = ({ pace = '' }: LoadOptions): boolean => bareValue(pace).toLowerCase() === 'find';

/** They need the routes or the settings of Seatlog's shop. */
const WITHOUT_DRIVER: readonly OptionName[] = [
  ...(['check', 'fans', 'pace', 'event', 'think', 'no-keep-alive', 'key', 'dates'] as const),
  ...(['mode', 'guards', 'web'] as const),
];
const OF_PROVIDER: readonly OptionName[] = ['provider-latency', 'provider-p99', 'provider-limit', 'provider-faults'];

export function checkCombination(options: LoadOptions): void {
  const given = (...names: readonly OptionName[]): string[] =>
    names.filter((name) => options[name] !== undefined).map((name) => `--${name}`);
  const exclude = ([first]: readonly string[], [second]: readonly string[], hint: string): void => {
    if (first !== undefined && second !== undefined)
      throw new OperationError(`${first} cannot be used with ${second}`, hint);
  };
  const need = ([first]: readonly string[], name: OptionName, hint: string): void => {
    if (first !== undefined && given(name).length === 0) throw new OperationError(`${first} needs --${name}`, hint);
  };
  exclude(given(...WITHOUT_DRIVER), given('driver'), "it applies only to Seatlog's shop");
  need(given('topic'), 'driver', 'the topic of the shop is known');
  need(given('group'), 'topic', 'name the topic that the group reads');
  need(given('results-topic'), 'topic', 'name the topic of the orders too');
  need(given('payments'), 'driver', 'the shop always takes payments');
  exclude(given('payments'), given('target'), 'only a service that the test starts gets the simulated provider');
  if (options.driver !== undefined && options.target === undefined)
    need(given(...OF_PROVIDER), 'payments', 'add "payments: true" to the study');
  exclude(given('dates'), given('target'), 'name its test events instead, as in --event may-1,may-2');
  exclude(
    given(...(Object.keys(SHOP_OPTIONS) as OptionName[]), 'data'),
    given('target'),
    'it applies only to the temporary shop that the test starts without a target',
  );
  exclude(given('stages'), given('arrivals'), 'choose one');
  exclude(given('seconds'), given('duration'), 'they mean the same, so choose one');
  exclude(given('repeats'), given('shard', 'start-at'), 'only the first repeat could start at that time');
  exclude(
    given('stages', 'arrivals'),
    given('rate', 'seconds', 'duration', 'find-limit'),
    'both determine the arrivals, so choose one',
  );
  exclude(given('find-limit'), given('shard', 'fault'), 'find the limit first, and then use --rate instead');
  if (options.target === undefined) exclude(given('seats'), given('event'), 'the event file has the seats');
  const fans = hasFans(options) ? [...given('fans'), '--profile fans'] : [];
  exclude(
    given('fans'),
    given('rate', 'stages', 'arrivals', 'profile'),
    'for other arrivals, use --profile fans instead of --fans',
  );
  exclude(fans, given('find-limit', 'shard', 'warm-up'), 'a rehearsal is one whole sale from one machine');
  if (options.target !== undefined) exclude(fans, given('seats'), "fans buy all seats of the target's event");
  exclude(
    [...given('crowd'), ...fans],
    given('connections', 'no-keep-alive'),
    'the buyers of a crowd share no connections',
  );
  if (findsPace(options) && fans.length === 0)
    throw new OperationError('--pace find needs --fans', 'use it as in --fans 12000 --seats 20000 --pace find');
  exclude(findsPace(options) ? ['--pace find'] : [], given('fault'), 'find the pace first, and then use its number');
  exclude(given('pace'), given('shard'), 'set the pace in the console of the shop instead');
  const isDriven = options.driver !== undefined;
  if (fans.length === 0 && !isDriven) need(given('patience'), 'crowd', 'only the buyers of a crowd have one');
  need(given('speed'), 'arrivals', 'it changes the speed of a recording');
  need(
    given('shard', 'check', ...(isDriven ? [] : ['settle' as const])),
    'target',
    'a temporary shop has one generator, and always gets the full audit',
  );
  need(given('shard'), 'start-at', 'give all shards the same time, such as the value of $(($(date +%s) + 60))');
  if (given('rate', 'fans', 'stages', 'arrivals', 'find-limit').length === 0)
    throw new OperationError(
      'no option says when the buyers arrive',
      'use --rate, --fans, --stages, --arrivals or --find-limit, or a study of seatlog load list',
    );
}
