import { copyFileSync, linkSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { basename, join } from 'node:path';
import type { ValueType } from '@kiwi/keyspace';
import { fullHeapFlag } from '@kiwi/process-limits/engine-flags';
import { encodeCommand } from '@kiwi/resp-protocol';
import { withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { keysOf, stepsToBuild } from './values.ts';
import type { Command, Shape } from './values.ts';

const budgetMebibytes = 8;
/** The rule of `docs/operating/sizing.md` sizes the machine. Half of that is the heap. */
const heapFor = (valueMebibytes: number): number =>
  Math.floor((1.7 * budgetMebibytes + 300 + 8 * valueMebibytes) / 2);
export const heaps = { smallest: heapFor(0), forLargestValues: heapFor(64), withoutBudget: 128 };
export const plainNodeFlags = ['--enable-debug-command=yes', '--kiwi-cluster-discovery=yes'];
export const smallNodeFlags = [`--storage-memory-bytes=${budgetMebibytes}mb`, ...plainNodeFlags];

/** Long enough for a machine that is busy with other tests. */
export const patienceMs = 300_000;
const ballastDb = 13;
const endMark = 'the-end-of-the-case';
/** After these, a connection does not echo the mark. */
const takeovers = ['SYNC', 'PSYNC', 'MULTI'];

export async function startSmall(
  node: KiwiProcess,
  heapMebibytes: number,
  flags: readonly string[] = [],
): Promise<void> {
  node.launch(flags, { heapMebibytes, engineFlags: [fullHeapFlag] });
  await Promise.race([node.ready(patienceMs), deathOf(node)]);
}

/** Rejects when the process ends. */
export async function deathOf(node: KiwiProcess): Promise<never> {
  await node.exited();
  const reason = /FATAL ERROR: .*/.exec(node.output.slice(-8_000))?.[0] ?? node.output.slice(-600);
  throw new Error(`the node has ended: ${reason}`);
}

/** Builds the values of a shape. Each grows until it is complete or the node refuses more. */
export async function fill(node: KiwiProcess, db: number, type: ValueType, shape: Shape) {
  return withClient(node, async (client) => {
    await client.command('SELECT', `${db}`);
    for (const key of keysOf(shape)) {
      for (const step of stepsToBuild(type, shape, key)) {
        const refusal = (await client.pipeline(step)).find((reply) => reply.type === 'error');
        if (refusal?.line.startsWith('OOM the value of') === true) break;
        if (refusal !== undefined) throw new Error(`${key} was not built: ${refusal.line}`);
      }
    }
  });
}

/** Adds strings on the heap until the node refuses them, and then leaves it about 4 MB. */
export async function fillUp(node: KiwiProcess): Promise<void> {
  const keysOfStep = (step: number) => Array.from({ length: 50 }, (_, i) => `{b}${step}:${i}`);
  const text = 'x'.repeat(20_000);
  for (let step = 0; ; step++) {
    const pairs = keysOfStep(step).flatMap((key) => [key, text]);
    const reply = await send(node, ballastDb, [['MSET', ...pairs]]);
    if (reply.startsWith('+OK')) continue;
    if (reply === '') await deathOf(node);
    if (!reply.startsWith('-OOM')) throw new Error(`the node was not filled: ${reply}`);
    return void (await send(node, ballastDb, [['DEL', ...[0, 1, 2, 3].flatMap(keysOfStep)]]));
  }
}

/**
 * Sends commands in one write, and reads their replies, which may be too large to keep. Returns
 * how the replies begin.
 */
export function send(node: KiwiProcess, db: number, commands: readonly Command[]): Promise<string> {
  const frames = [['SELECT', `${db}`], ...commands, ['PING', endMark]].map(encodeCommand);
  const isTakenOver = takeovers.includes(commands.at(-1)?.[0] ?? '');
  const selected = '+OK\r\n'.length;
  return new Promise((resolve, reject) => {
    const socket = connect(node.port, '127.0.0.1');
    let head = '';
    let tail = '';
    socket.setTimeout(patienceMs, () => {
      reject(new Error('the node does not answer'));
      socket.destroy();
    });
    socket.on('data', (bytes) => {
      if (head.length < 200) head += bytes.toString('latin1', 0, 200);
      tail = (tail + bytes.toString('latin1', Math.max(0, bytes.length - 30))).slice(-30);
      if (tail.includes(endMark) || (isTakenOver && head.length > selected)) socket.destroy();
    });
    // Whoever asks next learns whether the node has died.
    socket.on('error', () => undefined).on('close', () => resolve(head.slice(selected)));
    socket.write(Buffer.concat(frames));
  });
}

/** Throws unless the node applies a write. */
export async function expectAlive(node: KiwiProcess): Promise<void> {
  const reply = await send(node, 15, [['DEL', 'probe']]);
  if (reply === '') await deathOf(node);
  if (!reply.startsWith(':0')) throw new Error(`the node refuses to delete: ${reply}`);
}

/** Replaces a data directory by a copy of another. The segments of checkpoints never change. */
export function copyData(from: string, to: string): void {
  rmSync(to, { recursive: true, force: true });
  mkdirSync(to);
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const source = join(from, entry.name);
    const target = join(to, entry.name);
    if (entry.isDirectory()) copyData(source, target);
    else if (basename(from) === 'checkpoint' && entry.name.endsWith('.seg'))
      linkSync(source, target);
    else copyFileSync(source, target);
  }
}
