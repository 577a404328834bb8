import type { Footprint } from '@kiwi/memory';
import { flag, integer, message, orNull, rpc } from '@kiwi/rpc';
import type { ValueOf } from '@kiwi/rpc';

const footprint = message<Footprint>({
  baseBytes: integer,
  keyBytes: integer,
  residentBytes: integer,
  heapBytes: integer,
});

/** The receiver says how much more data it can take. It asks its machine for the given bytes. */
export const measureCapacity = rpc(
  'measureRoom',
  message({ bytes: integer }),
  message({
    /** What is free in its share of the machine, its process, the whole machine, and its heap. */
    shareBytes: integer,
    processBytes: integer,
    machineBytes: integer,
    heapBytes: integer,
    /** What `maxmemory` and the disk leave. Each is null without a known limit. */
    allowedBytes: orNull(integer),
    diskBytes: orNull(integer),
    /** The memory of its keys if all were loaded, and the part of that on the heap. */
    dataBytes: integer,
    heapDataBytes: integer,
    isOnDisk: flag,
    evicts: flag,
    /** Whether it uses about as much memory as its slots entitle it to. */
    hasFairShare: flag,
    /** How much of `machineBytes` must stay free while keys arrive. It includes any deficit. */
    headroomBytes: integer,
    footprint,
  }),
);
export type MemberCapacity = ValueOf<typeof measureCapacity.response>;
