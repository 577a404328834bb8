import { isAcknowledged } from '../../clients/call.ts';
import type { Command } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';

/**
 * Runs the commands that must precede the first use of a key. Several clients may send them, and
 * one with an unknown outcome may take effect late, so a repetition must be harmless.
 */
export class Preparation {
  readonly #commandsFor: (key: string) => readonly Command[];
  readonly #prepared = new Set<string>();

  constructor(commandsFor: (key: string) => readonly Command[]) {
    this.#commandsFor = commandsFor;
  }

  /** Returns false if a fault was in the way. The client must not use the keys then. */
  async ensure(client: SimulatedClient, keys: readonly string[]): Promise<boolean> {
    for (const key of keys) {
      if (this.#prepared.has(key)) continue;
      for (const command of this.#commandsFor(key)) {
        if (!isAcknowledged(await client.send(command))) return false;
      }
      this.#prepared.add(key);
    }
    return true;
  }
}
