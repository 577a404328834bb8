import type { NodeId } from '@kiwi/raft-core';
import type { Host } from '../cluster/host.ts';
import { decodeNumbers, encodeNumbers, peerMessageKind } from '../cluster/peer-channel.ts';
import type { MemoryPressure } from './memory-guard.ts';
import { unlimitedCapacity } from './memory-limits.ts';
import type { MemoryCapacity } from './memory-limits.ts';

/** How much memory commands may take on a member. */
export interface MemberRoom {
  readonly ceiling: MemoryCapacity;
  readonly freeBytes: number;
  readonly isOnDisk: boolean;
}

export interface MemoryReport {
  readonly pressure: MemoryPressure;
  /** A full member that is not the leader tells how large a keyspace it can hold. */
  readonly capacity: MemoryCapacity | null;
  /** The member whose disk can take no more data, if that is the reason. */
  readonly fullDisk?: NodeId | null;
  /** Members tell it to each other from the fifth revision on. */
  readonly room?: MemberRoom;
}

/** One byte for the pressure, and two doubles. The id of a member with a full disk may follow. */
const lengthWithCapacity = 17;
/** A report with a room begins with this byte, which is no pressure, and four doubles. */
const roomMark = 0x80;
const roomLength = 33;

export type MemoryReportHost = Host<'consensus' | 'peers'>;

/** Sends a report to the nodes that it concerns. Returns false if the leader cannot get it. */
export function sendMemoryReport(
  { consensus, peers }: MemoryReportHost,
  report: MemoryReport,
): boolean {
  const { leader, isLeader, node, raft } = consensus;
  const payload = encodeMemoryReport(report);
  // Any member may lead next, and must then know the room of those that are down.
  if (isLeader || report.room !== undefined) {
    for (const { id } of isLeader ? raft.status.peers : raft.membership.members) {
      if (id !== node && id !== leader) peers.send(id, peerMessageKind.memory, payload);
    }
  }
  return isLeader || (leader !== null && peers.send(leader, peerMessageKind.memory, payload));
}

function encodeMemoryReport(report: MemoryReport): Uint8Array {
  if (report.room === undefined) return encodePressure(report);
  const { ceiling, freeBytes, isOnDisk } = report.room;
  const room = encodeNumbers(ceiling.heapBytes, ceiling.totalBytes, freeBytes, Number(isOnDisk));
  return Buffer.concat([Uint8Array.of(roomMark), room, encodePressure(report)]);
}

function encodePressure({ pressure, capacity, fullDisk = null }: MemoryReport): Uint8Array {
  if (capacity === null && fullDisk === null) return Uint8Array.of(pressure);
  const { heapBytes, totalBytes } = capacity ?? unlimitedCapacity;
  const bytes = Buffer.alloc(lengthWithCapacity);
  bytes[0] = pressure;
  bytes.writeDoubleLE(heapBytes, 1);
  bytes.writeDoubleLE(totalBytes, 9);
  return Buffer.concat([bytes, Buffer.from(fullDisk ?? '')]);
}

export function decodeMemoryReport(payload: Uint8Array): MemoryReport {
  if (payload[0] !== roomMark) return decodePressure(payload);
  const report = decodePressure(payload.subarray(roomLength));
  const numbers = decodeNumbers(payload.subarray(1, roomLength), 4);
  if (numbers === null || numbers.some(Number.isNaN)) return report;
  const [heapBytes = 0, totalBytes = 0, freeBytes = 0, onDisk] = numbers;
  return {
    ...report,
    room: { ceiling: { heapBytes, totalBytes }, freeBytes, isOnDisk: onDisk === 1 },
  };
}

function decodePressure(payload: Uint8Array): MemoryReport {
  const pressure = (payload[0] ?? 0) as MemoryPressure;
  if (payload.length < lengthWithCapacity) return { pressure, capacity: null };
  const bytes = Buffer.from(payload);
  return {
    pressure,
    capacity: { heapBytes: bytes.readDoubleLE(1), totalBytes: bytes.readDoubleLE(9) },
    fullDisk: /^\d{1,10}$/.exec(bytes.toString('latin1', lengthWithCapacity))?.[0] ?? null,
  };
}
