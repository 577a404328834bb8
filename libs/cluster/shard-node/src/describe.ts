import { machineSize } from '@kiwi/membership';
import { flag, empty, integer, message, orMissing, repeated, rpc, text } from '@kiwi/rpc';
import { clusterMap, machine } from './map-messages.ts';

/** A process describes itself. */
export const describe = rpc(
  'describe',
  empty,
  message({
    machine,
    map: clusterMap,
    memberId: integer,
    /** Whether no client depends on its member. */
    isIdle: flag,
    logFeatures: repeated(text),
    /** Those that its log has enabled. They are missing while its member does not serve. */
    enabledFeatures: orMissing(repeated(text)),
    size: orMissing(machineSize),
  }),
);
