import type { Guest } from '../machine/guest.ts';

/** The option of `redis-cli` for `host:port`. */
export const redisCli = (address: string): string => `redis-cli -e -u redis://${address}`;

export async function untilReady(guest: Guest, ...addresses: string[]): Promise<void> {
  for (const address of addresses) {
    await guest.until(`curl --silent --show-error --fail-with-body http://${address}/readyz`);
  }
}

/** Waits for the verdict of the image's own health check. */
export async function untilHealthy(guest: Guest, container: string): Promise<void> {
  await guest.until(`docker inspect --format '{{json .State.Health}}' ${container} |
    tee /dev/stderr | grep '"Status":"healthy"'`);
}

/** The value of a metric that has one series in each process. */
export async function metricOf(guest: Guest, address: string, name: string): Promise<number> {
  const text = await guest.run(`curl --silent --fail http://${address}/metrics |
    grep '^${name}[ {]'`);
  return Number(text.split(' ').at(-1));
}

/** Waits until one of the addresses is the leader's, and returns its position. */
export async function findLeader(guest: Guest, addresses: readonly string[]): Promise<number> {
  const leader = await guest.until(`for address in ${addresses.join(' ')}; do
      curl --silent http://$address/metrics | grep 'role="leader"} 1' >/dev/null || continue
      echo $address
      exit
    done
    exit 1`);
  return addresses.indexOf(leader);
}
