import { notEveryMember } from '@kiwi/commands';
import type { Coordinator } from '@kiwi/coordinator';
import type { Listen, Logger } from '@kiwi/kernel';
import { parametersFrame } from '@kiwi/state-machine';
import type { ParameterChange } from '@kiwi/state-machine';
import { OwnRequest } from './access/catch-up.ts';
import type { UserFile } from './access/user-file.ts';
import { ConfiguredValues } from './configured-values.ts';
import { clusterParameterOf } from './parameters/redis-parameters.ts';
import type { StoredParameter } from './parameters/redis-parameters.ts';
import type { ServerSettings } from './settings.ts';

/** The log that keeps the cluster-wide parameters. With shards, it is that of shard 0. */
export interface ParameterLog {
  readonly copy: { readonly list: readonly ParameterChange[]; readonly onChanged: Listen };
  /** It is false until this node has applied the entry that enables them. */
  readonly isEnabled: boolean;
  /** Whether `requirepass` goes through it. It is false while a member runs 1.4. */
  readonly keepsPasswords: boolean;
  /** Resolves with null when the log has the changes, or with an error line. */
  change(changes: readonly ParameterChange[]): Promise<string | null>;
}

export function parameterLogOf(coordinator: Coordinator): ParameterLog {
  const { parameters, features } = coordinator.stateMachine;
  return {
    copy: parameters,
    get isEnabled() {
      return features.has('sixthRevision');
    },
    get keepsPasswords() {
      return features.has('ninthRevision');
    },
    change: (changes) =>
      new Promise((resolve) => {
        // A log of old data may not have enabled these policies yet.
        const isNew = changes.some(({ value }) => /^(?:allkeys|volatile)-lrm$/.test(value ?? ''));
        if (isNew && !features.has('seventhRevision')) return resolve(notEveryMember);
        let refusal: string | null = null;
        const frame = parametersFrame.of({ changes }, 0, (outcome) => (refusal = outcome));
        const request = new OwnRequest((failure) => resolve(failure ?? refusal));
        coordinator.changeFor(request, frame, () => undefined);
      }),
  };
}

/** A value of this node's configuration that CONFIG SET has replaced. */
export interface Override {
  readonly parameter: string;
  readonly value: string;
  readonly configured: string;
}

/** Keeps the cluster's values in the settings of this node, where they win over its older ones. */
export class ClusterParameters {
  readonly log: ParameterLog;
  readonly configured: ConfiguredValues;
  readonly #settings: ServerSettings;
  readonly #logger: Logger;
  #inForce = new Map<StoredParameter, string | null>();
  #adoption: Promise<string | null> | null = null;

  /** @param settings as the configuration has them */
  constructor(
    log: ParameterLog,
    settings: ServerSettings,
    record: UserFile | null,
    logger: Logger,
  ) {
    this.log = log;
    this.#settings = settings;
    this.configured = new ConfiguredValues(settings, record, logger);
    this.#logger = logger;
    this.enforce();
  }

  /** Whether the log decides this parameter, under any of its names. */
  has(name: string): boolean {
    const parameter = clusterParameterOf(name);
    return parameter !== undefined && this.#inForce.has(parameter);
  }

  /** The parameters whose values in the log differ from those of the configuration. */
  get changedNames(): string[] {
    return [...this.#inForce.keys()]
      .filter(({ show }) => show(this.#settings) !== show(this.configured.settings))
      .map(({ name }) => name);
  }

  get overrides(): Override[] {
    return [...this.#inForce.keys()].flatMap((parameter) => this.#overrideOf(parameter) ?? []);
  }

  /**
   * Gives the cluster a value, unless its log or this node's configuration has one. Resolves with
   * an error line or null.
   */
  async logUnlessChosen(name: string, value: string): Promise<string | null> {
    const isChosen = this.has(name) || this.configured.stated.has(name);
    return isChosen || !this.log.isEnabled ? null : this.log.change([{ name, value }]);
  }

  /** Call it when the log or the settings have changed. */
  enforce(): void {
    const former = this.#inForce;
    this.#inForce = new Map();
    for (const parameter of former.keys()) Object.assign(this.#settings, this.#resetOf(parameter));
    const { list } = this.log.copy;
    // An edit counts here at once. Otherwise a leader could evict keys by the former policy.
    const all = [...list, ...this.configured.changesTo(list)];
    for (const [name, value] of new Map(all.map((one) => [one.name, one.value]))) {
      const parameter = clusterParameterOf(name);
      // A later release may know more names and values.
      if (parameter === undefined) continue;
      const change =
        value === null ? this.#resetOf(parameter) : parameter.parse?.(value, this.#settings);
      if (typeof change !== 'object') continue;
      Object.assign(this.#settings, change);
      this.#inForce.set(parameter, value);
      if (value !== null && former.get(parameter) !== value) this.#report(parameter);
    }
  }

  /**
   * Gives the cluster the edits of the configuration. Resolves with an error line or null.
   * @param catchUp makes the copy of the log current
   */
  async adoptEdits(catchUp: () => Promise<string | null>): Promise<string | null> {
    if (!this.configured.hasEdits) return null;
    return (this.#adoption ??= this.#adopt(catchUp).finally(() => (this.#adoption = null)));
  }

  async #adopt(catchUp: () => Promise<string | null>): Promise<string | null> {
    let failure = await catchUp();
    const changes = failure === null ? this.configured.changesTo(this.log.copy.list) : [];
    if (changes.length > 0) failure = await this.log.change(changes);
    if (failure === null) this.configured.settle(this.log.copy.list);
    return failure;
  }

  #resetOf({ field }: StoredParameter): object {
    return { [field]: Reflect.get(this.configured.settings, field) as unknown };
  }

  #overrideOf({ name: parameter, show }: StoredParameter): Override | null {
    const value = show(this.#settings);
    const configured = this.configured.stated.get(parameter) ?? value;
    return configured === value ? null : { parameter, value, configured };
  }

  #report(parameter: StoredParameter): void {
    const override = this.#overrideOf(parameter);
    const value = parameter.show(this.#settings);
    if (override !== null) this.#logger.warn('configured_parameter_overridden', { ...override });
    else this.#logger.info('cluster_parameter_applied', { parameter: parameter.name, value });
  }
}
