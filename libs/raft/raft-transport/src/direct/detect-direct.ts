import type { Duplex } from 'node:stream';
import { packetType, preface } from './packets.ts';

/**
 * Reads until it knows whether a connection is a direct stream. Then it pauses the connection and
 * puts the bytes back, except for the preface of a direct stream.
 */
export function detectDirect(socket: Duplex, detected: (isDirect: boolean) => void): void {
  let start: Buffer = Buffer.alloc(0);
  const onEnd = (): void => void socket.destroy();
  const onData = (chunk: Buffer): void => {
    start = Buffer.concat([start, chunk]);
    const fits = start.subarray(0, preface.length).equals(preface.subarray(0, start.length));
    if (fits && start.length <= preface.length) return;
    const isDirect = fits && start[preface.length] === packetType.open;
    socket.off('data', onData).off('end', onEnd).pause();
    socket.unshift(isDirect ? start.subarray(preface.length) : start);
    detected(isDirect);
  };
  socket.on('data', onData).on('end', onEnd).resume();
}
