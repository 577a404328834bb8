import { deepEqual } from 'node:assert/strict';
import type { Guest } from '../machine/guest.ts';
import { redisCli, untilHealthy, untilReady } from './probes.ts';

const address = '127.0.0.1:7400';
const withFile = `--env KIWI_REQUIREPASS --env KIWI_CONFIG=/etc/kiwi.conf --network host \
  --volume /mounted/kiwi.conf:/etc/kiwi.conf:ro --volume /mounted/data:/var/lib/kiwi`;

/** The image's values are defaults, below a mounted file and every spelling of a variable. */
export async function mountedFile(guest: Guest): Promise<void> {
  await guest.run(`mkdir -p /mounted
    printf '[server]\\nbinding = "127.0.0.1"\\nport = 7400\\n' >/mounted/kiwi.conf
    printf '[cluster]\\ndata_dir = "/var/lib/kiwi"\\n' >>/mounted/kiwi.conf`);
  deepEqual(await outcomeOf(guest), { listens: address, kept: 'value' });

  await guest.run(`docker rm --force --volumes node
    docker run --detach --name node --network host --read-only --tmpfs /other:uid=1000 \
      --env KIWI_BIND=127.0.0.2 --env KIWI_DIR=/other kiwi:present`);
  await untilHealthy(guest, 'node');
  await guest.run(`docker exec node sh -c 'test -z "$(ls /data)" && test -n "$(ls /other)"'
    docker rm --force --volumes node`);
}

/** Writes a key, and reads it from a new container, which stays behind. */
async function outcomeOf(guest: Guest): Promise<object> {
  const start = `docker rm --force --volumes node
    docker run --detach --name node ${withFile} kiwi:present`;
  await guest.run(`docker rm --force --volumes node
    rm -rf /mounted/data
    install --directory --owner=1000 /mounted/data
    ${start}`);
  await untilReady(guest, address);
  await guest.run(`${redisCli(address)} SET key value\n${start}`);
  await untilReady(guest, address);
  const listens = await guest.run(`ss --no-header -ltn 'sport = 7400' | awk '{ print $4 }'`);
  const kept = await guest.run(`${redisCli(address)} GET key`);
  await untilHealthy(guest, 'node');
  await guest.run('docker stop -t 30 node');
  return { listens, kept };
}
