/**
 * A message takes one of several routes, and each route numbers its messages:
 *
 * - The log of a shard carries those of transactions and scripts, and keyspace notifications. Their
 *   position is the index of their entry.
 * - Each incarnation of a member sends those of plain PUBLISH straight to the others, and counts
 *   them.
 *
 * A message also names the positions that its connection has reached on other routes. The `Inbox`
 * of a subscriber lets it wait for them.
 */
export interface Stamp {
  readonly route: string;
  readonly position: number;
  /** The positions on other routes, as `encodePositions` writes them. Usually it is empty. */
  readonly after: string;
  /**
   * A position on a route that only its connection has, or empty. The connection goes past it when
   * the outcome of a command is unknown. A message that the command sends too late is dropped.
   */
  readonly label: string;
}

/** The most routes that a subscriber or a member remembers. Each restart of a member adds one. */
export const routesMax = 2_048;

/** A later group with the index of a retired one begins its log anew, so it has another route. */
export function logRoute(shard: number, generation: number): string {
  return generation === 0 ? String(shard) : `${shard}g${generation}`;
}

export function isLogRoute(route: string): boolean {
  return /^\d+(?:g\d+)?$/.test(route);
}

export function memberRoute(shard: number, node: number | string, incarnation: number): string {
  return `${shard}.${node}.${incarnation}`;
}

/** The route of a connection's labels belongs to no shard, and nothing waits for it. */
export function labelRoute(random: string): string {
  return `!${random}`;
}

/** Returns NaN for the route of labels. */
export function shardOfRoute(route: string): number {
  return Number.parseInt(route);
}

export function encodePositions(positions: Iterable<readonly [string, number]>): string {
  return Array.from(positions, ([route, position]) => `${route}:${position}`).join(',');
}

export function decodePositions(text: string): [route: string, position: number][] {
  if (text === '') return [];
  return text.split(',').map((one) => {
    const [route = '', position] = one.split(':');
    return [route, Number(position) || 0];
  });
}

/** Puts the stamp into a line before the bytes of its message. */
export function withStamp({ route, position, after, label }: Stamp, message: string): string {
  return `${route} ${position} ${after} ${label}\n${message}`;
}

export function splitStamp(text: string): { stamp: Stamp; message: string } {
  const end = text.indexOf('\n');
  const [route = '', position, after = '', label = ''] = text.slice(0, end).split(' ');
  return {
    stamp: { route, position: Number(position), after, label },
    message: text.slice(end + 1),
  };
}
