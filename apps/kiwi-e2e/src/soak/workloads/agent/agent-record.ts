import { createHash } from 'node:crypto';

/** A line that `agent-programs/count.py` prints. */
export type AgentReport =
  | { readonly event: 'saved'; readonly id: string; readonly count: number }
  | { readonly event: 'remembered'; readonly count: number }
  | { readonly event: 'failed'; readonly error: string }
  | { readonly event: 'stopped' }
  | Resumption;

interface Resumption {
  readonly event: 'resumed';
  readonly count: number;
  readonly digest: string;
  /** What its queries have found. */
  readonly checkpoints: readonly string[];
  readonly memories: readonly number[];
}

/** What Kiwi has acknowledged to the agent. Each new run must find all of it. */
export class AgentRecord {
  readonly faults: string[] = [];
  readonly checkpoints = new Set<string>();
  resumptions = 0;
  readonly #memories = new Set<number>();
  #count = 0;

  add(report: AgentReport): void {
    if (report.event === 'remembered') this.#memories.add(report.count);
    else if (report.event === 'resumed') this.#check(report);
    else if (report.event === 'saved') {
      this.checkpoints.add(report.id);
      this.#count = report.count;
    }
  }

  #check({ count, digest, checkpoints, memories }: Resumption): void {
    const fault = (text: string) => this.faults.push(`run ${this.resumptions}: ${text}`);
    this.resumptions++;
    // One more checkpoint may have been on its way.
    if (count !== this.#count && count !== this.#count + 1) {
      fault(`it resumed at step ${count}, and step ${this.#count} was acknowledged last`);
    }
    if (digest !== digestAt(count)) fault(`its state is not that of step ${count}`);
    const lacking = <T>(all: ReadonlySet<T>, found: ReadonlySet<T>) =>
      [...all].filter((one) => !found.has(one));
    for (const id of lacking(this.checkpoints, new Set(checkpoints))) {
      fault(`its history lacks the checkpoint ${id}`);
    }
    for (const step of lacking(this.#memories, new Set(memories))) {
      fault(`its store lacks the memory of step ${step}`);
    }
    this.#count = count;
  }
}

function digestAt(count: number): string {
  let digest = '';
  for (let step = 1; step <= count; step++) {
    digest = createHash('sha256').update(`${digest}${step}`).digest('hex');
  }
  return digest;
}
