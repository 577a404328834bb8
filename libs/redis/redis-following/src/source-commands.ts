import {
  adviceOnCommand,
  fitsCall,
  clientCallOf,
  CommandTable,
  describeLacking,
  firstKeyOf,
  lackingDataOfCall,
  leaveOut,
  leaveOutCall,
  replicatedCommands,
  revisionOfCall,
} from '@kiwi/commands';
import type { DataCommand, LackingData } from '@kiwi/commands';
import { databaseCount, keySlot } from '@kiwi/keyspace';
import type { ServerSettings } from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';
import { isPinnedCall, publishFrame, refusalOfCrossing, slotsOfCall } from '@kiwi/state-machine';
import type { EncodedFrame, StateView } from '@kiwi/state-machine';
import { PermanentError, UnfinishedUpgrade } from './permanent-error.ts';

/** Redis also replicates commands that have no effect on data. */
const ignored = new Set(['ping', 'replconf', 'script']);

/**
 * Turns commands that a Redis replicates into steps for the log, as far as they concern the slots
 * of this shard. No slot moves while the shard follows a Redis.
 */
export class SourceCommands {
  readonly #machine: Pick<StateView, 'commands' | 'followed' | 'slots'>;
  readonly #replicated = new CommandTable(replicatedCommands);
  readonly #settings: Pick<ServerSettings, 'skipUnsupported'>;

  constructor(
    machine: Pick<StateView, 'commands' | 'followed' | 'slots'>,
    settings: Pick<ServerSettings, 'skipUnsupported'>,
  ) {
    this.#machine = machine;
    this.#settings = settings;
  }

  /**
   * Null for a command without an effect.
   * @param frame the command as RESP if it has arrived like that
   * @throws PermanentError for a command, a type or a database that Kiwi does not have
   * @throws UnfinishedUpgrade for a call that the rules in force do not have
   */
  step(received: readonly string[], db: number, frame: Buffer | null = null): EncodedFrame | null {
    const name = (received[0] ?? '').toLowerCase();
    if (ignored.has(name)) return null;
    checkDatabase(db);
    if (name === 'publish' || name === 'spublish') {
      // Subscribers listen to all shards, so one of them is enough.
      return this.#machine.slots.index === 0 ? publication(received, db) : null;
    }
    const written = clientCallOf(received);
    if (written === null) return null;
    const lacking = lackingDataOfCall(written);
    if (lacking !== null) return this.stepWithout(lacking, db);
    const command = this.#find(written);
    if (!command.flags.includes('write') && command.isLogged !== true) return null;
    const share = shareOf(this.#machine.slots, db, command, written);
    if (share === null) return null;
    this.#checkRevision(command, share);
    const args = command.portableArgs?.(share) ?? share;
    return { command, args, db, frame: args === received && frame ? frame : encodeCommand(args) };
  }

  /** Records data as left out if the operator has chosen that, and otherwise throws as `step`. */
  stepWithout(lacking: LackingData, db: number): EncodedFrame | null {
    checkDatabase(db);
    if (!this.#settings.skipUnsupported) {
      const { remedy } = lacking;
      const advice = remedy ? `. ${remedy}` : ', which Kiwi lacks (see kiwi-skip-unsupported)';
      throw new PermanentError(`it has ${describeLacking(lacking)}${advice}`);
    }
    const keys = lacking.keys.filter((key) =>
      this.#machine.slots.isOpenIn(db, keySlot(key), false),
    );
    const isOwn = lacking.keys.length > 0 ? keys.length > 0 : this.#machine.slots.index === 0;
    if (!isOwn) return null;
    const args = leaveOutCall({ what: lacking.what, keys });
    this.#checkRevision(leaveOut, args, `it has ${describeLacking(lacking)}`);
    return { command: leaveOut, args, db, frame: encodeCommand(args) };
  }

  #checkRevision(command: DataCommand, args: readonly string[], fact: string | null = null): void {
    if (revisionOfCall(command, args) <= this.#machine.followed.revision) return;
    const key = firstKeyOf(command, args)?.slice(0, 100);
    const call = `${command.name.toUpperCase()}${key === undefined ? '' : ` of the key ${JSON.stringify(key)}`}`;
    throw new UnfinishedUpgrade(
      `${fact ?? `it sent ${call}`}, which must wait until every member runs this release of Kiwi`,
    );
  }

  #find(args: readonly string[]): DataCommand {
    const command =
      (this.#replicated.resolve(args) as DataCommand | undefined) ??
      this.#machine.commands.clientCommandOf(args);
    if (command !== undefined && fitsCall(command, args)) return command;
    const name = JSON.stringify(args[0] ?? '');
    throw new PermanentError(
      `it sent the command ${name}, which Kiwi does not have${adviceOnCommand(args[0] ?? '')}`,
    );
  }
}

function checkDatabase(db: number): void {
  if (!(db < databaseCount)) throw new PermanentError(`it uses database ${db}, and Kiwi has 16`);
}

function publication(args: readonly string[], db: number): EncodedFrame {
  const isSharded = args[0]?.toLowerCase() === 'spublish';
  const published = { isSharded, channel: args[1] ?? '', message: args[2] ?? '' };
  return publishFrame.of(published, db);
}

/**
 * What a shard applies of a write of the followed Redis. Null when it concerns only other shards.
 * @throws PermanentError when the write moves data between this shard and another
 */
export function shareOf(
  slots: Pick<StateView['slots'], 'index' | 'isAlone' | 'pinned' | 'isOpen'>,
  db: number,
  command: DataCommand,
  args: readonly string[],
): readonly string[] | null {
  if (slots.isAlone) return args;
  const { pinned } = slots;
  if (refusalOfCrossing(pinned, db, command, args) !== null) {
    throw new PermanentError(
      `it sent ${command.name.toUpperCase()} between a pinned database and one that is not pinned`,
    );
  }
  if (isPinnedCall(pinned, db, command, args)) return slots.index === 0 ? args : null;
  const isOwn = slotsOfCall(command, args).map((slot) => slots.isOpen(slot, false));
  if (!isOwn.includes(false)) return args;
  if (!isOwn.includes(true)) return null;
  const division = command.followedDivision ?? command.division;
  if (division === undefined) {
    throw new PermanentError(
      `it sent ${command.name.toUpperCase()} with keys of different shards; they need a {hash tag}`,
    );
  }
  const { width, trailing = 0 } = division;
  const end = args.length - trailing;
  const isKept = (at: number) => at === 0 || at >= end || isOwn[Math.floor((at - 1) / width)];
  return args.filter((_, at) => isKept(at));
}
