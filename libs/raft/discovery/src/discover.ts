import { formatAddress, isServiceName, parseMember } from '@kiwi/cluster-config';
import { withTimeout } from '@kiwi/kernel';
import type { Timers } from '@kiwi/kernel';
import { pinnedHost } from '@kiwi/kernel/names';
import type { NameResolver } from '@kiwi/kernel/names';

export interface DiscoveryWorld {
  readonly network: { readonly names: Pick<NameResolver, 'addresses' | 'targets'> };
  readonly clock: Timers;
}

/** How long the other look-ups may take after the first one has succeeded. */
const graceMs = 250;
/** Any member leads to the others, so more addresses for one seed would only cost connections. */
const addressesMax = 64;

/**
 * Turns seeds into addresses at which members may be, one for each machine. A seed is `host:port`
 * or an SRV name. The result says whom to ask, and never who is a member: only the log says that.
 *
 * It waits for the first name, so a slow resolver only delays it, but not for the last one. A host
 * without an answer comes last as it is, so that a dial says what is wrong with it.
 */
export async function discover(seeds: readonly string[], world: DiscoveryWorld): Promise<string[]> {
  const found = new Map<string, readonly string[]>();
  const lookups = seeds.map(async (seed) => {
    found.set(seed, (await addressesOf(seed, world)).slice(0, addressesMax));
  });
  // The resolver reports the failures.
  await Promise.any(lookups)
    .then(() => withTimeout(world.clock, graceMs, Promise.allSettled(lookups)))
    .catch(() => undefined);
  const unresolved = seeds.filter((seed) => !found.has(seed) && !isServiceName(seed));
  return [...new Set([...seeds.flatMap((seed) => found.get(seed) ?? []), ...unresolved])];
}

async function addressesOf(seed: string, world: DiscoveryWorld): Promise<readonly string[]> {
  const { names } = world.network;
  if (isServiceName(seed)) {
    const targets = (await names.targets(seed)).slice(0, addressesMax);
    return discover(
      targets.map(({ host, port }) => formatAddress(host, port)),
      world,
    );
  }
  const place = parseMember(`1:${seed}`);
  if (typeof place === 'string') throw new Error(place);
  const addresses = [...new Set(await names.addresses(place.host))];
  // One address of each family means one machine, and a dial tries both.
  const families = new Set(addresses.map((address) => address.includes(':')));
  if (families.size === addresses.length) return [seed];
  return addresses.map((address) => formatAddress(pinnedHost(place.host, address), place.port));
}
