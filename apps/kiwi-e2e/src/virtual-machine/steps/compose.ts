import { equal, notEqual } from 'node:assert/strict';
import type { Guest } from '../machine/guest.ts';
import { findLeader, untilHealthy, untilReady } from './probes.ts';
import { sourceOf } from './releases.ts';
import type { Release } from './releases.ts';
import { Writer } from './writer.ts';

export const services = ['kiwi-1', 'kiwi-2', 'kiwi-3'];
export const publishedAddresses = ['127.0.0.1:7379', '127.0.0.1:7380', '127.0.0.1:7381'];

/** The command `docker compose` with the file and the image of a release. */
export const composeOf = (release: Release): string =>
  `docker tag kiwi:${release} kiwi
  docker compose --file ${sourceOf(release)}/deploy/container/compose.yaml`;

/** The Compose file goes through an upgrade, a crash, a lost volume and a change of addresses. */
export async function compose(guest: Guest): Promise<void> {
  const present = composeOf('present');
  await guest.run(`${composeOf('previous')} up --detach`);
  const writer = new Writer(guest, publishedAddresses);
  await writer.start();

  for (const service of services) {
    await guest.run(`${present} up --detach --no-deps ${service}`);
    await untilReady(guest, ...publishedAddresses);
  }
  await writer.expectAllWrites();
  for (const service of services) await untilHealthy(guest, `kiwi-${service}-1`);

  const killed = `kiwi-kiwi-${1 + (await findLeader(guest, publishedAddresses))}-1`;
  // After "docker kill", the engine would not restart the container.
  await guest.run(`kill -KILL $(docker inspect --format '{{.State.Pid}}' ${killed})`);
  await writer.expectAllWrites();
  equal(await guest.run(`docker inspect --format '{{.RestartCount}}' ${killed}`), '1');

  await untilReady(guest, ...publishedAddresses);
  const id = 1 + (await findLeader(guest, publishedAddresses));
  await guest.run(`docker rm --force kiwi-kiwi-${id}-1
    docker volume rm kiwi_data-${id}
    ${present} up --detach --no-deps kiwi-${id}`);
  await untilReady(guest, ...publishedAddresses);
  await writer.expectAllWrites();

  const subnet = `docker network inspect --format '{{(index .IPAM.Config 0).Subnet}}' kiwi_default`;
  const former = await guest.run(subnet);
  await guest.run(`${present} down
    docker network create --subnet ${former} taken
    ${present} up --detach`);
  notEqual(await guest.run(subnet), former);
  await untilReady(guest, ...publishedAddresses);
  await writer.expectAllWrites();

  await writer.stop();
  await guest.run(`${present} exec kiwi-1 kiwi status
    ${present} down --volumes
    docker network rm taken`);
}
