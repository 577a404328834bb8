import { CommandTable, dataCommands } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import type { Replica, ReplicaClient } from '@kiwi/replica';
import { ReplyEncoder, encodeCommand } from '@kiwi/resp-protocol';

export const commandTable = new CommandTable(dataCommands);

/** Sends one command to a replica, without a socket, and waits for its reply. */
export class ReplicaCall implements ReplicaClient {
  readonly reply = new ReplyEncoder();
  pending = 0;
  pendingInLog = 0;
  settling = false;
  readonly #answer: (reply: string) => void;

  private constructor(answer: (reply: string) => void) {
    this.#answer = answer;
  }

  /** Resolves with the RESP reply. It never settles if the node crashes. */
  static run(replica: Replica, args: readonly string[]): Promise<string> {
    const command = commandTable.resolve(args) as DataCommand;
    return new Promise((resolve) => {
      const call = new ReplicaCall(resolve);
      if (command.flags.includes('write')) {
        const frame = encodeCommand([...args]);
        replica.write(call, command, args, 0, frame, 0, frame.length);
      } else replica.read(call, command, args, 0);
    });
  }

  settled(): void {
    // A read that waits for a tick of the log's clock has no reply yet.
    if (this.pending > 0) return;
    this.#answer([this.reply.take()].flat().join(''));
  }
}
