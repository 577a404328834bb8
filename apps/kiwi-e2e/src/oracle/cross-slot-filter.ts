import { CommandTable, dataCommands } from '@kiwi/commands';
import { describeMismatch } from '@kiwi/redis-oracle';
import type { Mismatch, Script } from '@kiwi/redis-oracle';
import { severalSlots, slotOfCall } from '@kiwi/state-machine';

/** Keeps what shards forbid out of the comparison with a single redis-server, and lists it. */
export class CrossSlotFilter {
  readonly #table = new CommandTable(dataCommands);
  readonly #names = new Set<string>();
  #cases = 0;

  /** The script without the commands whose keys are in several slots. */
  without(script: Script): Script {
    const commands = script.commands.filter((args) => {
      const command = this.#table.resolve(args);
      if (command === undefined || slotOfCall(command, args) !== severalSlots) return true;
      this.#names.add(command.name);
      return false;
    });
    return { ...script, commands };
  }

  /** Whether a case differs because a transaction or script needs several slots. */
  explains(mismatch: Mismatch): boolean {
    const isForbidden = /CROSSSLOT|non local key/.test(describeMismatch(mismatch));
    if (isForbidden) this.#cases++;
    return isForbidden;
  }

  toString(): string {
    const names = [...this.#names].sort().join(' ');
    return `left out for CROSSSLOT: the ends of ${this.#cases} cases, and calls of ${names}`;
  }
}
