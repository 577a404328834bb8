import type { ProcessView } from '../environment/process-view.ts';

const loopback = /^(?:(?:::ffff:)?127\.\d+\.\d+\.\d+|::1)$/i;

/** Whether a connection comes from this machine, by the address of its other side. */
export function isOwnMachine(address: string | undefined, process: ProcessView): boolean {
  if (address === undefined) return false;
  if (loopback.test(address)) return true;
  const plain = address.replace(/^::ffff:/i, '').replace(/%.*$/, '');
  return process.ownAddresses().includes(plain);
}

/** The answer to others while the node has no password. */
export const protectedModeText =
  'This node has no password, so it serves only clients on its own machine (protected mode). Do ' +
  'one of these: 1) Set a password: start the node with KIWI_REQUIREPASS=<password> in its ' +
  'environment (docker run -e KIWI_REQUIREPASS=<password> for a container), and use it in your ' +
  'clients. 2) Set one while the node runs, on its own machine (docker exec for a container): ' +
  'redis-cli CONFIG SET requirepass <password>. 3) If nobody else can reach this port, start the ' +
  'node with --protected-mode=no.';
