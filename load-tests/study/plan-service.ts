/** What a plan has in addition if its buyers order from a user's own service. */
import { statSync } from 'node:fs';
import { CommandError, OperationError } from '@seatlog/runtime';
import { externalServices } from '@seatlog/ticketing-stack';
import { type LoadPlan, numberText, type Service, SET_UP } from '../run/plan/load-plan.ts';
import type { Settings } from '../run/plan/settings.ts';
import type { Level } from '../run/runner/subject.ts';
import { namedFaultTraits } from '../faults/index.ts';
import { parseShares } from '../sale/buyers/profiles.ts';
import { saleFaults } from '../sale/faults/sale-faults.ts';
import { merged, optionsOf } from './entries.ts';
import type { LoadOptions } from './load-options.ts';
import type { Question, Study } from './study-file.ts';

/** Their buyers only order a seat. */
const PROFILES: readonly Settings['profile'][] = ['constant', 'peak', 'opening-rush', 'hot-seat', 'zipf'];

/** With a target, the service is running already. */
export function drivenPlanOf(options: LoadOptions, service: Service | undefined): Partial<LoadPlan> {
  const { driver, target, topic, group, 'results-topic': resultsTopic } = options;
  if (driver === undefined) {
    if (service === undefined) return {};
    throw new OperationError(
      'service needs a driver',
      'name the module that places its orders, as in "driver: driver.ts"',
    );
  }
  if (!statSync(driver, { throwIfNoEntry: false })?.isFile())
    throw new OperationError(`the driver ${driver} is not a file`, 'a path in a study is relative to that file');
  if (resultsTopic !== undefined && resultsTopic === topic)
    throw new OperationError(
      '--results-topic is the topic of the orders',
      'name the topic to which the outbox publishes',
    );
  if (target !== undefined) {
    if (topic === undefined || externalServices().brokers !== undefined) return { driver, topic, group, resultsTopic };
    return { driver };
  }
  if (service === undefined)
    throw new OperationError(
      '--driver needs a service',
      'add --target with its address, or its commands under "service" in a study',
    );
  if (!statSync(service.folder, { throwIfNoEntry: false })?.isDirectory())
    throw new OperationError(
      `the folder ${service.folder} of the service does not exist`,
      'correct or delete "folder"',
    );
  if (options.payments && 'payment-simulator' in service.commands)
    throw new OperationError('payment-simulator is the name of the simulated provider', 'rename your process');
  if (options.workers !== undefined && !('worker' in service.commands))
    throw new OperationError('--workers needs a worker', 'give one command of the service the name worker');
  return { driver, service, topic, group, resultsTopic };
}

/** A driver gets single seats, unless its study asks for more. */
export function drivenMix(mix = 'pairs=0'): string {
  const { pairs = 0, fours = 0 } = parseShares('--mix', mix, ['pairs', 'fours']);
  if (pairs + fours > 1) throw new CommandError(`--mix ${mix}: the shares must not add up to more than 1`);
  return fours === 0 ? `pairs=${numberText(pairs)}` : `pairs=${numberText(pairs)}+fours=${numberText(fours)}`;
}

/** Returns `level` if the plan has no driver. */
export function drivenLevel(level: Level, { driver, service, topic }: LoadPlan): Level {
  if (driver === undefined) return level;
  const processes = Object.keys(service?.commands ?? {}).filter((name) => name !== SET_UP);
  return {
    ...level,
    normalize(requested, external) {
      if (!PROFILES.includes(requested.profile))
        throw new CommandError(
          `--profile ${requested.profile} needs Seatlog's shop. Use one of ${PROFILES.join(', ')}.`,
        );
      // The driver has no page for a challenge, and the service gets no webhooks.
      if (requested['provider-faults'].toLowerCase() !== 'none')
        parseShares('--provider-faults', requested['provider-faults'], ['declined', 'lost', 'errors']);
      const normalized = level.normalize({ ...requested, service: processes.join(' ') }, external);
      // Only `payments` selects the provider.
      const settings = { ...normalized, provider: requested.provider };
      const ofLeaders = saleFaults(settings).find(({ type }) => type === 'broker');
      if (ofLeaders && topic === undefined)
        throw new CommandError(`The fault ${ofLeaders.name} needs the topic of the orders. Name it with "topic".`);
      return settings;
    },
  };
}

/** External brokers cannot be made to fail. Without its fault, a question would get a wrong answer, so it is left out. */
export function withoutBrokerFaults(study: Study): { readonly study: Study; readonly notes: readonly string[] } {
  const failsBroker = ({ entries }: Question): boolean =>
    (optionsOf(merged(study.entries, entries)).fault ?? [])
      .flatMap((fault) => fault.match(/[a-z][a-z0-9-]*/g) ?? [])
      .some((word) => Object.hasOwn(namedFaultTraits, word) || /^broker-\d+$/.test(word));
  const omitted = study.service && externalServices().brokers !== undefined ? study.questions.filter(failsBroker) : [];
  const questions = study.questions.filter((one) => !omitted.includes(one));
  // If nothing is left, planning refuses the first fault.
  if (questions.length === 0) return { study, notes: [] };
  const notes = omitted.map(
    ({ name }) => `The question ${name} is left out, because the brokers of BROKERS cannot be made to fail.`,
  );
  return { study: { ...study, questions }, notes };
}
