/**
 * A command can reach the log after its slot has left. The gate then turns it back: no member runs
 * it, and its client's process sends it again, later or elsewhere.
 *
 * A command carries the epoch that this shard had in the table by which it was routed. A connection
 * takes a new table only when all its calls are answered, and sends nothing that its table rules
 * out. So a slot that has changed since that epoch turns back all later commands of the connection
 * too, even if it is open again by then. That keeps the order of a pipeline for each key, without
 * any replicated state for connections.
 */
import { execGuard, feedKeysOf, keyedIn } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import type { Keyspace } from '@kiwi/keyspace';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import { callsWithoutToken, tokenFrame } from '../entry/token-frame.ts';
import { isPinnedCall, slotsOfCall } from '../shards/call-slot.ts';
import { onceFrame } from '../shards/once-frame.ts';
import { calledAsUser } from '../users/user-commands.ts';
import { gateHolder } from './move-holds.ts';
import type { OwnedSlots } from './owned-slots.ts';
import type { SlotMoves } from './slot-moves.ts';

/** A command in its database. A frame of the log itself has no command, and uses no key. */
export interface GatedCall {
  readonly command: DataCommand | null;
  readonly args: readonly string[];
  readonly db: number;
}

/**
 * - `narrow`: it is turned back, and so is every later call for the same keys.
 * - `wide`: it is turned back, but some of its keys may still take later calls.
 * - `whole`: the same, for a call that uses whole databases and must not meet a move.
 */
type Verdict = 'passes' | 'narrow' | 'wide' | 'whole';

interface SlotGateHost {
  readonly keyspace: Pick<Keyspace, 'revision'>;
  readonly slots: OwnedSlots;
  readonly commands: Pick<LoggedCommands, 'clientCommandOf'>;
  readonly moves: Pick<SlotMoves, 'hold' | 'resume'>;
}

export class SlotGate {
  /** The epoch that the running logged command carries. */
  routedAt = 0;
  readonly #keyspace: Pick<Keyspace, 'revision'>;
  readonly #slots: OwnedSlots;
  readonly #commands: Pick<LoggedCommands, 'clientCommandOf'>;
  readonly #moves: Pick<SlotMoves, 'hold' | 'resume'>;

  constructor({ keyspace, slots, commands, moves }: SlotGateHost) {
    this.#keyspace = keyspace;
    this.#slots = slots;
    this.#commands = commands;
    this.#moves = moves;
  }

  /** Whether everything passes that was routed at this epoch, as it does nearly always. */
  isOpenAt(epoch: number): boolean {
    const slots = this.#slots;
    if (slots.holds.awaitsRetry) return false;
    // A new shard has the epoch with which an earlier one of its index may have begun.
    return epoch === slots.epoch && !slots.isMoving && slots.slots.length > 0;
  }

  /** Decides about calls that run on this node alone. It changes nothing. */
  admitsReads(calls: readonly GatedCall[], epoch: number): boolean {
    return this.#verdictOn(calls, epoch, false, false) === 'passes';
  }

  /** Decides about the running logged command, or about a transaction as a whole. */
  admits(calls: readonly GatedCall[], isTransaction: boolean): boolean {
    const epoch = this.routedAt;
    const verdict = this.#verdictOn(calls, epoch, isTransaction, true);
    const slots = this.#slots;
    if (verdict === 'passes') {
      if (slots.holds.awaitsRetry)
        this.#moves.resume(this.#wholeCommandOf(calls) === '' ? undefined : gateHolder);
      return true;
    }
    if (verdict !== 'narrow') slots.floor = slots.epoch;
    if (verdict === 'whole')
      this.#moves.hold({ holder: gateHolder, command: this.#wholeCommandOf(calls) });
    slots.onTurnedBack.emit();
    return false;
  }

  #verdictOn(
    calls: readonly GatedCall[],
    epoch: number,
    isTransaction: boolean,
    isLogged: boolean,
  ): Verdict {
    const slots = this.#slots;
    const used = new Set<number>();
    /** Whether nobody knows which keys it uses. The log lacks the reads of a transaction. */
    let isOpaque = isTransaction;
    let isWhole = false;
    let hasKeysOutsideSlots = false;
    for (const logged of calls.flatMap((call) => this.#withCovered(call))) {
      const { command, args, db } = this.#callOfClient(logged);
      if (command === null) continue;
      if (isPinnedCall(slots.pinned, db, command, args)) {
        if (slots.index > 0) return 'wide';
        hasKeysOutsideSlots = true;
      } else if (belongsToShard(command, args)) hasKeysOutsideSlots = true;
      else {
        const keyed = isLogged ? keyedIn(this.#keyspace.revision, command) : command;
        for (const slot of slotsOfCall(keyed, args)) used.add(slot);
        isWhole ||= command.wholeDatabases !== undefined;
        isOpaque ||= isScriptCall(command);
      }
    }
    const hasKeys = used.size > 0 || hasKeysOutsideSlots;
    if (!hasKeys && !isWhole && !isOpaque) return 'passes';
    if (epoch < slots.floor || epoch > slots.epoch) return 'narrow';
    if (isWhole && (epoch !== slots.epoch || (isLogged && slots.isMoving))) return 'whole';
    if (!hasKeys && epoch !== slots.epoch) return 'wide';
    // A pattern of SORT stands for any slot, and only a shard that is alone gets one.
    const isClosed = (slot: number) =>
      slot >= 0 && (slots.hasChanged(slot, epoch) || !slots.isOpen(slot, isLogged));
    if (![...used].some(isClosed)) return 'passes';
    return used.size > 1 ? 'wide' : 'narrow';
  }

  /** A write with a token needs the slot of its record, and those of its calls. */
  #withCovered(call: GatedCall): GatedCall[] {
    if (call.args[0] !== tokenFrame) return [call];
    const covered = callsWithoutToken(call.args).map((args) => {
      const command = args[0] === execGuard.name ? execGuard : this.#commands.clientCommandOf(args);
      return { command: command ?? null, args, db: call.db };
    });
    return [call, ...covered];
  }

  /** The name of the first command for whole databases. It is empty without one. */
  #wholeCommandOf(calls: readonly GatedCall[]): string {
    const commands = calls
      .flatMap((call) => this.#withCovered(call))
      .map((call) => this.#callOfClient(call).command);
    return commands.find((command) => command?.wholeDatabases !== undefined)?.name ?? '';
  }

  /** A write with a ticket asks by itself, after it has looked for its receipt. */
  #callOfClient(call: GatedCall): GatedCall {
    if (call.args[0] === onceFrame) return { ...call, command: null };
    const args = calledAsUser(call.args);
    if (args === call.args) return call;
    return { command: this.#commands.clientCommandOf(args) ?? null, args, db: call.db };
  }
}

/** EVAL_RO and its kin are not logged, so they lack `runsScript`. But they too declare keys. */
function isScriptCall({ runsScript, group, keys }: DataCommand): boolean {
  return runsScript === true || (group === 'scripting' && keys.length > 0);
}

/** Feeds, scripts and functions stay in their shard, whatever slots it has. */
function belongsToShard(command: DataCommand, args: readonly string[]): boolean {
  if (command.group === 'scripting') return !isScriptCall(command);
  return command.name.startsWith('feed|') || feedKeysOf(command, args).length > 0;
}
