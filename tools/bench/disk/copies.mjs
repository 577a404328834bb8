// The operations that go through all data. Each must stay within the memory of a node.
// `data` is what the node holds: the `Keys` or the `Values`.
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { endProcess } from '../../cluster/end-process.mjs';
import { startNode } from '../../cluster/kiwi-node.mjs';
import { clusterStatus } from '../../cluster/leader-watch.mjs';
import { after } from '../common/command-load.mjs';
import { atMost } from '../common/scorecard.mjs';
import { measure } from '../common/turns.mjs';
import { caughtUp, joinFlags, leave } from '../operation/membership.mjs';
import { megabytes, pause, seconds } from '../common/program.mjs';
import { request } from '../common/request.mjs';
import { Server } from '../common/server.mjs';
import { coldLoad } from './cold.mjs';
import { withoutPageCache } from './page-cache.mjs';
import { peaksDuring } from './peak.mjs';

const saveTimeoutMs = 600_000;
const lagWaitMs = 60_000;

export async function measureCheckpoint(trial, data) {
  const { node } = trial;
  // After a restart the data are cold, so changing them takes far longer than the checkpoint.
  await data.change(node.port);
  await reportPeaks(trial, 'a checkpoint', { node }, async () => {
    const reply = await request(node.port, ['SAVE'], saveTimeoutMs);
    if (reply !== '+OK') throw new Error(`SAVE was answered with ${reply}.`);
  });
}

export async function measureExport(trial, data) {
  const { node } = trial;
  const file = join(trial.directory, 'dump.rdb');
  const command = runCommand(trial, ['export', file, `--address=127.0.0.1:${node.port}`]);
  await reportPeaks(trial, 'an export', { node, command }, () => command.ended);
  const { size } = statSync(file);
  rmSync(file);
  if (size < data.dataBytes) throw new Error(`The export has only ${megabytes(size)}.`);
}

export async function measureTransfer(trial, data) {
  const { node, flags } = trial;
  const peer = await trial.add('peer', (port, path) =>
    Server.node(port, path, [...joinFlags(2, port, node.port, path), ...flags]),
  );
  try {
    peer.launch();
    await reportPeaks(trial, 'a transfer', { leader: node, 'new node': peer }, () =>
      caughtUp(2, peer.port, node.port, performance.now()),
    );
    // After READONLY, the new node answers from its own data.
    await data.verify(peer.port, { setUp: ['READONLY'] });
    if (data === trial.keys) await withoutPageCache([node, peer], () => measureLag(trial, peer));
    await leave(2, node.port);
  } finally {
    await trial.remove(peer);
  }
}

/** How long after the leader's commit the follower applies an entry, under cold overwrites. */
async function measureLag(trial, peer) {
  const { node, card, options } = trial;
  const isOver = after(options.rounds * options.seconds);
  let longestMs = 0;
  const watch = async () => {
    while (!isOver()) {
      const leader = await clusterStatus(node.port);
      if (leader === null) continue;
      const beginMs = performance.now();
      const isApplied = async () =>
        (await clusterStatus(peer.port))?.last_applied >= leader.commit_index;
      while (!(await isApplied()) && performance.now() - beginMs < lagWaitMs) await pause(20);
      longestMs = Math.max(longestMs, performance.now() - beginMs);
      await pause(100);
    }
  };
  await Promise.all([measure({ ...coldLoad(trial, node, 'SET'), depth: 16, isOver }), watch()]);
  card.add(
    ['longest lag of a follower under cold writes', seconds(longestMs)],
    atMost(longestMs, 1_000, seconds),
  );
}

/** The node gets its backup only now, because the copying would slow all other steps down. */
export async function measureRestore(trial, data) {
  const { flags } = trial;
  const target = mkdtempSync(join(trial.directory, 'backup-'));
  await trial.node.stop();
  const node = (trial.node = await trial.startKiwi('node', [
    ...flags,
    `--backup-target=${target}`,
  ]));
  const backup = runCommand(trial, ['backup', `--address=127.0.0.1:${node.port}`]);
  await reportPeaks(trial, 'a backup', { node }, () => backup.ended);

  const directory = join(trial.directory, 'restored', 'data');
  mkdirSync(join(directory, '..'));
  const command = runCommand(trial, ['restore', target, `--data-dir=${directory}`]);
  await reportPeaks(trial, 'a restore', { command }, () => command.ended);
  const restored = await trial.startKiwi('restored', flags);
  await data.verify(restored.port);
  trial.reportMemory('  of the restored node', restored.memory().highest);
  await trial.remove(restored);
}

/** @param processes by their names */
async function reportPeaks(trial, what, processes, action) {
  const beginMs = performance.now();
  const peaks = await peaksDuring(Object.values(processes), action);
  const duration = `it took ${seconds(performance.now() - beginMs)}`;
  Object.keys(processes).forEach((name, i) =>
    trial.reportMemory(`most memory of the ${name} in ${what}`, peaks[i], duration),
  );
}

/** Starts `kiwi` with these arguments. `ended` rejects if it fails. */
function runCommand({ variables, cleanup }, args) {
  const child = startNode(args, { env: { ...process.env, ...variables } });
  cleanup(() => endProcess(child, 0));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const ended = once(child, 'close').then(([code]) => {
    if (code !== 0) throw new Error(`kiwi ${args[0]} failed:\n${output.trim()}`);
  });
  return { pid: child.pid, ended };
}
