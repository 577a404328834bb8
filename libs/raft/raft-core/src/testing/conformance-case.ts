/**
 * One case of a contract suite. It works with any test framework:
 *
 * @example
 * for (const { name, run } of logStorageSuite) it(name, () => run(factory));
 */
export interface ConformanceCase<Subject> {
  /** A sentence that describes the expected behaviour. */
  readonly name: string;
  /**
   * Rejects with an {@link Error} that describes the expectation. `factory` is called once per run.
   */
  readonly run: (factory: () => Promise<Subject>) => Promise<void>;
}
