import { connect } from 'node:net';
import { frame } from '../common/commands.ts';
import { pause } from '../common/program.ts';

/**
 * Sends an INCR of its own key every `intervalMs` without waiting for replies. So after a pause,
 * the time at which writes continued is known to within one interval. Replies arrive in request
 * order.
 */
export class Writer {
  /** Error replies, and numbers that reveal a lost or duplicate increment. */
  faults: string[] = [];
  /** Send times of the unanswered commands, the oldest first. */
  #waiting: number[] = [];
  #socket;
  #timer: NodeJS.Timeout | undefined;
  #rest = '';
  #command;
  #expected = 1;
  #onReply: (sentAt: number, answeredAt: number) => void = () => undefined;

  constructor(port: number, key: string, intervalMs: number) {
    this.#command = frame('INCR', key);
    this.#socket = connect({ host: '127.0.0.1', port, noDelay: true });
    this.#socket.on('error', (error) => this.faults.push(error.message));
    this.#socket.on('close', () => clearInterval(this.#timer));
    this.#socket.on('data', (chunk) => this.#read(chunk.toString('latin1')));
    this.#socket.once('connect', () => {
      this.#timer = setInterval(() => {
        this.#waiting.push(performance.now());
        this.#socket.write(this.#command);
      }, intervalMs);
    });
  }

  /** Resolves with the time of the first successful reply to a write that was sent after `time`. */
  firstSuccessAfter(time: number) {
    return new Promise<number>((resolve) => {
      this.#onReply = (sentAt, answeredAt) => {
        if (sentAt > time) resolve(answeredAt);
      };
    });
  }

  /** Stops sending. Resolves when everything is answered, or records a fault after `timeoutMs`. */
  async finish(timeoutMs: number) {
    clearInterval(this.#timer);
    const deadline = performance.now() + timeoutMs;
    while (this.#waiting.length > 0 && performance.now() < deadline) {
      await pause(5);
    }
    if (this.#waiting.length > 0) this.faults.push(`${this.#waiting.length} writes unanswered`);
    this.#socket.destroy();
  }

  #read(text: string) {
    const lines = (this.#rest + text).split('\r\n');
    this.#rest = lines.pop() ?? '';
    const now = performance.now();
    for (const line of lines) {
      const sentAt = this.#waiting.shift() ?? NaN;
      if (line === `:${this.#expected}`) {
        this.#onReply(sentAt, now);
      } else {
        this.faults.push(`"${line}" instead of :${this.#expected}`);
      }
      const value = line.startsWith(':') ? Number(line.slice(1)) : this.#expected;
      this.#expected = value + 1;
    }
  }
}
