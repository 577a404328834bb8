import { flag, integer, message, orNull } from './json-shape.ts';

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
}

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
});
