import { keySlot } from '@kiwi/keyspace';
import type { RegisteredCommand, Session } from '@kiwi/redis-server';
import type { Similarity } from '@kiwi/resp-protocol';
import { ForwardedCall } from '../forwarding/forwarded-call.ts';
import type { SessionChannels } from '../forwarding/session-channels.ts';
import { laneRequestBytesMax } from '../lanes/lane-commands.ts';

const anyValues: Similarity = { bytesMax: laneRequestBytesMax, optionsFrom: Infinity };
/** The option GET of SET would make its reply long. */
const sameOptions: Similarity = { bytesMax: laneRequestBytesMax, optionsFrom: 3 };

/**
 * Forwards the commands of a pipeline that repeat the one just forwarded with other keys, and
 * decodes only their keys. Nothing has run in between, so admission would decide the same for them,
 * unless the user's rights depend on keys. Their shard parses and checks them in full.
 */
export function forwardRepeats(
  session: Session,
  channels: SessionChannels,
  command: RegisteredCommand,
  argCount: number,
): void {
  const { parser, traffic, pipeline } = session;
  if (parser.buffered === 0 || !command.hasOnlyFirstKey) return;
  const { table, order } = channels;
  const isBySlot = table.isSettled && !table.hasOneOwner && !table.pinned.includes(session.db);
  const isAlike = session.access.isFree && session.reply.mode === 'on' && session.mode === 'proxy';
  // A proxy must not overtake the commands that run in this process.
  if (!isBySlot || !isAlike || session.pending > 0) return;
  if (!parser.beginSimilar(argCount, command.name === 'set' ? sameOptions : anyValues)) return;
  while (!order.isFull) {
    const key = parser.nextSimilar();
    if (key === null) return;
    traffic.commands++;
    pipeline.repeated(command);
    const call = new ForwardedCall(command.write ? 'write' : 'read', parser.frameText());
    call.mayBeLogged = command.isFastRead;
    call.fitsLane = true;
    channels.forward(table.ownerOf(keySlot(key)), call);
  }
}
