import type { Mutant } from './mutant.ts';

const origin = 'Kiwi: a counter outgrew its bits, as the number of a log segment once did';

/** Bugs that no young cluster shows. */
export const ageMutants: readonly Mutant[] = [
  {
    name: 'aged-index-has-32-bits',
    origin,
    file: 'quorum.ts',
    find: 'return values[Math.floor(values.length / 2)] ?? 0;',
    replace: 'return (values[Math.floor(values.length / 2)] ?? 0) | 0;',
  },
  {
    name: 'aged-term-has-32-bits',
    origin,
    file: 'core-state.ts',
    find: 'this.term = stored.hardState.term;',
    replace: 'this.term = stored.hardState.term >>> 0;',
  },
  {
    name: 'aged-round-has-32-bits',
    origin,
    file: 'heartbeats.ts',
    find: 'progress.ackedRound = round;',
    replace: 'progress.ackedRound = round >>> 0;',
  },
  {
    name: 'aged-ticket-has-32-bits',
    origin,
    file: 'write-ledger.ts',
    find: 'this.#persistedTicket = ticket;',
    replace: 'this.#persistedTicket = ticket >>> 0;',
  },
  {
    name: 'aged-transfer-has-32-bits',
    origin,
    file: 'snapshot-receiver.ts',
    find: "type: 'snapshotResponse', term, transfer,",
    replace: "type: 'snapshotResponse', term, transfer: transfer | 0,",
  },
  {
    name: 'aged-request-id-has-32-bits',
    origin,
    file: 'core-state.ts',
    find: "{ type: 'respond', id, result }",
    replace: "{ type: 'respond', id: id | 0, result }",
  },
  {
    name: 'aged-clock-has-32-bits',
    origin,
    file: 'heartbeats.ts',
    find: 'if (now + aheadMs >= this.#nextAt + extraMs',
    replace: 'if ((now % 2 ** 32) + aheadMs >= this.#nextAt + extraMs',
  },
];
