import type { DataCommand } from '@kiwi/commands';
import { hasSlot, intersectionOf, slotsText } from '@kiwi/sharding';
import type { SlotRanges } from '@kiwi/sharding';

/**
 * A form of KEYS, SCAN, DBSIZE or RANDOMKEY that sees only those of the wanted slots that the shard
 * owns when it runs. Its reply is an array of their text and the ordinary reply. So it need not be
 * turned back, and its sender asks others for the rest.
 */
export function narrowedRead(
  command: DataCommand,
  wanted: SlotRanges,
  owned: { readonly slots: SlotRanges },
): DataCommand {
  const narrowed = { ...command };
  delete narrowed.wholeDatabases;
  return {
    ...narrowed,
    handler(context, args, reply) {
      const { keyspace } = context;
      const { shownSlots } = keyspace.moving;
      const covered = intersectionOf(wanted, owned.slots);
      reply.array(2);
      reply.bulk(slotsText(covered));
      keyspace.moving.shownSlots = (slot) => hasSlot(covered, slot);
      try {
        command.handler(context, args, reply);
      } finally {
        keyspace.moving.shownSlots = shownSlots;
      }
    },
  };
}
