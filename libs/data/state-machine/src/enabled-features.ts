import type { LogFeature } from '@kiwi/commands';
import { hook } from '@kiwi/kernel';
import { revision } from '@kiwi/keyspace';
import type { Keyspace, Revision } from '@kiwi/keyspace';

/** The feature that begins each revision after the first, from the oldest to the newest. */
const revisionFeatures: readonly (readonly [LogFeature, Revision])[] = [
  ['secondRevision', revision.second],
  ['thirdRevision', revision.third],
  ['fourthRevision', revision.fourth],
  ['fifthRevision', revision.fifth],
  ['sixthRevision', revision.sixth],
  ['seventhRevision', revision.seventh],
  ['eighthRevision', revision.eighth],
  ['ninthRevision', revision.ninth],
];

/** The feature that begins a revision. The first revision needs none. */
export function featureOfRevision(rules: Revision): LogFeature | undefined {
  return revisionFeatures.find(([, begun]) => begun === rules)?.[0];
}

/** The revision that these features enable. */
export function revisionOf(features: readonly LogFeature[]): Revision {
  const newest = revisionFeatures.findLast(([feature]) => features.includes(feature));
  return newest?.[1] ?? revision.first;
}

/**
 * The log features that an entry has enabled, part of the replicated state. They stay enabled
 * whichever members are away, and they decide the revision of the rules that commands follow.
 */
export class EnabledFeatures {
  /** Called when an entry has enabled these features. */
  readonly onEnabled = hook<readonly LogFeature[]>();
  readonly #keyspace: Keyspace;
  #features = new Set<LogFeature>();

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
    this.replaceWith([]);
  }

  has(feature: LogFeature): boolean {
    return this.#features.has(feature);
  }

  list(): LogFeature[] {
    return [...this.#features];
  }

  enable(features: readonly LogFeature[]): void {
    const added = features.filter((feature) => !this.has(feature));
    this.replaceWith([...this.#features, ...added]);
    if (added.length > 0) this.onEnabled.emit(added);
  }

  /** Restores the features of a checkpoint. */
  replaceWith(features: readonly LogFeature[]): void {
    this.#features = new Set(features);
    this.#keyspace.revision = revisionOf(features);
    this.#keyspace.hasSizeLimits = this.has('sizeLimits');
  }
}
