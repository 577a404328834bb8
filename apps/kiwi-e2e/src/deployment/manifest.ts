import { execFileSync } from 'node:child_process';
import { parseAllDocuments } from 'yaml';
import { deployPath } from './deploy-files.ts';

/** These types have only the fields that the specs read. */
interface Resource<Spec = Record<string, unknown>> {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels: Record<string, string> };
  readonly spec: Spec;
}

interface Optional {
  readonly optional?: boolean;
}

interface Container {
  readonly image: string;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: {
      readonly secretKeyRef?: { readonly name: string; readonly key: string } & Optional;
      readonly fieldRef?: { readonly fieldPath: string };
    };
  }[];
  readonly ports: readonly object[];
  readonly startupProbe: { readonly failureThreshold: number; readonly periodSeconds: number };
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}

interface Volume {
  readonly name: string;
  readonly secret?: { readonly secretName: string } & Optional;
  readonly persistentVolumeClaim?: { readonly claimName: string };
}

export interface Pod {
  readonly metadata: Resource['metadata'] & { uid?: string; deletionTimestamp?: string };
  readonly spec: {
    readonly containers: readonly [Container];
    readonly volumes: readonly Volume[];
    readonly nodeName?: string;
    readonly restartPolicy?: string;
  };
  readonly status?: { readonly phase: string; readonly conditions?: { status: string }[] };
}

type StatefulSet = Resource<{ readonly replicas: number; readonly template: Pod }>;

/** The names of the Secrets without which a kubelet does not start the pod. */
export function requiredSecrets({ spec }: Pod): string[] {
  const references = [
    ...spec.volumes.map(({ secret }) => secret && { ...secret, name: secret.secretName }),
    ...spec.containers[0].env.map(({ valueFrom }) => valueFrom?.secretKeyRef),
  ];
  return references.flatMap((one) => (one === undefined || one.optional ? [] : one.name));
}

export type Manifest = readonly Resource[];

export const chart = deployPath('helm/kiwi');

export function parseManifest(text: string): Manifest {
  return parseAllDocuments(text).map((document) => {
    if (document.errors.length > 0) throw document.errors[0];
    return document.toJS() as Resource;
  });
}

/** Renders the chart, which needs no Kubernetes. */
export function renderChart(values: object = {}, release = 'kiwi', folder = chart): Manifest {
  const args = ['template', release, folder, '--values=-', '--no-hooks'];
  const input = JSON.stringify(values);
  return parseManifest(execFileSync('helm', args, { input, encoding: 'utf8', stdio: 'pipe' }));
}

export function statefulSetOf(manifest: Manifest): StatefulSet {
  return manifest.find(({ kind }) => kind === 'StatefulSet') as StatefulSet;
}
