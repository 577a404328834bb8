import {
  freePorts,
  KiwiProcess,
  runProgram,
  serverProgram,
  shardCountOf,
} from '@kiwi/test-cluster';
import type { KiwiCluster } from '@kiwi/test-cluster';

export interface Layout {
  readonly machines: readonly { readonly id: number }[];
  readonly shards: readonly {
    readonly term: number;
    readonly leader: number | null;
    readonly members: readonly { readonly machine: number; readonly health: string }[];
  }[];
}

export async function layoutOf({ port }: KiwiProcess): Promise<Layout> {
  return (await (await fetch(`http://127.0.0.1:${port}/cluster/shards`)).json()) as Layout;
}

/** A machine that is not part of the cluster, and has not started yet. */
export async function preparedMachine(
  cluster: KiwiCluster,
  id: number,
  flags: readonly string[],
): Promise<KiwiProcess> {
  const [port = 0] = await freePorts(1, shardCountOf(flags));
  const own = [`--port=${port}`, `--node-id=${id}`, `--data-dir=${cluster.directory}`];
  return new KiwiProcess(port, ['--cluster-enabled=true', ...own, ...flags]);
}

export async function launchMachine(...args: Parameters<typeof preparedMachine>) {
  const machine = await preparedMachine(...args);
  machine.launch();
  return machine;
}

/** Runs a command of `kiwi` against a machine, and returns its output. Throws when it fails. */
export function operate({ port }: KiwiProcess, ...command: string[]): Promise<string> {
  return outputOfKiwi(...command, `--address=127.0.0.1:${port}`);
}

/** Works like {@link operate}, for a command that needs no running machine. */
export async function outputOfKiwi(...command: string[]): Promise<string> {
  const args = [serverProgram, ...command];
  const { code, output } = await runProgram(process.execPath, args, { timeoutMs: 600_000 });
  if (code !== 0) throw new Error(`kiwi ${command.join(' ')}: ${output}`);
  return output;
}
