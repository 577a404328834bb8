import type { Coordinator } from '@kiwi/coordinator';
import type { Logger } from '@kiwi/kernel';
import { parametersFrame } from '@kiwi/state-machine';
import type { ParameterChange } from '@kiwi/state-machine';
import { OwnRequest } from './access/catch-up.ts';
import { clusterParameterOf } from './parameters/redis-parameters.ts';
import type { StoredParameter } from './parameters/redis-parameters.ts';
import { defaultSettings } from './settings.ts';
import type { ServerSettings } from './settings.ts';

/** The log that keeps the cluster-wide parameters. With shards, it is that of shard 0. */
export interface ParameterLog {
  readonly copy: { readonly list: readonly ParameterChange[]; onChanged: () => void };
  /** It is false while a member runs a release that cannot apply them. */
  readonly isEnabled: boolean;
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
    change: (changes) =>
      new Promise((resolve) => {
        const frame = parametersFrame.of({ changes });
        coordinator.changeFor(new OwnRequest(resolve), frame, () => undefined);
      }),
  };
}

/** Keeps the cluster's values in the settings of this node, where they win over its own. */
export class ClusterParameters {
  readonly log: ParameterLog;
  readonly #settings: ServerSettings;
  readonly #configured: Readonly<ServerSettings>;
  readonly #logger: Logger;
  #inForce = new Map<StoredParameter, string | null>();

  /** @param settings as the configuration has them */
  constructor(log: ParameterLog, settings: ServerSettings, logger: Logger) {
    this.log = log;
    this.#settings = settings;
    this.#configured = { ...settings };
    this.#logger = logger;
    this.enforce();
  }

  /** Whether the log decides this parameter, under any of its names. */
  has(name: string): boolean {
    const parameter = clusterParameterOf(name);
    return parameter !== undefined && this.#inForce.has(parameter);
  }

  /** Call it when the log or the settings have changed. */
  enforce(): void {
    const former = this.#inForce;
    this.#inForce = new Map();
    for (const parameter of former.keys()) Object.assign(this.#settings, this.#resetOf(parameter));
    for (const { name, value } of this.log.copy.list) {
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

  #resetOf({ field }: StoredParameter): object {
    return { [field]: Reflect.get(this.#configured, field) as unknown };
  }

  #report({ name: parameter, show }: StoredParameter): void {
    const [value, configured] = [show(this.#settings), show(this.#configured)];
    if (configured === value || configured === show(defaultSettings)) {
      this.#logger.info('cluster_parameter_applied', { parameter, value });
    } else this.#logger.warn('configured_parameter_overridden', { parameter, value, configured });
  }
}
