import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { startChild } from '@kiwi/test-cluster';

const driver = fileURLToPath(new URL('../../../dist/patterns-main.js', import.meta.url));

export interface Applications {
  /** The node that the clients use. It must keep running. */
  readonly port: number;
  /** With the certificate of an authority, the clients use TLS. */
  readonly authority: string | undefined;
  readonly patterns: readonly string[];
}

/** Keeps the patterns running from before a procedure until after it, and rejects if one fails. */
export async function whileRunning(
  { port, authority, patterns }: Applications,
  procedure: () => Promise<unknown>,
): Promise<void> {
  const url = `${authority === undefined ? 'redis' : 'rediss'}://127.0.0.1:${port}`;
  const options = [`--urls=${url}`, `--patterns=${patterns.join()}`, '--seconds=3600'];
  const child = startChild(process.execPath, [driver, ...options, '--loads=many,pipelined'], {
    env: { ...process.env, NODE_OPTIONS: '', NODE_EXTRA_CA_CERTS: authority },
  });
  const faults: string[] = [];
  const ended = once(child, 'close');
  const lines = createInterface({ input: child.stdout });
  lines.on('line', (line) => line.startsWith('passed') || faults.push(line));
  child.stderr.on('data', (text: Buffer) => faults.push(text.toString()));
  try {
    // When the quickest pattern has ended, all others are connected and busy.
    await Promise.race([once(lines, 'line'), ended]);
    await procedure();
  } finally {
    child.kill('SIGTERM');
  }
  const [code] = await ended;
  if (code !== 0) throw new Error(`The patterns ended with ${code}:\n${faults.join('\n')}`);
}
