import type { KubernetesApi } from './kubernetes-api.ts';

/** Each order needs these services, so each has a second pod that works on when the first one or its node is lost. */
const SERVICES = ['booking-api', 'reservation-worker', 'seat-projector', 'outbox-relay', 'fulfilment'];

interface Deployment {
  readonly metadata: {
    readonly annotations?: Readonly<Record<string, string>>;
    readonly managedFields?: readonly {
      readonly manager: string;
      readonly fieldsV1?: { readonly 'f:spec'?: { readonly 'f:replicas'?: object } };
    }[];
  };
  readonly spec: { readonly replicas?: number };
}

/**
 * Gives each of these services a second pod, unless somebody has chosen its number. The manifests cannot name a number,
 * because each `apply` would then undo the operator's scaling.
 */
export async function setFirstReplicas(api: KubernetesApi): Promise<void> {
  for (const name of SERVICES) {
    const deployment = await api<Deployment>('GET', `deployments/${name}`);
    if (deployment?.spec.replicas !== 1 || isChosen(deployment)) continue;
    await api('PATCH', `deployments/${name}/scale`, { spec: { replicas: 2 } });
  }
}

/** Kubernetes records who has set a field. It names `kubectl apply` also for a default, so its manifest must tell. */
function isChosen({ metadata: { annotations = {}, managedFields = [] } }: Deployment): boolean {
  const applied = JSON.parse(
    annotations['kubectl.kubernetes.io/last-applied-configuration'] ?? '{}',
  ) as Partial<Deployment>;
  const owners = managedFields.filter(({ fieldsV1 }) => fieldsV1?.['f:spec']?.['f:replicas'] !== undefined);
  return applied.spec?.replicas !== undefined || owners.some(({ manager }) => manager !== 'kubectl-client-side-apply');
}
