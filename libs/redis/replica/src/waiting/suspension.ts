/**
 * The error replies while this node's disk rejects writes. Clients know the prefixes.
 * `docs/errors.md` lists the texts.
 */
export class Suspension {
  /** The reply to every write, which was not executed. */
  readonly writeRefusal: string;
  /** The reply to reads when other nodes may have committed entries that this node lacks. */
  readonly readRefusal: string;

  /**
   * @param error of the `suspended` notification, whose cause is the storage's error, or damage
   * @param trouble what the node cannot do
   */
  constructor(error: Error, trouble = 'write to its disk') {
    const { message } = error.cause instanceof Error ? error.cause : error;
    const cause = message.replace(/\s+/g, ' ').replace(/[.\s]+$/, '');
    this.writeRefusal =
      `MISCONF Kiwi cannot ${trouble}: ${cause}. ` +
      "Writes are refused until it can; see the server's log.";
    this.readRefusal =
      `CLUSTERDOWN This node cannot ${trouble}: ${cause}. ` +
      'Until it can, ask another node; the command was not executed';
  }
}
