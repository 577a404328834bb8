/** A problem that the user can solve. The program prints its message without a stack trace. */
export class CliError extends Error {
  override readonly name: string = 'CliError';
}

/** A node has answered with an error. */
export class RefusalError extends CliError {
  override readonly name = 'RefusalError';
  readonly status: number;
  /** The body of the answer. */
  readonly text: string;

  constructor(message: string, { status, text }: Pick<RefusalError, 'status' | 'text'>) {
    super(message);
    this.status = status;
    this.text = text;
  }
}

/** No node answers. Programs recognise it by the exit code. */
export class UnreachableError extends CliError {
  override readonly name = 'UnreachableError';
}

/** For an answer without which a command can go on. */
export function unlessFailed<Answer>(answer: Promise<Answer>): Promise<Answer | null> {
  return answer.catch((error: unknown) => {
    if (error instanceof CliError) return null;
    throw error;
  });
}
