import type { NodeComponents } from './assemble.ts';

interface Stoppable {
  /** Only the components with clients or commands wait for them. */
  stop(drainMs: number): unknown;
}

/** The parts of a node that `KiwiServer` creates itself. */
type OwnParts = Record<'watchdog' | 'footprint' | 'admin' | 'backup' | 'links', Stoppable | null>;

type Parts = Omit<NodeComponents, keyof OwnParts> & OwnParts;
type Name = keyof { [K in keyof Parts as NonNullable<Parts[K]> extends Stoppable ? K : never]: K };

/** The clients and what belongs to the whole process outlive a member that is replaced. */
export type Phase = (typeof order)[Name];

/** The one order in which a node stops. The compiler asks for each component that has `stop`. */
const order = {
  preference: 'leadership',
  redis: 'clients',
  coordinator: 'services',
  console: 'services',
  admin: 'services',
  upgrade: 'services',
  peerWatch: 'services',
  joiner: 'services',
  returning: 'services',
  rebuild: 'services',
  diskWatch: 'services',
  backup: 'services',
  footprint: 'services',
  successor: 'services',
  fullSyncs: 'checkpoints',
  persistence: 'checkpoints',
  raft: 'raft',
  watchdog: 'peers',
  compactor: 'peers',
  transport: 'peers',
  secrets: 'peers',
  links: 'process',
  certificates: 'process',
} as const satisfies Record<Name, string>;

export async function stopParts(
  parts: Parts,
  phases: readonly Phase[],
  drainMs = 0,
): Promise<void> {
  for (const name of Object.keys(order) as Name[]) {
    const part: Stoppable | null = parts[name];
    if (phases.includes(order[name])) await part?.stop(drainMs);
  }
}
