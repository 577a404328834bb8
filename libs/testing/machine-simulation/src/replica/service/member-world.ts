import { dirname } from 'node:path';
import { GrpcTransport } from '@kiwi/raft-transport';
import type { World } from '@kiwi/replica/world';
import type { ProcessDisk } from '../../disk/process-disk.ts';
import { randomnessOf } from '../../machines/process-world.ts';
import type { EventLoop } from '../../time/event-loop.ts';
import type { Member } from './member.ts';
import type { ReplicaStage } from './setup.ts';

/** Everything outside one process of a member. */
export function memberWorld(stage: ReplicaStage, member: Member, loop: EventLoop): World {
  const own = member.clock.attach(loop);
  const clock = { ...own, now: () => own.now() + member.uptimeMs };
  const random = randomnessOf(stage.random.fork());
  const files = member.disk.attach(loop);
  const network = stage.network.attach(member.host, loop);
  return {
    clock,
    random,
    files,
    network,
    serialsFrom: member.serialsFrom,
    newLog: (directory, logger) =>
      files.segmentLog({ directory, logger, wallClock: clock.wallClock }),
    newTransport({ listen, ...options }) {
      const edges = { clock, random, randomBytes: random.bytes, grpc: network.grpc };
      const transport = new GrpcTransport({ ...options, ...edges });
      const { server } = transport;
      const start = server.start.bind(server);
      // The server's own listener would open a real port.
      server.start = async () => {
        await start(null);
        if (!listen) return;
        const place = { ...listen, ipv6Only: false };
        const port = await network.listen(place, (socket) => server.attach(socket));
        const stop = server.stop.bind(server);
        server.stop = () => stop().finally(() => void port.close());
      };
      return transport;
    },
    openDatabase: (directory) => openRows(files, directory, member.rows),
    warn: (text) => member.warned(text),
  };
}

/** Stands in for LevelDB. A write that a crash or an error interrupts may have taken effect. */
async function openRows(
  files: ProcessDisk,
  directory: string,
  rows: Map<string, Uint8Array>,
): ReturnType<World['openDatabase']> {
  // The rows have moved away with their folder.
  if ((await files.size(directory)) === null) rows.clear();
  await files.createDirectory(directory);
  await files.syncDirectory(dirname(directory));
  return {
    get: (key) => rows.get(key),
    from: (first) => [...rows].filter(([key]) => key >= first).sort(([a], [b]) => (a < b ? -1 : 1)),
    async write(changes) {
      const batch = [...changes];
      await files.syncDirectory(directory);
      for (const [key, value] of batch) {
        if (value === null) rows.delete(key);
        else rows.set(key, Buffer.from(value));
      }
      await files.syncDirectory(directory);
    },
    close: () => Promise.resolve(),
  };
}
