/** A problem that the user can solve. The program prints its message without a stack trace. */
export class CliError extends Error {
  override readonly name: string = 'CliError';
}

/** No node answers. Programs recognise it by the exit code. */
export class UnreachableError extends CliError {
  override readonly name = 'UnreachableError';
}
