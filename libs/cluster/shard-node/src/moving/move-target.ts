import { createHash } from 'node:crypto';
import type { Coordinator } from '@kiwi/coordinator';
import type { Ownership } from '@kiwi/sharding';
import {
  activateFrame,
  discardFrame,
  pieceFrame,
  scriptsFrame,
  strayFrame,
} from '@kiwi/state-machine';
import type { EncodedFrame } from '@kiwi/state-machine';
import type { ShardCalls } from '../control/shard-calls.ts';

type TargetCalls = Pick<
  ShardCalls,
  'offerMove' | 'adoptScripts' | 'stagePieces' | 'activateMove' | 'discardMove' | 'receiveStray'
>;

interface MoveTarget {
  /** @throws Error unless this process serves its shard */
  coordinator(): Pick<Coordinator, 'stateMachine' | 'commit'>;
  /** Says why the shard cannot take so many more bytes, or returns null. */
  refusalOfRoom(bytes: number): Promise<string | null>;
}

export function sha1Of(source: string): string {
  return createHash('sha1').update(source, 'latin1').digest('hex');
}

/** How a shard answers the source of a move. It keeps nothing outside its log. */
export function targetCalls(target: MoveTarget): TargetCalls {
  async function commit(...frames: EncodedFrame[]): Promise<Ownership> {
    const coordinator = target.coordinator();
    await coordinator.commit(...frames);
    return coordinator.stateMachine.slots.ownership;
  }

  return {
    async offerMove({ bytes, listsScripts }) {
      const refusal = await target.refusalOfRoom(bytes);
      if (refusal !== null) throw new Error(refusal);
      const { slots, resharding, scripts } = target.coordinator().stateMachine;
      if (!resharding.takesSlots) throw new Error(`shard ${slots.index} takes no slots`);
      if (slots.isMoving) throw new Error(`shard ${slots.index} takes part in another move`);
      const known = listsScripts ? (scripts?.list() ?? []) : [];
      return { ownership: slots.ownership, scripts: known.map(({ source }) => sha1Of(source)) };
    },
    adoptScripts: (scripts) => commit(scriptsFrame.of(scripts)),
    async stagePieces({ contents, index, isLast, ...move }) {
      let staged = 0;
      const frames = contents.map((encoded, i) => {
        const content = Buffer.from(encoded, 'base64').toString('latin1');
        const place = { index: index + i, isLast: isLast && i === contents.length - 1 };
        return pieceFrame.of({ ...move, ...place, content }, 0, (is) => (staged += Number(is)));
      });
      const ownership = await commit(...frames);
      if (staged < frames.length) throw new Error('the target has refused the keys');
      return ownership;
    },
    activateMove: (activation) => commit(activateFrame.of(activation)),
    async discardMove(cancellation) {
      for (let isOver = false; ;) {
        const ownership = await commit(discardFrame.of(cancellation, 0, (is) => (isOver = is)));
        if (isOver) return ownership;
      }
    },
    receiveStray: ({ db, ...stray }) => commit(strayFrame.of(stray, db)),
  };
}
