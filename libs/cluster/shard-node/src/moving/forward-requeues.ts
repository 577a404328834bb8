import type { Coordinator } from '@kiwi/coordinator';
import { addressFrame, forgetFrame, slotOfCall } from '@kiwi/state-machine';
import type { EncodedFrame } from '@kiwi/state-machine';
import type { ShardPeers } from '../shard-peers.ts';
import type { KnownSlots } from './known-slots.ts';
import { receiveRequeue } from './move-calls.ts';

interface RequeueHost {
  readonly coordinator: Pick<Coordinator, 'stateMachine'>;
  readonly peers: Pick<ShardPeers, 'callLeader'>;
  readonly known: KnownSlots;
}

/**
 * Passes on the pending requeues of a shard, up to the first whose owner is not known yet. A stale
 * table only costs a hop, because the receiver passes it on in turn.
 */
export async function forwardRequeues(
  { coordinator, known, peers }: RequeueHost,
  commit: (frame: EncodedFrame) => Promise<void>,
): Promise<void> {
  const { slots } = coordinator.stateMachine;
  for (const { db, args, address } of slots.strays) {
    if (address === null) {
      const { table } = known;
      const slot = slotOfCall(coordinator.stateMachine.commands.commandOf(args), args);
      const to = slots.pinned.includes(db) ? 0 : table.ownerOf(slot);
      if (to === slots.index && !slots.isOpenIn(db, slot, true)) return;
      await commit(addressFrame.of({ to, epoch: slots.epoch, after: table.epochOf(to) }));
    }
    const [first] = slots.strays;
    if (!first?.address) continue;
    const { to, number } = first.address;
    const requeue = { from: slots.index, number, db: first.db, args: first.args };
    const receiver = await peers.callLeader(to, receiveRequeue, requeue);
    await commit(forgetFrame.of({ number, after: receiver.epoch }));
  }
}
