/** Finds the mistakes in a driver, a study or a user's own service that would make its sale meaningless. */
import { until } from '@seatlog/local-stack';
import { readBooks } from '@seatlog/payments';
import { systemSleep } from '@seatlog/runtime';
import { SetUpError } from '../../run/runner/subject.ts';
import type { OrderResult } from '../buyers/driver-calls.ts';
import { type Purchase, purchaseOf } from '../buyers/purchases.ts';
import type { SaleGenerator } from '../buyers/start-generator.ts';
import type { ServiceObserver } from '../observers/service-observer.ts';
import { groupsOf } from '../shop/order-log.ts';
import type { ServiceStack } from '../shop/service-stack.ts';
import type { StartSteps } from '../shop/start-steps.ts';
import type { TrialOptions } from './sale-trial.ts';

const POLL_MS = 100;
const MAX_BLOCKED_SECONDS = 10;

interface StartedService extends Omit<TrialOptions, 'seed'> {
  readonly observer: ServiceObserver;
  /** Null with a target. */
  readonly stack: ServiceStack | null;
  readonly steps: StartSteps;
}

/** A driver that blocks its process cannot report its own timeout. Counting, unlike a timer, forgives a pause of the test. */
export async function watchDriver(generator: SaleGenerator, onMistake: (error: unknown) => void): Promise<Disposable> {
  let unanswered = 0;
  const ping = () => generator.call('ping').then(() => (unanswered = 0));
  await ping();
  const problem = `The driver has blocked its process for ${MAX_BLOCKED_SECONDS} s. Look for an endless loop or a synchronous call.`;
  const watch = (): void => {
    if (++unanswered > MAX_BLOCKED_SECONDS) onMistake(new Error(problem));
    ping().catch(onMistake);
  };
  return setInterval(watch, 1000);
}

/** Resolves when a trial order is confirmed, and all workers have their partitions. */
export async function checkService(service: StartedService, buyer: string, seat: number): Promise<void> {
  const { context, steps } = service;
  const group = context.plan.load?.group;
  // A consumer that begins at the latest offset would miss an order from before it has joined.
  if (group === undefined) {
    // The workers may need no group.
    await waitForWorkers(service, () => true).catch(() => undefined);
  } else {
    const suspectAt = performance.now() + steps.answerMs / 2;
    // If they have joined another group, the trial order goes ahead, and `checkNames` then lists that group.
    const mayBeMisnamed = (): boolean => performance.now() >= suspectAt;
    await waitForWorkers(service, (id) => id === group || mayBeMisnamed());
  }
  context.onProgress('placing a trial order');
  await tryOrder(service, buyer, seat);
  await checkNames(service);
  // A rebalance must not fall into the measurement.
  if (group !== undefined) await waitForWorkers(service, (id) => id === group);
}

async function waitForWorkers(
  { context, observer, stack, steps }: StartedService,
  isTheirs: (groupId: string) => boolean,
): Promise<void> {
  const { group } = context.plan.load ?? {};
  const { client } = observer;
  const workers = stack?.running('worker') ?? [];
  if (client === undefined || workers.length === 0) return;
  using waiting = new DisposableStack();
  const haveJoined = async () => (await groupsOf(client, (members) => members >= workers.length)).some(isTheirs);
  const abortReason = (): string | null => (waiting.disposed ? 'the wait has ended' : null);
  const joined = until('the workers have joined', haveJoined, {
    intervalMs: POLL_MS,
    timeoutMs: Infinity,
    abortReason,
  });
  const what = `each worker to join ${group === undefined ? 'a group' : `the group ${group}`}`;
  await steps.wait(what, joined, workers, group === undefined ? steps.answerMs : undefined);
}

/** Buys one seat, and then asks for it again as another buyer. */
async function tryOrder(
  { context, settings, generator, stack, steps }: StartedService,
  buyer: string,
  seat: number,
): Promise<void> {
  const place = async (purchase: Purchase, what: string): Promise<OrderResult> => {
    const result = await generator.call('order', purchase, steps.answerMs);
    if (result.type !== 'failed') return result;
    throw new Error(`${what} failed, because ${result.problem}.`);
  };
  const purchase = purchaseOf(buyer, [seat], 'reliable');
  const result = await place(purchase, 'The trial order');
  if (result.type === 'declined') throw new Error('The trial order was declined, although its card is good.');
  if (result.type !== 'accepted') throw new Error(`Seat ${seat} must be free.`);
  const { id } = result;
  let problem = 'status() did not return';
  const confirm = async (): Promise<void> => {
    for (let pauseMs = POLL_MS; ; await systemSleep(pauseMs, context.signal)) {
      const status = await generator.call('status', id);
      if (status === 'CONFIRMED') return;
      if (status === 'REJECTED') throw new Error(`The trial order ${id} was rejected. Seat ${seat} must be free.`);
      if (status === 'DECLINED' || status === 'CANCELLED')
        throw new Error(`The trial order ${id} was ${status.toLowerCase()}, although its card is good.`);
      pauseMs = (status !== 'PENDING' && status.retryAfterMs) || POLL_MS;
      problem =
        status === 'PENDING'
          ? 'it is pending. Check the route in status(), and that a worker reads the topic from its earliest offset'
          : status.problem;
    }
  };
  const workers = stack?.running('worker') ?? [];
  const quietMs = steps.answerMs + settings['work-per-seat'];
  await steps.wait(() => `the trial order ${id}, but ${problem}`, confirm(), workers, quietMs);
  const providerUrl = stack?.endpoints.paymentSimulatorUrl;
  if (providerUrl !== undefined && !(await readBooks(providerUrl)).some(({ cardToken }) => cardToken === purchase.card))
    throw new Error(
      'The trial order is confirmed, but the provider has no payment with its card. Authorize at STRIPE_API_BASE, with the card that order() gets as the payment_method.',
    );
  await place(
    purchaseOf(`${buyer}-rival`, [seat], 'reliable'),
    'A second order for the sold seat, for which order() must return null or an id,',
  );
}

/** A report must not describe a topic that the service does not use, or values that it has ignored. */
async function checkNames({ context, settings, observer, stack }: StartedService): Promise<void> {
  const { topic, group } = context.plan.load ?? {};
  const { client } = observer;
  if (topic === undefined || client === undefined) return;
  const refuse = (what: string, problem: string, names: readonly string[]): SetUpError =>
    new SetUpError(
      `The trial order is confirmed, but ${problem}. Correct "${what}" in the study. The brokers have: ${names.slice(0, 10).join(', ') || 'none'}.`,
    );
  const topics = (await client.admin().listTopics()).map(({ name }) => name).filter((name) => !name.startsWith('__'));
  const groups = (await client.admin().listGroups()).map(({ groupId }) => groupId);
  if (!topics.includes(topic)) throw refuse('topic', `there is no topic ${topic}`, topics);
  if ((await observer.endOffsets())?.every((end) => end === 0)) throw refuse('topic', `${topic} has no record`, topics);
  if (group !== undefined && !groups.includes(group)) throw refuse('group', `there is no group ${group}`, groups);
  if (stack === null) return;
  const { partitions, brokers } = settings;
  const found = (await client.admin().describeTopics([topic]))[0]?.partitions ?? [];
  const replicas = found[0]?.replicas.length;
  if (found.length !== partitions)
    throw new SetUpError(
      `${topic} has ${found.length} partitions, not ${partitions}. Create it with the variable PARTITIONS, or use --partitions ${found.length}.`,
    );
  if (stack.cluster && replicas !== brokers)
    throw new SetUpError(
      `${topic} has a replication factor of ${replicas}, not ${brokers}. Create it with -1, the default of the brokers.`,
    );
}
