import type { Services } from './server-context.ts';

interface InputClient {
  readonly context: Services<'memory'>;
  readonly closed: boolean;
  refuseUnfinished(line: string): void;
}

/** Any pipeline ends in an unfinished command now and then. Up to this size, it is not counted. */
export const freeBytes = 16 * 1024;

/** Counts the arguments that a connection has sent of a command whose end is still missing. */
export class UnfinishedInput {
  private readonly session: InputClient;
  private bytes = 0;

  constructor(session: InputClient) {
    this.session = session;
  }

  /** Ends the connection with an error if there is no memory for this much. */
  changed(bytes: number): void {
    const session = this.session;
    const counted = bytes > freeBytes && !session.closed ? bytes : 0;
    if (counted === this.bytes) return;
    const { accounts, held } = session.context.memory;
    const grownBytes = counted - this.bytes;
    const refusal = session.closed ? null : accounts.transactions.refusalOf(grownBytes);
    held.transactions += grownBytes;
    this.bytes = counted;
    if (refusal !== null) session.refuseUnfinished(refusal);
  }
}
