import * as connections from '../../scenarios/cases/connections.ts';
import type { Mutant } from '../mutant.ts';

const server = 'libs/redis/redis-server/src';

/** Mistakes in a client's bytes, and of the commands that reach the clients of other nodes. */
export const connectionMutants: readonly Mutant[] = [
  {
    name: 'bytes-lent-input-kept',
    mistake: 'The parser keeps input that was only lent.',
    scenario: connections.ownBytes,
    file: `${server}/session/session-input.ts`,
    find: 'this.parser.feed(keptCopy(bytes))',
    replace: 'this.parser.feed(bytes)',
  },
  {
    name: 'bytes-read-ahead-kept',
    mistake: 'A waiting client keeps input that was only lent.',
    scenario: connections.ownBytes,
    file: `${server}/session/session-input.ts`,
    find: 'isLent ? keptCopy(bytes) : bytes',
    replace: 'bytes',
  },
  {
    name: 'bytes-partial-write-repeated',
    mistake: 'What a socket has accepted of a reply is sent again.',
    scenario: connections.ownBytes,
    file: 'libs/base/resp-protocol/src/reply-encoder.ts',
    find: 'byteString(buffer.bytes, sent, used)',
    replace: 'byteString(buffer.bytes, 0, used)',
  },
  {
    name: 'bytes-partial-write-cut',
    mistake: 'The rest of a partial write is dropped.',
    scenario: connections.ownBytes,
    file: 'libs/base/resp-protocol/src/reply-encoder.ts',
    find: 'const text = sent === used',
    replace: 'const text = sent > 0',
  },
  {
    name: 'minority-lists-clients',
    mistake: 'A node that is cut off takes the others for dead, and lists only its own clients.',
    scenario: connections.listDuringPartition,
    file: `${server}/processes/member-processes.ts`,
    find: 'return hasQuorum && ',
    replace: 'return ',
  },
  {
    name: 'redirect-outlives-its-node',
    mistake: 'The target of a REDIRECT stays connected after the tracking node has died.',
    scenario: connections.redirectFromDeadNode,
    file: `${server}/processes/redirects.ts`,
    find: 'for (const target of lease.targets) this.#disconnect(target);',
    replace: '',
  },
  {
    name: 'pause-overtakes-write',
    mistake: 'CLIENT PAUSE answers while a write of another node is in flight.',
    scenario: connections.pauseBehindWrite,
    file: `${server}/commands/connection/serve-client-topics.ts`,
    find: 'if (!(await drainWrites(context))) throw new Error(stillWriting);',
    replace: '',
  },
];
