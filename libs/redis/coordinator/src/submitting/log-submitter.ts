import type { EncodedFrame } from '@kiwi/state-machine';
import type { OpenBatches } from '../batching/open-batches.ts';
import type { Consensus } from '../cluster/consensus.ts';
import type { AnsweredClients } from '../operations/answered-clients.ts';
import type { CoordinatorClient } from '../operations/client.ts';
import { isLogged, Operation } from '../operations/operation.ts';
import type { Step, Submission } from '../operations/operation.ts';
import { LogRelease } from '../operations/unheard-operation.ts';

export interface LogSubmitterHost {
  readonly consensus: Consensus;
  readonly openBatches: OpenBatches;
  readonly answered: AnsweredClients;
}

interface Ending extends Pick<Submission, 'applied'> {
  /** It gets an error line when the frames did not get into the log, or that is unknown. */
  readonly lost?: (line: string) => void;
}

/** Submits operations that are more than a single command to the log. */
export class LogSubmitter {
  readonly #host: LogSubmitterHost;
  /** Submissions that failed and must be repeated. */
  readonly #late: (() => void)[] = [];

  constructor(host: LogSubmitterHost) {
    this.#host = host;
  }

  /** Submits steps that stay together in one entry. Returns null when they were rejected. */
  submit(
    client: CoordinatorClient,
    steps: readonly Step[],
    options: Partial<Submission & Pick<Operation, 'stamp'>> = {},
  ): Operation | null {
    const { consensus, openBatches } = this.#host;
    if (consensus.suspension !== null) {
      this.refuse(client, consensus.suspension.writeRefusal);
      return null;
    }
    // A rest pattern and a spread would take a tenth of a transaction's CPU time.
    const { frames = steps.filter(isLogged), onlyReads, isWaiting, turnedBack, applied } = options;
    const submission = {
      steps,
      frames,
      onlyReads: onlyReads === true,
      isWaiting,
      turnedBack,
      applied,
    };
    const operation = new Operation('write', client, null, [], 0, null, submission);
    operation.stamp = options.stamp ?? operation.stamp;
    const builder = openBatches.addLogged(operation);
    for (const { db, frame } of frames) builder.add(db, frame, 0, frame.length);
    return operation;
  }

  /** Submits frames for which no client waits. */
  submitOwn(
    frames: readonly EncodedFrame[],
    { applied, lost = () => undefined }: Ending = {},
  ): void {
    this.submit(new LogRelease(lost), frames, { applied });
  }

  /** Submits a frame until it is applied here. A second copy in the log must do no harm. */
  insistOn(frame: EncodedFrame): void {
    this.submitOwn([frame], { lost: () => this.submitLater(() => this.insistOn(frame)) });
  }

  /** Resolves when the frames are applied here, in one entry, and rejects when they are lost. */
  async commitOwn(...frames: readonly EncodedFrame[]): Promise<void> {
    await new Promise<void>((applied, reject) => {
      this.submitOwn(frames, { applied, lost: (line) => reject(new Error(line)) });
    });
  }

  /** Replies with an error, after the replies that the client still waits for. */
  refuse(client: CoordinatorClient, line: string): void {
    if (client.pending > 0) {
      const action = (): void => client.reply.error(line);
      this.#host.openBatches.addUnlogged(new Operation('local', client, null, [], 0, action));
      return;
    }
    client.pending++;
    client.reply.error(line);
    this.#host.answered.add(client, false);
  }

  /** Repeats a submission that did not get into the log, once the log accepts entries again. */
  submitLater(submit: () => void): void {
    this.#late.push(submit);
  }

  /** Call it ten times a second. */
  submitLate(): void {
    const { leader, suspension } = this.#host.consensus;
    if (this.#late.length === 0 || leader === null || suspension !== null) return;
    for (const submit of this.#late.splice(0)) submit();
  }
}
