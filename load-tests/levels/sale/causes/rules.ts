/** Decides which causes a sale has. Pure. */
import { type Facts, SERVICES } from './facts.ts';
import type { Outliers } from './members.ts';
import { SERVICE, WORKER } from './thresholds.ts';

/** `isExplained`: an earlier question has found a cause. */
type Condition = (facts: Facts, isExplained: boolean) => boolean;

interface Question {
  /** Whether the sale raises it. */
  readonly when: Condition;
  /** The first rule that applies is the answer. */
  readonly rules: readonly (readonly [finding: string, applies: Condition])[];
}

const always = (): boolean => true;
const differs = ({ names }: Outliers<unknown>): boolean => names.length > 0;

/** In each question, a single sick member comes before its group, and a busy machine before the advice to add processes. */
const QUESTIONS = {
  hall: { when: ({ buyers }) => buyers.foundHallSoldOut, rules: [['sold-out', always]] },
  failures: {
    when: always,
    rules: [
      ['provider-limit', ({ buyers }) => buyers.isProviderAtLimit],
      ['provider-failure', ({ buyers }) => buyers.failure?.reason.startsWith('PAYMENT_') === true],
      ['ports', ({ buyers }) => buyers.lackedPorts],
      ['accept-queue', ({ buyers }) => buyers.overflowedAcceptQueue],
      ['failure', ({ buyers }) => buyers.failure !== null],
    ],
  },
  brokers: {
    when: ({ hasTrouble }) => hasTrouble,
    rules: [['silent-broker', ({ members }) => differs(members.silentBrokers)]],
  },
  apis: { when: always, rules: [['slow-api', ({ members }) => differs(members.apis)]] },
  backlog: {
    when: ({ backlog, members }) => backlog.needsCause || differs(members.workers),
    rules: [
      ['database-down', ({ sale }) => sale.wasDatabaseDown === true],
      ['unseen', ({ backlog }) => backlog.isUnseen],
      // The workers read from that broker, and only what it has replicated.
      ['silent-broker', ({ members, backlog }) => differs(members.silentBrokers) && !backlog.isGrowing],
      ['slow-worker', ({ members }) => differs(members.workers)],
      // The workers wait for those brokers to fetch and to commit, and more workers would make them busier.
      ['busy-brokers', ({ brokerLoad, workers }) => brokerLoad.isBusy && workers.pace > WORKER.minStarvedPace],
      ['cpu', ({ cpu, backlog }) => cpu.isMachineFull && backlog.isFewTrips],
      ['undelivered', ({ workers }) => workers.stallMs > 0 && workers.didOrdersStayAway],
      ['stall', ({ workers }) => workers.stallMs > 0],
      ['cpu', ({ cpu, workers }) => cpu.isMachineFull && workers.areComputing],
      [
        'cpu',
        ({ cpu, backlog, workers }) => cpu.isMachineFull && backlog.isStarved && workers.pace > WORKER.minStarvedPace,
      ],
      // In a crowd, the workers get so little CPU time that their pace says nothing about them.
      ['cpu', ({ cpu, backlog, buyers }) => cpu.isMachineFull && backlog.isStarved && buyers.areRefused],
      ['slow-batches', ({ backlog }) => !backlog.isOverloaded],
      ['catching-up', ({ workers }) => !workers.isBusiestSaturated],
      ['unknown-workers', ({ workers }) => !workers.areKnown],
      ['hot-key', ({ workers }) => workers.hotKey !== null],
      ['idle-workers', ({ workers }) => workers.count > workers.partitions],
      [
        'uneven-partitions',
        ({ workers }) => workers.havePartitionsUnevenly && workers.peak <= workers.count * workers.perWorker,
      ],
      // The workers wait for Redis after each batch, so more of them would not help.
      ['redis', ({ services }) => services.lock.isSlow],
      ['few-workers', always],
    ],
  },
  lock: { when: ({ services }) => services.lock.isSlow, rules: [['redis', always]] },
  payment: { when: ({ services }) => services.payment.isSlow, rules: [['provider', always]] },
  publish: {
    when: ({ services, members }) => services.publish.isSlow || differs(members.partitions),
    rules: [
      ['silent-broker', ({ members }) => differs(members.silentBrokers)],
      ['distant-broker', ({ members, waitsForFollowers }) => waitsForFollowers && differs(members.distantBrokers)],
      ['slow-partitions', ({ members }) => differs(members.partitions)],
      ['busy-brokers', ({ brokerLoad }) => brokerLoad.isBusy],
      // Only this finding advises acks=1. A broker that differs needs a repair instead, and a busy one less work.
      [
        'replication',
        ({ sale, services, waitsForFollowers, replicationMs }) =>
          waitsForFollowers &&
          services.publish.isEven &&
          sale.brokers !== undefined &&
          replicationMs >= SERVICE.minSavedMs,
      ],
      ['brokers', always],
    ],
  },
  arrival: {
    when: ({ services, members, cpu, buyers }) =>
      services.arrival.isSlow && !differs(members.apis) && !cpu.isApiBusy && !buyers.areRefused,
    rules: [['api', always]],
  },
  load: {
    when: ({ buyers, responses }, isExplained) =>
      buyers.isOverloaded || buyers.areRefused || (responses.areSlow && !isExplained),
    rules: [
      ['generator', ({ cpu }) => cpu.isGeneratorBusy],
      ['cpu', ({ cpu, responses }, isExplained) => cpu.isFull && !isExplained && !responses.waitForProvider],
      ['cpu', ({ cpu, buyers }, isExplained) => cpu.isFull && isExplained && buyers.areRefused],
      // Slow refusals occupy connections too, so they come first.
      ['gate', ({ buyers }) => buyers.areRefused],
      ['connections', ({ buyers }) => buyers.wereNotSent],
      ['longest-stage', always],
    ],
  },
  queue: { when: ({ buyers }) => buyers.hadToQueue, rules: [['waiting-room', always]] },
} as const satisfies Readonly<Record<string, Question>>;

type QuestionName = keyof typeof QUESTIONS;

export type Finding = 'standstill' | (typeof QUESTIONS)[QuestionName]['rules'][number][0];

/** The order of the report. The backlog comes before the services, unless the test has missed a threshold on responses. */
function questionsFor({ services, responses }: Facts): readonly QuestionName[] {
  const slowestFirst = SERVICES.toSorted((a, b) => services[b].typicalMs - services[a].typicalMs);
  const waits: readonly QuestionName[] = responses.missedThreshold
    ? [...slowestFirst, 'backlog']
    : ['backlog', ...slowestFirst];
  return ['hall', 'failures', 'brokers', 'apis', ...waits, 'load', 'queue'];
}

/** Returns the most important one first. */
export function findingsOf(facts: Facts): Finding[] {
  // Every stage seems to have taken that time, so no other finding can be trusted.
  if ((facts.sale.standstillMs ?? 0) > 0) return ['standstill'];
  const findings = new Set<Finding>();
  for (const name of questionsFor(facts)) {
    const { when, rules }: Question = QUESTIONS[name];
    const isExplained = findings.size > 0;
    const rule = when(facts, isExplained) && rules.find(([, applies]) => applies(facts, isExplained));
    if (rule) findings.add(rule[0] as Finding);
  }
  return [...findings];
}
