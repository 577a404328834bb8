import { executeSessionCommand } from '@kiwi/redis-server';
import type { RegisteredCommand, Session, SessionCommand, UnblockReason } from '@kiwi/redis-server';
import { textOf } from '@kiwi/resp-protocol';
import { allShards } from '@kiwi/sharding';
import type { CallKind } from './forwarding/forwarded-call.ts';
import type { SessionChannels } from './forwarding/session-channels.ts';
import type { ShardNetwork } from './shard-network.ts';
import type { ClusterFigures } from './totals/cluster-figures.ts';

/** How long a command that can do without a shard waits for it. */
const patienceMs = 2_000;

/** A command that concerns several shards. The client has no other command in flight. */
export interface SpanningCall {
  readonly session: Session;
  readonly router: {
    readonly network: ShardNetwork;
    readonly channels: SessionChannels;
    readonly figures: ClusterFigures;
    readonly placement: { readonly redirects: boolean; readonly home: number };
  };
  readonly command: RegisteredCommand;
  readonly args: readonly string[];
  /** Tells a command that waits why it must end, and calls its listener. */
  readonly ending: { reason: UnblockReason | null; onEnd: (() => void) | null };
}

/** Resolves with the encoded reply. */
export type SpanningCommand = (call: SpanningCall) => Promise<string>;

/** The encoded reply of each shard to the command. */
export function askAll({ router, args }: SpanningCall, kind: CallKind): Promise<string[]> {
  const shards = allShards(router.network.count);
  return Promise.all(shards.map((shard) => router.channels.ask(shard, kind, args)));
}

/** Runs a connection command in this process, and returns its reply instead of sending it. */
export function runHere({ session, command, args }: SpanningCall, run?: () => void): string {
  const { statistics, sessions } = session.context;
  executeSessionCommand(session, command.session as SessionCommand, args, run);
  command.calls++;
  statistics.commandsProcessed++;
  if (sessions.monitors.isActive) sessions.monitors.showCall(session, command, args);
  return textOf(session.reply.take());
}

/** Returns null when the reply takes too long. */
export function unlessLate(session: Session, reply: Promise<string>): Promise<string | null> {
  return new Promise((resolve, reject) => {
    const cancel = session.context.clock.schedule(patienceMs, () => resolve(null));
    reply.then(resolve, reject).finally(cancel);
  });
}

/** Returns the value of an encoded integer, or the length of an encoded array. */
export const numberOf = (reply: string): number => Number.parseInt(reply.slice(1, 24));
