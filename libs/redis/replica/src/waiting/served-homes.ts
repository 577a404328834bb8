import { fedKeys, homeName } from '@kiwi/state-machine';
import type { Incarnation, KiwiStateMachine } from '@kiwi/state-machine';
import type { LoggedCall, Operation } from '../operations/operation.ts';

export interface ServedHomes {
  /** The homes that have sent all commands which concern them, and so are alive. */
  readonly present: string[];
  readonly unsure: string[];
}

/**
 * The homes of the waiting commands to which these operations may give an element, directly or
 * through a waiting BLMOVE. The batch itself speaks for this node's own clients.
 */
export function servedHomes(
  run: Incarnation,
  { waiters, commands }: KiwiStateMachine,
  operations: readonly Operation[],
): ServedHomes {
  /** The keys that the clients of each forwarder feed. Undefined stands for all keys. */
  const fed = new Map<number, Set<string | undefined>>();
  for (const { kind, client, command, args, effect } of operations) {
    if (kind !== 'write') continue;
    for (const call of command === null ? (effect?.calls ?? []) : [{ command, args }]) {
      for (const key of keysOf(call)) {
        const sender = client.forwarder?.id ?? 0;
        fed.set(sender, (fed.get(sender) ?? new Set<string | undefined>()).add(key));
      }
    }
  }
  const [present, unsure] = [new Set<string>(), new Set<string>()];
  for (const [sender, keys] of fed) {
    for (const key of keys) {
      for (const waiter of waiters.waitingAnywhere(key)) {
        const { command, args, node, forwarder = 0 } = waiter;
        if (command?.flags.includes('write') !== true) continue;
        for (const target of keysOf({ command, args })) keys.add(target);
        if (node !== run.node) unsure.add(homeName(waiter));
        else if (forwarder > 0) (forwarder === sender ? present : unsure).add(homeName(waiter));
      }
    }
  }
  return { present: [...present].filter((home) => !unsure.has(home)), unsure: [...unsure] };

  function keysOf({ command, args }: LoggedCall): readonly (string | undefined)[] {
    return fedKeys(commands, command, args) ?? [undefined];
  }
}
