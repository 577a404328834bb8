/**
 * Parameters of CONFIG SET that have no setting in the configuration, such as
 * `notify-keyspace-events`. The server that executes CONFIG SET defines and checks them.
 */
export interface ParameterRules {
  readonly names: readonly string[];
  /** Returns what is wrong with a value, or null if CONFIG SET would accept it. */
  check(name: string, value: string): string | null;
}
