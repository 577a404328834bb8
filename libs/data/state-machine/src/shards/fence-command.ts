import type { DataCommand } from '@kiwi/commands';
import type { Hook } from '@kiwi/kernel';
import type { AppliedSequences } from '../applied-sequences.ts';
import type { WaiterWakeup } from '../blocking/wake-blocked-clients.ts';
import type { Incarnation } from '../sessions/watches.ts';

/** What the command needs of the state machine. */
interface FenceHost {
  readonly origins: AppliedSequences;
  readonly waits: WaiterWakeup;
  readonly onFence: Hook<Fence>;
  incarnationBegan(run: Incarnation): void;
}

/** Names the run of a member that may still hold writes which their client has given up. */
export interface Fence extends Incarnation {
  /** The proxy that has received them; see `Fences` in `@kiwi/coordinator`. 0: it was no proxy. */
  readonly proxy: number;
}

export const fenceFrame = 'FENCE';

/** The log frame of a fence. Sessions write it from `revision.second` on; clients cannot. */
export function fenceArguments({ node, incarnation, proxy }: Fence): string[] {
  return [fenceFrame, ...[node, incarnation, proxy].map(String)];
}

/** The reverse of `fenceArguments`. */
export function readFence(args: readonly string[]): Fence {
  const [node = 0, incarnation = 0, proxy = 0] = args.slice(1).map(Number);
  return { node, incarnation, proxy };
}

/**
 * The logged command `FENCE`. No batch that the member has sent without knowing of it is applied
 * afterwards. Its waits end, too. When the member learns of it, it submits again what belongs to
 * its other clients.
 */
export function fenceCommand(machine: FenceHost): DataCommand {
  return {
    name: 'fence',
    arity: 4,
    group: 'server',
    flags: ['noscript'],
    categories: [],
    keys: [],
    since: '7.2.0',
    summary: 'Keeps the writes that a lost member still holds from taking effect.',
    complexity: 'O(1)',
    isLogged: true,
    work: 'constant',
    handler: (_context, args, reply) => {
      const { proxy, ...run } = readFence(args);
      if (machine.origins.fence(run) === 'began') machine.incarnationBegan(run);
      // A command that waits could otherwise be served by a later write of its own client.
      machine.waits.giveUp(run);
      machine.onFence.emit({ ...run, proxy });
      reply.ok();
    },
  };
}
