import { bloomFilters } from './data/bloom-filters.ts';
import { coldKeys } from './data/cold-keys.ts';
import { conditionalWrites } from './data/conditional-writes.ts';
import { counters } from './data/counters.ts';
import { dividedTransactions } from './data/divided-transactions.ts';
import { idempotentProducers } from './data/idempotent-producers.ts';
import { jsonArrays } from './data/json-arrays.ts';
import { jsonFields } from './data/json-fields.ts';
import { keyPairs } from './data/key-pairs.ts';
import { largeValues } from './data/large-values.ts';
import { lateReaders } from './data/late-readers.ts';
import { lists } from './data/lists.ts';
import { patientWriters } from './data/patient-writers.ts';
import { pinnedDatabase } from './data/pinned-database.ts';
import { pipelines } from './data/pipelines.ts';
import { registers } from './data/registers.ts';
import { scripts } from './data/scripts.ts';
import { transactions } from './data/transactions.ts';
import { transfers } from './data/transfers.ts';
import { restore } from './restore/restore.ts';
import { expiry } from './deadlines/expiry.ts';
import { locks } from './deadlines/locks.ts';
import { massExpiry } from './deadlines/mass-expiry.ts';
import { caching } from './listening/caching.ts';
import { messages } from './listening/messages.ts';
import { allClients } from './operators/all-clients.ts';
import { users } from './users/users.ts';
import { queues } from './waiting/queues.ts';
import { streamGroups } from './waiting/stream-groups.ts';
import { streams } from './waiting/streams.ts';
import type { Workload } from './workload.ts';

/** Every workload. Each seed draws its own from these. */
export const allWorkloads: readonly Workload[] = [
  bloomFilters,
  coldKeys,
  conditionalWrites,
  counters,
  dividedTransactions,
  idempotentProducers,
  jsonArrays,
  jsonFields,
  keyPairs,
  largeValues,
  lateReaders,
  lists,
  patientWriters,
  pinnedDatabase,
  pipelines,
  registers,
  restore,
  scripts,
  transactions,
  transfers,
  expiry,
  locks,
  massExpiry,
  caching,
  messages,
  users,
  allClients,
  queues,
  streamGroups,
  streams,
];
