/** Injects faults into a cluster of real processes: random ones for drills, and named ones for measurements. */
export { FailoverLatencies, type FailoverType, type LatencySummary, summarize } from './failover-latencies.ts';
export {
  type DrillFaultType,
  families,
  familiesOfOneNode,
  faultFamilies,
  faultTypesOf,
  planFaults,
} from './fault-plan.ts';
export { type FaultListener, FaultTarget, sessionProperties } from './fault-target.ts';
export { halveLog, type NamedFault, NamedFaults, namedFaultTraits, type NamedFaultType } from './named-faults.ts';
export { injectPlanned } from './random-faults.ts';
export { compareReplicas } from './replica-logs.ts';
