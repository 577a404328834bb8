import { findLeader } from '@kiwi/test-cluster';

type Leader = Awaited<ReturnType<typeof findLeader>>;

/** Calls back when the leader changes or is lost. Returns a function that ends the watch. */
export function watchLeader(
  ports: number[],
  intervalMs: number,
  changed: (leader: Leader) => void,
) {
  let known: string | undefined;
  let stopped = false;
  const look = async () => {
    const leader = await findLeader(ports);
    if (stopped) return;
    const news = leader === null ? 'none' : `${leader.node_id} ${leader.term}`;
    if (news !== known && !(known === undefined && leader === null)) changed(leader);
    if (leader !== null || known !== undefined) known = news;
    timer = setTimeout(look, intervalMs);
  };
  let timer = setTimeout(look, intervalMs);
  return () => {
    stopped = true;
    clearTimeout(timer);
  };
}
