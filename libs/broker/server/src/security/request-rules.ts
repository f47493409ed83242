/** The ACLs that each API requires on the listeners of a broker. An API without a rule is a type error. */
import { clusterRules } from './rules/cluster-rules.ts';
import { groupRules } from './rules/group-rules.ts';
import { recordRules } from './rules/record-rules.ts';
import type { Rules } from './rules/rule.ts';
import { topicRules } from './rules/topic-rules.ts';
import { transactionRules } from './rules/transaction-rules.ts';

const everybody = <Request>(request: Request) => ({ request });
const superUsersOnly = () => ({ closesConnection: true }) as const;

export const requestRules: Rules = {
  ...recordRules,
  ...topicRules,
  ...groupRules,
  ...transactionRules,
  ...clusterRules,

  apiVersions: everybody,
  saslHandshake: everybody,
  saslAuthenticate: everybody,

  // The listeners of a broker do not serve these.
  vote: superUsersOnly,
  beginQuorumEpoch: superUsersOnly,
  endQuorumEpoch: superUsersOnly,
  alterPartition: superUsersOnly,
  envelope: superUsersOnly,
  fetchSnapshot: superUsersOnly,
  brokerRegistration: superUsersOnly,
  brokerHeartbeat: superUsersOnly,
  allocateProducerIds: superUsersOnly,
  assignReplicasToDirs: superUsersOnly,
};
