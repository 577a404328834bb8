// How a server that stops lets go of its clients.
import { pause } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { Services } from './session/server-context.ts';
import { Session } from './session/session.ts';

/** Time for a worker that asks for its next job before it acknowledges the last, as Celery does. */
const prefetchMs = 2_000;

/** Hands out no more jobs, and resolves when no worker has one, or after `jobMs`. */
export async function finishJobs(
  context: Services<'sessions' | 'shards'>,
  clock: Clock,
  jobMs: number,
  areOthersDone: () => boolean,
): Promise<void> {
  const { sessions, shards } = context;
  const isAtWork = ({ waitsForClient, wait }: Session) =>
    clock.now() < wait.servedMs + (waitsForClient ? prefetchMs : jobMs);
  const isBusy = (): boolean => {
    if ([...sessions].some((one) => one.wait.isForJob || isAtWork(one))) return true;
    const proxies = shards?.routing.sessions.filter((one) => !one.isBlocked && isAtWork(one)) ?? [];
    if (proxies.some((one) => shards?.routing.isRemote(one))) return true;
    // A stopping process keeps a worker's next request, so its proxy is at work until it ends.
    return !areOthersDone() || proxies.length > 0;
  };
  await withdrawWaits(context, clock, jobMs, isBusy);
}

/** Answers all received commands, for up to `timeoutMs`, and closes all connections. */
export async function closeClients(
  context: Services<'sessions' | 'shards'>,
  clock: Clock,
  timeoutMs: number,
): Promise<void> {
  const { sessions } = context;
  sessions.pause.unpause();
  sessions.redirects.stop();
  context.shards?.routing.close();
  for (const session of sessions) {
    // WAIT answers with the number of nodes that it has reached.
    session.laterReply.unblock('shutdown');
    // The routing returns a borrowed socket, because its lender may go on.
    if (!session.isBorrowed) session.end();
  }
  // A client of another process would get an error, although its own node goes on.
  const isBusy = () =>
    sessions.size + sessions.borrowedCount + (context.shards?.routing.sessions.length ?? 0) > 0;
  await withdrawWaits(context, clock, timeoutMs, isBusy);
  for (const session of sessions) session.destroy();
}

/** A command that is on its way may begin to wait later, so it looks again and again. */
async function withdrawWaits(
  context: Services<'sessions'>,
  clock: Clock,
  timeoutMs: number,
  isBusy: () => boolean,
): Promise<void> {
  const { sessions } = context;
  sessions.isStopping = true;
  const deadline = clock.now() + timeoutMs;
  while (isBusy() && clock.now() < deadline) {
    for (const { wait, isEnding } of sessions) if (isEnding || wait.isForJob) wait.withdraw();
    await pause(clock, 5);
  }
}
