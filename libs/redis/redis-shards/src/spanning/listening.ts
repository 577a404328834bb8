import { nextSharedTimer } from '@kiwi/kernel';
import { prepareTracking } from '@kiwi/redis-server';
import type { SubscriptionKind } from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';
import { proxyRequest } from '../proxy/proxy-protocol.ts';
import { isError } from '../replies.ts';
import { runHere, unlessLate } from '../spanning-call.ts';
import type { SpanningCall, SpanningCommand } from '../spanning-call.ts';

/** A first subscription waits this long for its machine to start. */
const startMsMax = 60_000;
/** Thousands may wait after a restart, and must leave the CPU time to the members that load. */
const startPollMs = 250;

/** CLIENT TRACKING. */
export const listen: SpanningCommand = async (call) => {
  const reply = runHere(call, await prepareTracking(call.session, call.args));
  if (call.session.closed) return reply;
  call.router.channels.stateChanged();
  await call.session.output.holdMessagesDuring(tellProxies(call, null));
  return reply;
};

export function subscribe(kind: SubscriptionKind): SpanningCommand {
  return async (call) => {
    if (call.router.channels.network.isStarting) await untilStarted(call);
    if (call.session.closed) return '';
    const reply = runHere(call);
    const accepted = call.session.subscriptions.namesOf(kind);
    const names = call.args.slice(1).filter((name) => accepted.has(name));
    const told = tellProxies(call, [proxyRequest.subscribe, kind, ...names]);
    // No message may come before the confirmation.
    await call.session.output.holdMessagesDuring(told);
    return reply;
  };
}

/**
 * A subscriber cannot change its member without a gap. If it began with another machine's, it would
 * be disconnected when its own serves, or at the next step of a rolling restart.
 */
async function untilStarted({ session, router }: SpanningCall): Promise<void> {
  const { clock, sessions } = session.context;
  const endMs = clock.now() + startMsMax;
  while (router.channels.network.isStarting && clock.now() < endMs) {
    if (session.subscriptions.isActive || session.closed || sessions.isStopping) return;
    await nextSharedTimer(clock, startPollMs);
  }
}

/** The proxies stop first, so that no message follows the confirmation. */
export function unsubscribe(kind: SubscriptionKind): SpanningCommand {
  return async (call) => {
    const { session, router, args } = call;
    const names = args.length > 1 ? args.slice(1) : session.subscriptions.namesOf(kind);
    const request = [proxyRequest.unsubscribe, kind, ...names];
    await tellProxies(call, request);
    session.flush();
    // A proxy that was replaced meanwhile has subscribed again.
    const { channels } = router;
    for (const shard of channels.distantShards) channels.to(shard).tell(encodeCommand(request));
    return runHere(call);
  };
}

/**
 * Resolves when the proxy in each shard is up to date. One that is late catches up later. A new
 * subscriber would miss its messages until then, so it waits as long as any request.
 */
async function tellProxies(
  { session, router: { channels } }: SpanningCall,
  request: readonly string[] | null,
): Promise<void> {
  const confirmations = channels.distantShards.map(async (shard) => {
    if (request !== null) channels.to(shard).tell(encodeCommand(request));
    const confirmation = channels.ask(shard, 'read', [proxyRequest.confirm]);
    if (request?.[0] !== proxyRequest.subscribe) await unlessLate(session, confirmation);
    else if (isError(await confirmation)) session.subscriptions.missed();
  });
  await Promise.all(confirmations);
}
