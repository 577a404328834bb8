import { deliveredFrame, putBackFrame, returnFrame } from '@kiwi/state-machine';
import type { Incarnation, Taken } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import type { CoordinatorClient } from '../operations/client.ts';
import type { LogSubmitter } from '../submitting/log-submitter.ts';

const namesPerFrameMax = 1_000;

export interface HandOversHost extends Host<'stateMachine'> {
  /** The current run of this node. */
  readonly run: Incarnation;
  readonly log: LogSubmitter;
}

/**
 * Settles what the blocking pops of this node have taken. Either the client gets it, and
 * `TakenElements` may forget it, or it returns to its key.
 */
export class HandOvers {
  readonly #host: HandOversHost;
  /** The names of the pops whose clients have their replies, until the log is told. */
  #delivered: string[] = [];
  /** They stay for one more `refresh`, because a forwarder may find that its client has gone. */
  #deliveredBefore: string[] = [];
  /** This node has settled its pops up to this `Taken.serial`. */
  #seenSerial = 0;

  constructor(host: HandOversHost) {
    this.#host = host;
  }

  /** A pop has written its reply for this client. Call it inside `apply`. */
  add(client: CoordinatorClient, taken: Taken): void {
    const { name, serial, forwarder } = taken;
    this.#seenSerial = Math.max(this.#seenSerial, serial);
    const settle = (isSent: boolean): void => {
      if (!isSent) this.#putBack(taken);
      else if (name !== '') this.#delivered.push(name);
    };
    if (client.closed === true) this.#putBack(taken);
    else if (forwarder !== 0) client.forwarder?.whenDelivered(() => settle(true));
    else if (client.wait === undefined) settle(true);
    else client.wait.whenSent(settle);
  }

  /** Call it after a snapshot has replaced the state. Nobody has the replies of skipped pops. */
  stateReplaced(): void {
    const { run, stateMachine } = this.#host;
    for (const taken of stateMachine.taken.stored()?.pops ?? []) {
      const isOurs = taken.node === run.node && taken.incarnation === run.incarnation;
      if (!isOurs || taken.serial <= this.#seenSerial) continue;
      this.#seenSerial = taken.serial;
      this.#putBack(taken);
    }
  }

  /** Call it ten times a second. */
  refresh(): void {
    while (this.#deliveredBefore.length > 0) {
      const names = this.#deliveredBefore.splice(-namesPerFrameMax);
      this.#host.log.insistOn(deliveredFrame.of({ names }));
    }
    this.#deliveredBefore = this.#delivered;
    this.#delivered = [];
  }

  /** Returns the elements of a pop for a forwarder that has lost the reply. The client gets OK. */
  putBackFor(client: CoordinatorClient, name: string): void {
    this.#host.log.submit(client, [putBackFrame.of({ name }), { action: () => client.reply.ok() }]);
  }

  #putBack(taken: Taken): void {
    const { log } = this.#host;
    const { name, db, putBack: args } = taken;
    // The command itself would be turned back if its key has moved, and nobody would repeat it.
    const frame = name === '' ? returnFrame.of({ args }, db) : putBackFrame.of({ name }, db);
    const lost = (line: string) => {
      // Otherwise a snapshot contains the change.
      if (!line.startsWith('INDETERMINATE')) log.submitLater(() => this.#putBack(taken));
    };
    log.submitOwn([frame], { lost });
  }
}
