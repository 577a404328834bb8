import type { Footprint, MachineSize } from '@kiwi/memory';
import { flag, integer, message, orMissing, orNull } from './json-shape.ts';

export const roomRequest = message<{ readonly bytes: number }>({ bytes: integer });

/** How much more data a process can take. `control.proto` explains the fields. */
export interface MemberRoom {
  readonly shareBytes: number;
  readonly processBytes: number;
  readonly machineBytes: number;
  readonly heapBytes: number;
  readonly allowedBytes: number | null;
  readonly diskBytes: number | null;
  readonly dataBytes: number;
  readonly heapDataBytes: number;
  readonly isOnDisk: boolean;
  readonly evicts: boolean;
  readonly hasFairShare: boolean;
  readonly headroomBytes?: number | undefined;
  readonly footprint?: Footprint | undefined;
}

export const machineSize = message<MachineSize>({
  memoryBytes: integer,
  processBytes: integer,
  heapBytes: integer,
  hasBudget: flag,
});

const footprint = message<Footprint>({
  baseBytes: integer,
  keyBytes: integer,
  residentBytes: integer,
  heapBytes: integer,
});

export const memberRoom = message<MemberRoom>({
  shareBytes: integer,
  processBytes: integer,
  machineBytes: integer,
  heapBytes: integer,
  allowedBytes: orNull(integer),
  diskBytes: orNull(integer),
  dataBytes: integer,
  heapDataBytes: integer,
  isOnDisk: flag,
  evicts: flag,
  hasFairShare: flag,
  headroomBytes: orMissing(integer),
  footprint: orMissing(footprint),
});
