/** Something that needs attention. */
export interface Finding {
  /** Stable, for programs: `no_majority`. */
  readonly code: string;
  readonly severity: 'critical' | 'warning';
  readonly what: string;
  /** Why it matters. */
  readonly why: string;
  readonly advice: string;
}
