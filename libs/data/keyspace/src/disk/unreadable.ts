import { StorageError } from '@kiwi/kernel';

/** Whether this node's disk did not give the data that a lookup or listing needed. */
export function isUnreadable(error: unknown): error is StorageError {
  return error instanceof StorageError;
}

/** The reply to a command outside the log that met such an error. */
export function unreadableLine({ message }: StorageError): string {
  const cause = message.replace(/\s+/g, ' ').replace(/[. ]+$/, '');
  return `IOERR This node cannot read the data from its disk: ${cause}. The command was not executed`;
}
