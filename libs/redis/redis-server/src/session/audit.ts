/** What the audit log must hear of. */
export interface Audit {
  /** The user is null if no user has that name. */
  authenticationFailed(address: string, user: string | null): void;
  /** It is called for each parameter of a CONFIG SET. Secrets are `***`. */
  parameterSet(address: string, name: string, value: string): void;
  /** A client was allowed to change users, parameters or functions, or to delete all data. */
  commandSent(call: Readonly<Record<'client' | 'user' | 'command' | 'subject', string>>): void;
  /** It is called for each client that CLIENT KILL ends. */
  clientKilled(address: string, byAddress: string): void;
}
