import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { endProcess, isRunning } from '../../cluster/end-process.mjs';
import { freePorts } from '../../cluster/free-ports.mjs';
import { localMembers, memberFlags } from '../../cluster/kiwi-node.mjs';

const startTimeoutMs = 180_000;

/** Starts three machines from the program `main`, and with shards a fourth that only forwards. */
export async function startMachines(main, shards, directory) {
  const ports = await freePorts(shards > 1 ? 4 : 3, shards);
  const members = localMembers(ports.slice(0, 3));
  const common = [`--shards=${shards}`, '--cluster-secret=the-secret-of-a-benchmark'];
  const joining = [
    ...memberFlags(4, [], directory).filter((flag) => !flag.startsWith('--cluster-members')),
    `--cluster-join=127.0.0.1:${ports[0]}`,
    '--cluster-announce-host=127.0.0.1',
  ];
  const children = ports.map((port, i) => {
    const own = i < 3 ? memberFlags(i + 1, members, directory) : joining;
    const flags = [...own, ...common, `--server-port=${port}`];
    return spawn(process.execPath, [main, ...flags], {
      stdio: ['ignore', 'ignore', 'inherit'],
      detached: true,
    });
  });
  process.on('exit', () => children.forEach((child) => child.kill('SIGKILL')));
  const get = (port, path) => fetch(`http://127.0.0.1:${port}${path}`);
  const isReady = (port) =>
    get(port, '/readyz').then(
      ({ ok }) => ok,
      () => false,
    );
  const roleAt = async (port) => (await (await get(port, '/cluster/status')).json()).role;
  return {
    async ready() {
      const deadline = performance.now() + startTimeoutMs;
      while (!(await Promise.all(ports.map(isReady))).every(Boolean)) {
        if (!children.every(isRunning) || performance.now() > deadline) {
          throw new Error(`The cluster of ${main} did not start.`);
        }
        await pause(1_000);
      }
    },
    /** The id and the role of each process. */
    async processes() {
      const found = [];
      for (const [i, { pid }] of children.entries()) {
        found.push({ pid, role: shards > 1 ? 'supervisor' : await roleAt(ports[i]) });
        for (const child of shards > 1 ? shardProcessesOf(pid) : []) {
          const role = i < 3 ? await roleAt(ports[i] + child.shard) : 'forwarder';
          found.push({ pid: child.pid, role });
        }
      }
      return found;
    },
    stop: () => Promise.all(children.map((child) => endProcess(child, 10_000))),
  };
}

function shardProcessesOf(supervisor) {
  const pids = readFileSync(`/proc/${supervisor}/task/${supervisor}/children`, 'utf8');
  return pids
    .trim()
    .split(' ')
    .map((pid) => {
      const [, shard] = /shard-process\0(\d+)/.exec(readFileSync(`/proc/${pid}/cmdline`, 'utf8'));
      return { pid, shard: Number(shard) };
    });
}
