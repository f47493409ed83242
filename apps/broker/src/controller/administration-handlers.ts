/** Handlers of the admin APIs, by key. Controllers run them; brokers forward the requests. */
import { createTopics } from '../requests/19-create-topics.ts';
import { deleteTopics } from '../requests/20-delete-topics.ts';
import { createAcls } from '../requests/30-create-acls.ts';
import { deleteAcls } from '../requests/31-delete-acls.ts';
import { alterConfigs } from '../requests/33-alter-configs.ts';
import { createPartitions } from '../requests/37-create-partitions.ts';
import { electLeaders } from '../requests/43-elect-leaders.ts';
import { incrementalAlterConfigs } from '../requests/44-incremental-alter-configs.ts';
import { alterPartitionReassignments } from '../requests/45-alter-partition-reassignments.ts';
import { listPartitionReassignments } from '../requests/46-list-partition-reassignments.ts';
import { alterUserScramCredentials } from '../requests/51-alter-user-scram-credentials.ts';
import { updateFeatures } from '../requests/57-update-features.ts';
import { unregisterBroker } from '../requests/64-unregister-broker.ts';
import type { AdministrationDefinition } from './administration.ts';

export const administrationHandlers: readonly AdministrationDefinition[] = [
  createTopics,
  deleteTopics,
  createAcls,
  deleteAcls,
  alterConfigs,
  createPartitions,
  electLeaders,
  incrementalAlterConfigs,
  alterPartitionReassignments,
  listPartitionReassignments,
  alterUserScramCredentials,
  updateFeatures,
  unregisterBroker,
];
