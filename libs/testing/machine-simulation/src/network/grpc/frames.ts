import { status } from '@grpc/grpc-js';
import type { Metadata } from '@grpc/grpc-js';
import type { TcpEnd } from '../tcp-end.ts';

export interface Status {
  readonly code: status;
  readonly details: string;
  readonly metadata?: Metadata;
}

/**
 * What HTTP/2 carries for gRPC. The messages are the bytes of the real codecs. The frames around
 * them travel as objects, because no code of Kiwi reads them.
 */
export type Frame =
  | { readonly type: 'settings' | 'ping' | 'pong' }
  | { readonly type: 'open'; readonly id: number; readonly path: string; metadata: Metadata }
  | { readonly type: 'message'; readonly id: number; readonly bytes: Buffer }
  | { readonly type: 'end' | 'cancel'; readonly id: number }
  | { readonly type: 'status'; readonly id: number; readonly status: Status };

/** A node recognizes gRPC by these bytes: the preface, and the first byte of a frame. */
export const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0');

export const defaultMessageBytesMax = 4 * 2 ** 20;

/** The headers of HTTP/2 and of gRPC. */
const overheadBytes = 14;

export function sendFrame(tcp: TcpEnd, frame: Frame, written?: () => void): void {
  const size = overheadBytes + (frame.type === 'message' ? frame.bytes.length : 0);
  tcp.write(frame, size, written && (() => queueMicrotask(written)));
}

export function tooLarge(bytes: Buffer, bytesMax: number): Status | null {
  if (bytesMax === -1 || bytes.length <= bytesMax) return null;
  const details = `Received message larger than max (${bytes.length} vs ${bytesMax})`;
  return { code: status.RESOURCE_EXHAUSTED, details };
}
