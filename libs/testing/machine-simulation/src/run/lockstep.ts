import type { KiwiServer, NodeComponents } from '@kiwi/kiwi-server/processes';
import { Violation } from '../violation.ts';

/**
 * Compares a few counts of all members at each position of the log. A member runs the commands of
 * its own clients in another way than the others do. A difference from that, such as a wait that is
 * left over, is often gone by the end of the run.
 */
export class Lockstep {
  /** By shard and index: the counts of the first member that has got there. */
  readonly #seen = new Map<string, { readonly node: number; readonly counts: string }>();
  readonly #onViolation: (violation: Violation) => void;

  constructor(onViolation: (violation: Violation) => void) {
    this.#onViolation = onViolation;
  }

  watch({ components }: KiwiServer): void {
    const { stateMachine } = components.coordinator;
    const apply = stateMachine.apply.bind(stateMachine);
    stateMachine.apply = (entries) => {
      apply(entries);
      if (!stateMachine.isPaused) this.#compare(components);
    };
  }

  #compare(components: NodeComponents): void {
    const { node, stateMachine } = components.coordinator;
    const place = `entry ${stateMachine.appliedIndex} of shard ${components.shard?.index ?? 0}`;
    const counts = countsOf(components);
    const first = this.#seen.get(place);
    if (first === undefined) this.#seen.set(place, { node, counts });
    else if (first.counts !== counts) {
      const evidence = `member ${first.node} has ${first.counts}, and member ${node} has ${counts}`;
      this.#onViolation(new Violation('members agree', `after ${place}, ${evidence}`));
    }
  }
}

function countsOf({ keyspace, coordinator }: NodeComponents): string {
  const { waiters, taken, watches, uploads, receipts } = coordinator.stateMachine;
  const keys = keyspace.databases.reduce((sum, { size }) => sum + size, 0);
  return (
    `${keys} keys, ${waiters.size} waits, ${taken.size} pops on their way, ` +
    `${watches.list().length} watches, ${uploads.totalBytes} bytes of uploads, receipt ${receipts.serial} ` +
    `and the time ${keyspace.clock.appliedMs}`
  );
}
