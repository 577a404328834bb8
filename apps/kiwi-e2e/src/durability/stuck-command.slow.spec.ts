import { afterEach, expect, it } from '@jest/globals';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { ask, KiwiCluster, patientFlags, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';

const hang = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)';
const crash = 'throw new TypeError("a bug")';
/** The handler of RESTORE turns this option into lower case, which {@link launchFaulty} breaks. */
const trigger = 'RePlAcE';

const cleanUps: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function prepared(count: number): Promise<KiwiCluster> {
  const cluster = await KiwiCluster.prepared(count, patientFlags);
  cleanUps.push(() => cluster.destroy());
  return cluster;
}

/** Starts a node of a release with a bug. */
function launchFaulty(node: KiwiProcess, fault: string, flags: readonly string[] = []): void {
  const code = `const { toLowerCase } = String.prototype;
    String.prototype.toLowerCase = function () {
      if (this === "${trigger}") { ${fault}; }
      return toLowerCase.call(this);
    };`;
  const options = process.env['TEST_NODE_OPTIONS'] ?? '';
  const faulty = `${options} --import=data:text/javascript,${encodeURIComponent(code)}`;
  process.env['TEST_NODE_OPTIONS'] = faulty;
  node.launch(flags);
  process.env['TEST_NODE_OPTIONS'] = options;
}

/** Sends a transaction whose second command meets the bug. Returns the id that the node reports. */
async function poison(node: KiwiProcess): Promise<string> {
  await ask(node, 'SET', '{k}first', '1');
  const payload = (await ask(node, 'DUMP', '{k}first')) as string;
  const client = await RespClient.connect({ port: node.port });
  const bad = ['RESTORE', '{k}bad', '0', payload, trigger];
  const commands = [['MULTI'], ['SET', '{k}before', '2'], bad, ['SET', '{k}after', '3'], ['EXEC']];
  client.pipeline(commands).catch(() => undefined);
  const reported = () =>
    /the command (\S+) \(RESTORE\) of log entry/.exec(node.output)?.[1] ?? null;
  return waitUntil('the node names the command', reported);
}

const valuesOf = (node: KiwiProcess) =>
  ask(node, 'MGET', '{k}first', '{k}before', '{k}bad', '{k}after');
const allOthers = ['1', '2', null, '3'];

it('a cluster gets past a command that hangs, and so does a member that was away', async () => {
  const cluster = await prepared(3);
  for (const node of cluster.nodes) launchFaulty(node, hang);
  await Promise.all(cluster.nodes.map((node) => node.ready()));
  const leader = await cluster.leader();
  const [second, late] = (await cluster.followers()) as [KiwiProcess, KiwiProcess];
  await late.kill();
  const id = await poison(leader);
  await cluster.kill();

  for (const node of [leader, second]) launchFaulty(node, hang, [`--skip-commands=${id}`]);
  await Promise.all([leader.ready(), second.ready()]);
  expect(await valuesOf(second)).toEqual(allOthers);
  expect(leader.output).toMatch(new RegExp(`apply_interrupted.*--skip-commands ${id}`));
  expect(second.output).toMatch(/command_skipped.*RESTORE.*\{k\}bad/);

  // Without the bug, these two would run the command.
  await late.start();
  expect(await valuesOf(late)).toEqual(allOthers);
  await second.kill();
  await second.start();
  expect(await valuesOf(second)).toEqual(allOthers);
});

it('a node stops at a command that throws, and gets past it', async () => {
  const node = (await prepared(1)).node(0);
  launchFaulty(node, crash);
  await node.ready();
  const id = await poison(node);
  expect(await node.exited()).toBe(1);
  expect(node.output).toContain('failed: TypeError: a bug');
  launchFaulty(node, crash, [`--skip-commands=${id}`]);
  await node.ready();
  expect(await valuesOf(node)).toEqual(allOthers);
});
