import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { KiwiCluster, secretFlag, sleep, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { describeCounts } from '../harness/command-line.ts';
import { pathOf } from '../harness/programs.ts';
import { AgentRecord } from './agent-record.ts';
import type { AgentReport } from './agent-record.ts';

const program = fileURLToPath(new URL('../../agent-programs/count.py', import.meta.url));
const patienceMs = 120_000;
const stepsPerRun = 3;

/** The errors after which an application starts its run again, as while a node has no leader. */
const passingError = /ConnectionError|TimeoutError|ClusterDownError|BusyLoadingError/;

/** The LangGraph program. It ends when its input closes, and so with this process. */
class Agent {
  readonly record = new AgentRecord();
  readonly #child = spawn(pathOf('langgraph-python'), [program], {
    stdio: ['pipe', 'pipe', 'inherit'],
    env: { ...process.env, PYTHONDONTWRITEBYTECODE: '1', PYTHONWARNINGS: 'ignore' },
  });
  readonly #exit = once(this.#child, 'close');
  #error: string | null = null;
  #isRunning = false;

  constructor() {
    createInterface({ input: this.#child.stdout }).on('line', (line) => {
      const report = JSON.parse(line) as AgentReport;
      if (report.event === 'failed') this.#error = report.error;
      if (report.event === 'stopped') this.#isRunning = false;
      this.record.add(report);
    });
  }

  /** Begins a run at a node that may not be ready yet. It goes on when this has resolved. */
  async workAt({ port }: KiwiProcess): Promise<void> {
    const wanted = this.record.checkpoints.size + stepsPerRun;
    const hasWorked = () => this.record.checkpoints.size >= wanted;
    for (const endMs = Date.now() + patienceMs; ; await sleep(200)) {
      [this.#error, this.#isRunning] = [null, true];
      this.#child.stdin.write(`redis://127.0.0.1:${port}\n`);
      await waitUntil('the agent works', () => hasWorked() || this.#error !== null, patienceMs);
      const error = this.#error as string | null;
      if (error === null) return;
      if (!passingError.test(error) || Date.now() > endMs) throw new Error(`the agent: ${error}`);
      await this.stop();
    }
  }

  async stop(): Promise<void> {
    this.#child.stdin.write('\n');
    await waitUntil('the agent stops', () => !this.#isRunning, patienceMs);
  }

  async end(): Promise<void> {
    this.#child.stdin.end();
    await this.#exit;
  }
}

/** Kills the agent's node: alone, with the leader, or with all. Returns whether it passed. */
export async function soakAgent(
  { kills, shards }: { readonly kills: number; readonly shards: number },
  log: (line: string) => void,
): Promise<boolean> {
  const cluster = await KiwiCluster.start(3, shards > 1 ? [`--shards=${shards}`, secretFlag] : []);
  const { nodes } = cluster;
  const agent = new Agent();
  const { record } = agent;
  let done = 0;
  try {
    let home = await cluster.leader();
    await agent.workAt(home);
    for (; done < kills && record.faults.length === 0; done++) {
      const leader = await cluster.leader(patienceMs);
      const victims = [[home], [home], [...new Set([home, leader])], nodes][done % 4] ?? [];
      await Promise.all(victims.map((node) => node.kill()));
      const killedMs = Date.now();
      await agent.stop();
      // A node that has just started must build its indexes before it answers.
      const isEarly = victims.length > 1 || done % 8 === 1;
      if (isEarly) for (const node of victims) node.launch();
      else home = nodes[(nodes.indexOf(home) + 1) % nodes.length] as KiwiProcess;
      await agent.workAt(home);
      const pauseMs = Date.now() - killedMs;
      if (!isEarly) for (const node of victims) node.launch();
      await Promise.all(nodes.map((node) => node.ready(patienceMs)));
      const names = victims.map(
        (node) => `${nodes.indexOf(node) + 1}${node === leader ? ' (leader)' : ''}`,
      );
      log(`killed ${names.join(', ')}; at work again after ${pauseMs} ms`);
    }
  } catch (error) {
    record.faults.push(String(error));
  }
  await agent.end();
  const { faults, resumptions, checkpoints } = record;
  for (const fault of faults.slice(0, 20)) log(fault);
  if (faults.length === 0) await cluster.destroy();
  else log(`The files are in ${await cluster.keepFiles()}`);
  log(
    describeCounts({
      kills: done,
      runs: resumptions,
      checkpoints: checkpoints.size,
      faults: faults.length,
    }),
  );
  return faults.length === 0;
}
