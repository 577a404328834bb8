import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { sleep, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { pathOf } from '../../../harness/programs.ts';
import { expectNone } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { AgentRecord } from './agent-record.ts';
import type { AgentReport } from './agent-record.ts';

const program = fileURLToPath(new URL('../../../../agent-programs/count.py', import.meta.url));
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
    // A run that has failed may end the program in the middle of a step.
    this.#child.stdin.on('error', () => undefined);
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
      this.#error = null;
      this.#isRunning = true;
      this.#child.stdin.write(`redis://127.0.0.1:${port}\n`);
      await waitUntil('the agent works', () => hasWorked() || this.#error !== null);
      const error = this.#error as string | null;
      if (error === null) return;
      if (!passingError.test(error) || Date.now() > endMs) throw new Error(`the agent: ${error}`);
      await this.stop();
    }
  }

  async stop(): Promise<void> {
    this.#child.stdin.write('\n');
    await waitUntil('the agent stops', () => !this.#isRunning);
  }

  async end(): Promise<void> {
    this.#child.stdin.end();
    await this.#exit;
  }
}

/** The agent is killed at each fault, and must resume from its last acknowledged checkpoint. */
export class AgentRun implements Clients {
  readonly #stage: Stage;
  #agent!: Agent;
  #home!: KiwiProcess;
  #kills = 0;
  #hasResumed = false;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  get operations(): number {
    return this.#agent.record.checkpoints.size;
  }

  async start(): Promise<void> {
    this.#agent = new Agent();
    await this.#resumeAt(await this.#stage.cluster.leader());
  }

  /** Its node dies alone, with the leader, or with all. */
  aim(kill: number, leader: KiwiProcess): readonly KiwiProcess[] {
    const home = this.#home;
    return [[home], [home], [...new Set([home, leader])]][kill % 4] ?? this.#stage.cluster.nodes;
  }

  async whileDown(victims: readonly KiwiProcess[]): Promise<void> {
    const { cluster, nemesis } = this.#stage;
    await this.#agent.stop();
    // A node that has just started must build its indexes before it answers.
    if (this.#kills++ % 8 === 1 || victims.length > 1) nemesis.launch(...victims);
    const next = cluster.node(nemesis.idOf(this.#home) % cluster.nodes.length);
    await this.#resumeAt(this.#home.running ? this.#home : next);
  }

  async working(): Promise<void> {
    if (!this.#hasResumed) await this.#agent.stop().then(() => this.#resumeAt(this.#home));
    this.#hasResumed = false;
  }

  finish = () => this.stop().then(() => expectNone(this.#agent.record.faults));
  stop = () => this.#agent.end();

  async #resumeAt(home: KiwiProcess): Promise<void> {
    this.#home = home;
    this.#hasResumed = true;
    await this.#agent.workAt(home);
    expectNone(this.#agent.record.faults);
  }
}
