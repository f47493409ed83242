/** Renders an overlay of infra/kubernetes as `kubectl apply -k` does. The types contain only what the tests use. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { repository } from '../repository/compose-file.ts';

interface Reference {
  readonly name: string;
  readonly key: string;
  readonly optional?: boolean;
}

export interface Container {
  readonly image: string;
  readonly command?: readonly string[];
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: { readonly secretKeyRef?: Reference; readonly configMapKeyRef?: Reference };
  }[];
  readonly resources: { readonly requests: { readonly cpu: string } };
  readonly securityContext: object;
}

export interface PodTemplate {
  readonly spec: {
    readonly securityContext: object;
    readonly containers: readonly [Container];
    readonly initContainers?: readonly Container[];
  };
}

export interface Manifest<Spec = { readonly replicas?: number; readonly template: PodTemplate }> {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec: Spec;
}

export class Overlay {
  readonly objects: readonly Manifest<unknown>[];

  private constructor(objects: readonly Manifest<unknown>[]) {
    this.objects = objects;
  }

  static async render(folder: string): Promise<Overlay> {
    // Without a configuration, kubectl cannot contact a cluster of the developer.
    const options = { cwd: join(repository, 'infra/kubernetes'), env: { ...process.env, KUBECONFIG: '/dev/null' } };
    const { stdout } = await promisify(execFile)('kubectl', ['kustomize', folder], options);
    return new Overlay(parseAllDocuments(stdout).map((document) => document.toJS() as Manifest<unknown>));
  }

  all<Spec = Manifest['spec']>(...kinds: readonly string[]): readonly Manifest<Spec>[] {
    return this.objects.filter(({ kind }) => kinds.includes(kind)) as Manifest<Spec>[];
  }

  containerOf(deployment: string): Container {
    const found = this.all('Deployment').find(({ metadata }) => metadata.name === deployment);
    if (found === undefined) throw new Error(`The overlay has no deployment ${deployment}.`);
    return found.spec.template.spec.containers[0];
  }

  /** The variables that all services get. */
  get settings(): Readonly<Record<string, string>> {
    return this.all('ConfigMap').find(({ metadata }) => metadata.name.startsWith('ticketing-'))?.data ?? {};
  }
}
