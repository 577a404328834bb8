// Runs inside a node. SIGUSR2 starts a CPU profile, and the next one writes it to BENCH_PROFILE.
import { renameSync, writeFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';

const file = process.env.BENCH_PROFILE ?? 'profile';
let session: Session | null = null;

process.on('SIGUSR2', () => void (session === null ? start() : finish(session)));

async function start() {
  session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.start');
}

async function finish(running: Session) {
  const { profile } = await running.post('Profiler.stop');
  running.disconnect();
  session = null;
  // The benchmark waits for the file, and must not find half of it.
  writeFileSync(`${file}.part`, JSON.stringify(profile));
  renameSync(`${file}.part`, file);
}
