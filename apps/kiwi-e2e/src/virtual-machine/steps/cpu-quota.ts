import { equal, match } from 'node:assert/strict';
import type { Guest } from '../machine/guest.ts';
import { composeOf, publishedAddresses, services } from './compose.ts';
import { findLeader, metricOf, untilReady } from './probes.ts';

/** A cluster that uses up its CPU quota keeps its leader, and `doctor` names the cause. */
export async function cpuQuota(guest: Guest): Promise<void> {
  const compose = composeOf('present');
  await guest.run(`${compose} up --detach`);
  await untilReady(guest, ...publishedAddresses);
  const leader = publishedAddresses[await findLeader(guest, publishedAddresses)] as string;
  const term = await metricOf(guest, leader, 'kiwi_raft_term');
  const containers = services.map((service) => `kiwi-${service}-1`).join(' ');
  const port = leader.split(':')[1] as string;
  const load = await guest.attempt(`docker update --cpus 0.5 ${containers}
    timeout 60 redis-benchmark -p ${port} -a $KIWI_REQUIREPASS -t set -c 20 -n 100000000 -q`);
  // This is the status of "timeout". An error from the server would have ended the load sooner.
  equal(load.code, 124, load.output);
  const doctor = await guest.attempt(`docker exec kiwi-kiwi-1-1 kiwi doctor --json`);
  match(doctor.output, /cpu_throttled/);
  for (const address of publishedAddresses) {
    equal(await metricOf(guest, address, 'kiwi_raft_term'), term);
  }
  await guest.run(`${compose} down --volumes`);
}
