import type { Keyspace } from '@kiwi/keyspace';
import { storageFigures } from '../../memory/server-memory.ts';
import type { Services } from '../../session/server-context.ts';
import type { SectionFields } from '../reply-fields.ts';

/**
 * Returns the fields of INFO memory. `allocator_*` describes V8's heap: the part in use, including
 * garbage, and the part reserved from the system.
 */
export function memoryFields(
  context: Services<'coordinator' | 'keyspace' | 'memory' | 'process' | 'settings'>,
): SectionFields {
  const { settings, keyspace, coordinator, process } = context;
  const memory = context.memory.figures();
  const { capacity } = coordinator.memory.ledger;
  const { usedBytes, peakBytes, overheadBytes, startupBytes, datasetBytes } = memory;
  const { rss, heapUsed, heapTotal, external } = process.memoryUsage();
  const allocated = heapUsed + external;
  const resident = heapTotal + external;
  const maxmemory = settings.maxmemoryBytes;
  const heapLimit = process.heapLimitBytes();
  const machineBytes = process.machineMemoryBytes();
  const { scripts } = coordinator.stateMachine;
  const scriptBytes = scripts?.store.memoryBytes ?? 0;
  const functionBytes = scripts?.functions.memoryBytes ?? 0;
  const libraries = scripts?.functions.libraries ?? [];
  return [
    {
      used_memory: usedBytes,
      used_memory_human: humanBytes(usedBytes),
      used_memory_rss: rss,
      used_memory_rss_human: humanBytes(rss),
      used_memory_peak: peakBytes,
      used_memory_peak_human: humanBytes(peakBytes),
      used_memory_peak_perc: percent((usedBytes * 100) / Math.max(1, peakBytes)),
      used_memory_overhead: overheadBytes,
      used_memory_startup: startupBytes,
      used_memory_dataset: datasetBytes,
      used_memory_dataset_perc: percent(memory.datasetPercent),
      allocator_allocated: allocated,
      allocator_active: resident,
      allocator_resident: resident,
      total_system_memory: machineBytes,
      total_system_memory_human: humanBytes(machineBytes),
      used_memory_lua: 0,
      used_memory_vm_eval: 0,
      used_memory_scripts_eval: scriptBytes,
      number_of_cached_scripts: scripts?.store.size ?? 0,
      number_of_functions: libraries.reduce((sum, one) => sum + one.library.functions.size, 0),
      number_of_libraries: libraries.length,
      used_memory_vm_functions: 0,
      used_memory_vm_total: 0,
      used_memory_functions: functionBytes,
      used_memory_scripts: scriptBytes + functionBytes,
      maxmemory,
      maxmemory_human: humanBytes(maxmemory),
      maxmemory_policy: settings.maxmemoryPolicy,
      allocator_frag_ratio: ratio(resident, allocated),
      allocator_frag_bytes: resident - allocated,
      allocator_rss_ratio: '1.00',
      allocator_rss_bytes: 0,
      rss_overhead_ratio: ratio(rss, resident),
      rss_overhead_bytes: rss - resident,
      mem_fragmentation_ratio: ratio(rss, usedBytes),
      mem_fragmentation_bytes: rss - usedBytes,
      mem_not_counted_for_evict: memory.notCountedBytes,
      mem_replication_backlog: memory.backlogBytes,
      mem_total_replication_buffers: memory.backlogBytes,
      mem_clients_slaves: 0,
      mem_clients_normal: memory.clientBytes,
      mem_cluster_links: 0,
      mem_aof_buffer: memory.logBytes,
      mem_allocator: 'v8',
      active_defrag_running: 0,
      lazyfree_pending_objects: 0,
      lazyfreed_objects: keyspace.lazyFreedObjects,
      kiwi_keyspace_bytes: Math.round(keyspace.memoryBytes),
      kiwi_keyspace_bytes_max: capacityField(capacity.totalBytes),
      kiwi_keyspace_heap_bytes: Math.round(keyspace.heapBytes),
      kiwi_keyspace_heap_bytes_max: capacityField(capacity.heapBytes),
      kiwi_tokens: keyspace.tokens.count,
      kiwi_tokens_bytes: Math.round(keyspace.tokens.memoryBytes),
      kiwi_client_state_bytes: memory.clientStateBytes,
      kiwi_heap_limit: heapLimit,
    },
    storageFields(keyspace),
  ];
}

/** INFO shows 0 where there is no limit. */
function capacityField(bytes: number): number {
  return Number.isFinite(bytes) ? Math.round(bytes) : 0;
}

/** Formats a size as Redis does: `1.50M`. */
export function humanBytes(bytes: number): string {
  const units = ['B', 'K', 'M', 'G', 'T'];
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${unit === 0 ? value : value.toFixed(2)}${units[unit]}`;
}

export function percent(value: number): string {
  return `${value.toFixed(2)}%`;
}

export function ratio(a: number, b: number): string {
  return (a / Math.max(1, b)).toFixed(2);
}

/** The fields of INFO memory about data on disk. A node that keeps all in memory has none. */
function storageFields(keyspace: Keyspace): SectionFields {
  const figures = storageFigures(keyspace);
  if (figures === null) return [];
  return [
    {
      kiwi_storage_state: figures.isOnDisk ? 'on_disk' : 'waiting_for_upgrade',
      kiwi_storage_budget_bytes: figures.budgetBytes,
      kiwi_storage_data_bytes: figures.dataBytes,
      kiwi_storage_stored_bytes: figures.storedBytes,
      kiwi_storage_changed_bytes: figures.changedBytes,
      kiwi_storage_merge_backlog_bytes: figures.mergeBacklogBytes,
      kiwi_storage_runs_per_stack: figures.runsPerStack.toFixed(2),
      kiwi_storage_hits: figures.hits,
      kiwi_storage_misses: figures.misses,
      kiwi_storage_reads: figures.reads,
      kiwi_storage_blocking_reads: figures.blockingReads,
      kiwi_storage_read_bytes: figures.readBytes,
      kiwi_storage_written_bytes: figures.writtenBytes,
    },
  ];
}
