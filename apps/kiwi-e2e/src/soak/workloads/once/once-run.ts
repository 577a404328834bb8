import { waitUntil } from '@kiwi/test-cluster';
import { report } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { Counters } from './counters.ts';
import { startLoadBalancer } from '../../../harness/load-balancer.ts';

const incrementsPerRound = 5000;

/** Clients count through HAProxy. The counters with ONCE must be exact, and the others not. */
export class OnceRun implements Clients {
  readonly #stage: Stage;
  #once!: Counters;
  #plain!: Counters;
  #burst: Promise<unknown> = Promise.resolve();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  get operations(): number {
    return this.#once.answered;
  }

  async start(): Promise<void> {
    const port = await startLoadBalancer(this.#stage);
    this.#once = new Counters(port, true);
    this.#plain = new Counters(port, false);
  }

  async beforeFault(): Promise<void> {
    const strikeAt = this.operations + incrementsPerRound / 4;
    this.#burst = Promise.all([this.#once, this.#plain].map((one) => one.add(incrementsPerRound)));
    await waitUntil('the clients count', () => this.operations >= strikeAt);
  }

  async working(): Promise<void> {
    await this.#burst;
  }

  async finish(): Promise<void> {
    const { sent, counted, ...violations } = await this.#once.totals();
    const { lost, ...control } = await this.#plain.totals();
    report(this.#stage, 'with ONCE', { sent, counted }, violations);
    report(this.#stage, 'without ONCE', control, { lost });
    if (control.twice === 0 && this.#stage.plan.faults.includes('kill')) {
      throw new Error('no kill has met a write in flight, so the run proves nothing');
    }
  }
}
