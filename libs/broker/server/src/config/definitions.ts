/**
 * All supported broker configs, with Kafka's names and defaults. `no-effect.ts` lists the Kafka configs that are
 * accepted and ignored.
 */
import { groupDefinitions } from './group-definitions.ts';
import { logDefinitions } from './log-definitions.ts';
import { networkDefinitions } from './network-definitions.ts';
import { nodeDefinitions } from './node-definitions.ts';
import { quorumDefinitions } from './quorum-definitions.ts';
import { replicationDefinitions } from './replication-definitions.ts';
import { transactionDefinitions } from './transaction-definitions.ts';
import { securityDefinitions } from './security-definitions.ts';
import type { ConfigDefinition } from './value-types.ts';

export const brokerDefinitions = {
  ...nodeDefinitions,
  ...quorumDefinitions,
  ...networkDefinitions,
  ...securityDefinitions,
  ...logDefinitions,
  ...replicationDefinitions,
  ...groupDefinitions,
  ...transactionDefinitions,
} as const;

export type BrokerConfigName = keyof typeof brokerDefinitions;

type ValueOf<Definition> = Definition extends ConfigDefinition<infer Value> ? Value : never;

export type BrokerConfigValues = {
  readonly [Name in BrokerConfigName]: ValueOf<(typeof brokerDefinitions)[Name]>;
};
