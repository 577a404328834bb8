// Preloaded into every process of a node. It measures that process for the driver, and lets the
// driver put its wall clock forward. The query of its URL names a folder and the node's id.
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { getHeapCodeStatistics, getHeapStatistics, writeHeapSnapshot } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

export type ProbeRequest = 'clock' | 'time' | 'measure' | 'snapshot';

const query = new URL(import.meta.url).searchParams;
const folder = query.get('folder') ?? '';
const name = `${query.get('node')}.${process.argv[2] === 'shard-process' ? process.argv[3] : 'main'}`;

const readLeadMs = () => Number(readFileSync(join(folder, 'clock'), 'utf8'));
let leadMs = readLeadMs();

async function inspect(method: string): Promise<void> {
  const session = new Session();
  session.connect();
  await session.post(method).finally(() => session.disconnect());
}

const answers: Record<ProbeRequest, () => unknown> = {
  clock: () => (leadMs = readLeadMs()),
  time() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  async measure() {
    // Unlike `gc()`, this repeats until nothing more is freed, and then shrinks the heap.
    await inspect('HeapProfiler.collectGarbage');
    const code = getHeapCodeStatistics();
    const codeBytes = code.code_and_metadata_size + code.bytecode_and_metadata_size;
    const { rss, external } = process.memoryUsage();
    return {
      // This includes type feedback, so it only serves for supervisors, which run little code.
      heap: getHeapStatistics().used_heap_size - codeBytes,
      buffers: external,
      resident: rss,
      descriptors: readdirSync(existsSync('/proc/self/fd') ? '/proc/self/fd' : '/dev/fd').length,
    };
  },
  async snapshot() {
    // This makes V8 index the lines of all scripts, without which Node.js 20 takes minutes.
    await inspect('Debugger.enable');
    return writeHeapSnapshot(join(folder, `${name}.${Date.now()}.heapsnapshot`));
  },
};

if (isMainThread) {
  const realNow = Date.now;
  Date.now = () => realNow() + leadMs;
  const path = join(folder, `${name}.sock`);
  rmSync(path, { force: true });
  const server = createServer((socket) => {
    socket.once('data', (request) => {
      void Promise.resolve(answers[String(request) as ProbeRequest]()).then((answer) =>
        socket.end(JSON.stringify(answer)),
      );
    });
  });
  server.listen(path).unref();
}
