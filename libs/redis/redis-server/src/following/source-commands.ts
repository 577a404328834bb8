import { checkArity, clientCallOf } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { databaseCount } from '@kiwi/keyspace';
import type { FollowedStep } from '@kiwi/replica';
import { encodeCommand } from '@kiwi/resp-protocol';
import { encodePublish } from '@kiwi/state-machine';
import type { KiwiStateMachine } from '@kiwi/state-machine';
import type { Shard } from '@kiwi/sharding';
import { PermanentError } from './permanent-error.ts';
import { shareOf } from '../shards/replication/followed-share.ts';

/** Redis also replicates commands that have no effect on data. */
const ignored = new Set(['ping', 'replconf', 'script']);

/** Turns commands that a Redis replicates into steps for the log. */
export class SourceCommands {
  readonly #commands: KiwiStateMachine['commands'];
  readonly #shard: Shard | null;

  /** @param shard keeps only what concerns this shard */
  constructor(commands: KiwiStateMachine['commands'], shard: Shard | null = null) {
    this.#shard = shard;
    this.#commands = commands;
  }

  /**
   * Null for a command without an effect.
   * @param frame the command as RESP if it has arrived like that
   * @throws PermanentError for a command or a database that Kiwi does not have
   */
  step(received: readonly string[], db: number, frame: Buffer | null = null): FollowedStep | null {
    const name = (received[0] ?? '').toLowerCase();
    if (ignored.has(name)) return null;
    if (!(db < databaseCount)) throw new PermanentError(`it uses database ${db}, and Kiwi has 16`);
    if (name === 'publish' || name === 'spublish') {
      // Subscribers listen to all shards, so one of them is enough.
      return (this.#shard?.index ?? 0) === 0 ? publication(received, db) : null;
    }
    const written = clientCallOf(received);
    if (written === null) return null;
    const command = this.#find(written);
    if (!command.flags.includes('write') && command.isLogged !== true) return null;
    const share = this.#shard === null ? written : shareOf(this.#shard, command, written);
    if (share === null) return null;
    const args = command.portableArgs?.(share) ?? share;
    return { command, args, db, frame: args === received && frame ? frame : encodeCommand(args) };
  }

  #find(args: readonly string[]): DataCommand {
    const command = this.#commands.clientCommandOf(args);
    if (command !== undefined && checkArity(command, args.length)) return command;
    const name = JSON.stringify(args[0] ?? '');
    throw new PermanentError(`it sent the command ${name}, which Kiwi does not have`);
  }
}

function publication(args: readonly string[], db: number): FollowedStep {
  const isSharded = args[0]?.toLowerCase() === 'spublish';
  const published = { isSharded, channel: args[1] ?? '', message: args[2] ?? '' };
  return { publication: published, db, frame: encodePublish(published) };
}
