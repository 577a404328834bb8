/**
 * The error replies while this node's disk rejects writes. Clients know the prefixes.
 * `docs/errors.md` lists the texts.
 */
export class Suspension {
  /** The reply to every write, which was not executed. */
  readonly writeRefusal: string;
  /** The reply to reads when other nodes may have committed entries that this node lacks. */
  readonly readRefusal: string;

  /** @param error of the `suspended` notification; its cause is the storage's error */
  constructor(error: Error) {
    const { message } = error.cause instanceof Error ? error.cause : error;
    const cause = message.replace(/\s+/g, ' ').replace(/[.\s]+$/, '');
    this.writeRefusal =
      `MISCONF Kiwi cannot write to its disk: ${cause}. ` +
      "Writes are refused until it can; see the server's log.";
    this.readRefusal =
      `CLUSTERDOWN This node cannot write to its disk: ${cause}. ` +
      'Until it can, ask another node; the command was not executed';
  }
}
