/** The fields of the `GET /state` response that tests and tools use. */
export interface NodeStateResponse {
  readonly broker: {
    readonly nodeId: number;
    readonly clusterId: string;
    readonly state: string;
    /** Id of the active controller, -1 if unknown. */
    readonly controllerId: number;
    readonly metadataOffset: number;
  };
  /** Replicas on this node. */
  readonly partitions: readonly PartitionStateResponse[];
  readonly fetchers?: readonly { readonly name: string; readonly leaderId: number }[];
}

export interface PartitionStateResponse {
  readonly topic: string;
  readonly partition: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly elr?: readonly number[];
  readonly lastKnownElr?: readonly number[];
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
}

/** Longer than a healthy node needs. A suspended node (SIGSTOP) never responds. */
const STATE_DEADLINE_MS = 5_000;

export async function readNodeState(httpUrl: string): Promise<NodeStateResponse> {
  const response = await fetch(`${httpUrl}/state`, {
    headers: { connection: 'close' },
    signal: AbortSignal.timeout(STATE_DEADLINE_MS),
  });
  if (!response.ok) throw new Error(`GET ${httpUrl}/state returned status ${response.status}`);
  return (await response.json()) as NodeStateResponse;
}

/** Returns each partition as the node with the highest partition epoch knows it. Ignores nodes that do not respond. */
export async function latestPartitions(
  nodes: readonly { state(): Promise<NodeStateResponse> }[],
): Promise<readonly PartitionStateResponse[]> {
  const latest = new Map<string, PartitionStateResponse>();
  for (const state of await Promise.all(nodes.map((node) => node.state().catch(() => null)))) {
    for (const partition of state?.partitions ?? []) {
      const name = `${partition.topic}-${partition.partition}`;
      if (partition.partitionEpoch > (latest.get(name)?.partitionEpoch ?? -1)) latest.set(name, partition);
    }
  }
  return [...latest.values()];
}
