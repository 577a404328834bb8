import type { Coordinator } from '@kiwi/coordinator';
import type { Ownership } from '@kiwi/sharding';
import {
  activateFrame,
  discardFrame,
  pieceFrame,
  scriptsFrame,
  sha1,
  requeueFrame,
} from '@kiwi/state-machine';
import type { EncodedFrame, StateView } from '@kiwi/state-machine';
import type { ShardPeers } from '../shard-peers.ts';
import * as calls from './move-calls.ts';

interface MoveTarget {
  /** @throws Error unless this process serves its shard */
  coordinator(): Pick<Coordinator, 'stateMachine' | 'commit' | 'expiry'>;
  /** Says why the shard cannot take so many more bytes, or returns null. */
  refusalOfCapacity(bytes: number): Promise<string | null>;
}

/** Why a step of a move has just failed: the command that holds moves back, if there is one. */
export function obstacleIn({ holds: { cause } }: StateView['slots'], otherwise: string): string {
  return cause === null ? otherwise : `a client's ${cause.toUpperCase()} has held back the move`;
}

/**
 * Expiry stops at the keys of moving slots, so both shards clear their backlog between two moves.
 * A long one only slows resharding down.
 */
export function untilExpired({ expiry }: Pick<Coordinator, 'expiry'>): Promise<void> {
  return expiry.untilNoBacklog(500);
}

/** How a shard answers the source of a move. It keeps nothing outside its log. */
export function serveTarget(peers: ShardPeers, target: MoveTarget): void {
  async function commit(...frames: EncodedFrame[]): Promise<Ownership> {
    const coordinator = target.coordinator();
    await coordinator.commit(...frames);
    return coordinator.stateMachine.slots.ownership;
  }

  peers.serve(calls.offerMove, async ({ bytes, listsScripts }) => {
    await untilExpired(target.coordinator());
    const refusal = await target.refusalOfCapacity(bytes);
    if (refusal !== null) throw new Error(refusal);
    const { slots, resharding, scripts } = target.coordinator().stateMachine;
    if (!resharding.takesSlots) throw new Error(`shard ${slots.index} takes no slots`);
    if (slots.isMoving) throw new Error(`shard ${slots.index} takes part in another move`);
    const known = listsScripts ? (scripts?.list() ?? []) : [];
    return { ownership: slots.ownership, scripts: known.map(({ source }) => sha1(source)) };
  });
  peers.serve(calls.adoptScripts, (scripts) => commit(scriptsFrame.of(scripts)));
  peers.serve(calls.stagePieces, async ({ contents, index, isLast, ...move }) => {
    const { slots } = target.coordinator().stateMachine;
    let staged = 0;
    let obstacle = 'the target has refused the keys';
    const onOutcome = (isStaged: boolean): void => {
      if (isStaged) staged++;
      else obstacle = obstacleIn(slots, obstacle);
    };
    const frames = contents.map((encoded, i) => {
      const content = Buffer.from(encoded, 'base64').toString('latin1');
      const place = { index: index + i, isLast: isLast && i === contents.length - 1 };
      return pieceFrame.of({ ...move, ...place, content }, 0, onOutcome);
    });
    const ownership = await commit(...frames);
    if (staged < frames.length) throw new Error(obstacle);
    return ownership;
  });
  peers.serve(calls.activateMove, (activation) => commit(activateFrame.of(activation)));
  peers.serve(calls.discardMove, async (cancellation) => {
    for (let isOver = false; ;) {
      const ownership = await commit(discardFrame.of(cancellation, 0, (is) => (isOver = is)));
      if (isOver) return ownership;
    }
  });
  peers.serve(calls.receiveRequeue, ({ db, ...requeue }) => commit(requeueFrame.of(requeue, db)));
}
