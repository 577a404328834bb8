import { bloomFilters } from './data/bloom-filters.ts';
import { coldKeys } from './data/cold-keys.ts';
import { conditionalWrites, counters, registers } from './data/registers.ts';
import { dividedTransactions } from './data/divided-transactions.ts';
import { idempotentProducers } from './data/idempotent-producers.ts';
import { jsonArrays, jsonFields } from './data/json-documents.ts';
import { keyPairs } from './data/key-pairs.ts';
import { largeCollections } from './data/large-collections.ts';
import { largeValues } from './data/large-values.ts';
import { lateReaders, patientWriters } from './data/slow-clients.ts';
import { lists, pipelines, transactions } from './data/lists.ts';
import { once } from './data/once.ts';
import { pinnedDatabase, transfers } from './data/transfers.ts';
import { scripts } from './data/scripts.ts';
import { busyClients } from './moving/busy-clients.ts';
import { restore } from './restore/restore.ts';
import { expiry } from './deadlines/expiry.ts';
import { locks } from './deadlines/locks.ts';
import { massExpiry } from './deadlines/mass-expiry.ts';
import { scriptTime } from './deadlines/script-time.ts';
import { feeds } from './feeds/feeds.ts';
import { caching } from './listening/caching.ts';
import { messages } from './listening/messages.ts';
import { census } from './moving/census.ts';
import { changingPins } from './moving/changing-pins.ts';
import { clusterClients } from './moving/cluster-clients.ts';
import { deepPipelines } from './moving/deep-pipelines.ts';
import { allClients } from './operators/all-clients.ts';
import { search } from './search/search.ts';
import { users } from './users/users.ts';
import { queues } from './waiting/queues.ts';
import { streamGroups, streams } from './waiting/streams.ts';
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
  largeCollections,
  largeValues,
  lateReaders,
  lists,
  once,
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
  scriptTime,
  caching,
  messages,
  users,
  allClients,
  queues,
  streamGroups,
  streams,
  feeds,
  busyClients,
  census,
  changingPins,
  clusterClients,
  deepPipelines,
  search,
];
