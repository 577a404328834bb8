import { connect } from 'node:net';
import { frame } from './commands.ts';

/** The first line of the reply to one command on a new connection. Null without a reply. */
export function request(port: number, command: string[], timeoutMs = 2_000) {
  return exchange(port, command, timeoutMs, (received) => {
    const end = received.indexOf('\r\n');
    return end < 0 ? null : received.slice(0, end);
  });
}

/** The value of a field of INFO, or null when it does not exist. */
export async function infoField(port: number, name: string) {
  const text = await exchange(port, ['INFO', 'everything'], 5_000, (received) => {
    const head = /^\$(\d+)\r\n/.exec(received);
    const length = head === null ? Infinity : head[0].length + Number(head[1]);
    return received.length < length ? null : received;
  });
  return new RegExp(`^${name}:(.*)\r$`, 'm').exec(text ?? '')?.[1] ?? null;
}

/** Sends a command and passes all received data to `complete` until that returns a result. */
function exchange(
  port: number,
  command: string[],
  timeoutMs: number,
  complete: (received: string) => string | null,
) {
  return new Promise<string | null>((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    let received = '';
    const answer = (reply: string | null) => {
      socket.destroy();
      resolve(reply);
    };
    socket.setTimeout(timeoutMs, () => answer(null));
    socket.on('error', () => answer(null));
    socket.on('close', () => answer(null));
    socket.on('data', (chunk) => {
      received += chunk.toString('latin1');
      const reply = complete(received);
      if (reply !== null) answer(reply);
    });
    socket.write(encode(command));
  });
}

/** Encodes a command as clients do. */
export function encode(args: string[]) {
  return Buffer.from(frame(...args), 'latin1');
}
