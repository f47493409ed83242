// Global setup. The tests that can run on another cluster get its address with `inject('brokers')`, which is empty without
// BROKERS. A cluster with the topics of a shop is refused.
import type { TestProject } from 'vitest/node';

declare module 'vitest' {
  interface ProvidedContext {
    brokers: string;
  }
}

export default async function provideBrokers(project: TestProject): Promise<void> {
  project.provide('brokers', process.env['BROKERS'] ? await checkedBrokers() : '');
}

/** The import is late, because it would delay each run of a unit test. */
async function checkedBrokers(): Promise<string> {
  const { borrowedServices, checkExternalServices, refuseClusterInUse } = await import('@seatlog/ticketing-stack');
  const external = borrowedServices();
  if (external.brokers === undefined) return '';
  await checkExternalServices(external);
  await refuseClusterInUse(external.brokers, 'shop');
  return external.brokers;
}
