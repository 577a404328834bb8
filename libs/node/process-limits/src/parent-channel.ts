import { readFileSync } from 'node:fs';

/** What a new program in this process needs to go on talking to the parent, such as pm2. */
export interface ParentChannel {
  readonly descriptors: readonly number[];
  readonly env: Readonly<Record<string, string>>;
}

/** Returns null if the process has an IPC channel that a new program could not take over. */
export function parentChannel(): ParentChannel | null {
  if (!process.channel) return { descriptors: [], env: {} };
  const variables = initialEnvironment();
  // A worker of `node:cluster` has already introduced itself to its primary.
  if (variables.some(([name]) => name === 'NODE_UNIQUE_ID')) return null;
  const env = Object.fromEntries(variables.filter(([name]) => name.startsWith('NODE_CHANNEL_')));
  const descriptor = env['NODE_CHANNEL_FD'];
  return descriptor === undefined ? null : { descriptors: [Number(descriptor)], env };
}

/** Node.js removes the variables of the channel from `process.env`. Only Linux still has them. */
function initialEnvironment(): (readonly [name: string, value: string])[] {
  try {
    const found = readFileSync('/proc/self/environ', 'utf8').matchAll(/([^=\0]*)=?([^\0]*)\0/g);
    return Array.from(found, ([, name = '', value = '']) => [name, value] as const);
  } catch {
    return [];
  }
}
