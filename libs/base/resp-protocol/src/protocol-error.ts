/**
 * The client violated the protocol. The server answers `-ERR ` + `message` and closes the
 * connection. This is not an `Error` and has no stack trace, because the client causes it, and a
 * hostile client must not make it expensive.
 */
export class ProtocolError {
  readonly name = 'ProtocolError';
  /**
   * The text of redis-server: `Protocol error: invalid bulk length`. It may contain any byte the
   * client sent.
   */
  readonly message: string;

  constructor(fault: string) {
    this.message = `Protocol error: ${fault}`;
  }
}
