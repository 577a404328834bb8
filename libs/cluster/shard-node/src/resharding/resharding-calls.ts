import {
  anyValue,
  empty,
  flag,
  integer,
  message,
  oneOf,
  orNull,
  repeated,
  rpc,
  text,
} from '@kiwi/rpc';
import type { ValueOf } from '@kiwi/rpc';
import { slotRange } from '../map-messages.ts';

/** The leader of shard 0 answers a request to `/cluster/reshard`. The bodies are those of HTTP. */
export const reshard = rpc(
  'reshard',
  message({ action: oneOf('progress', 'start', 'stop'), body: anyValue, client: text }),
  message({ body: anyValue, error: orNull(message({ reason: text, message: text })) }),
);
export type ReshardOrder = ValueOf<typeof reshard.request>;
export type ReshardResult = ValueOf<typeof reshard.response>;

/** A shard logs whether it takes slots. It fails if it knows a later phase of the change. */
export const setIntake = rpc('setIntake', message({ serial: integer, isOpen: flag }), empty);
/** A new shard logs the number of shards, at an epoch above all that exist. */
export const countShards = rpc('countShards', message({ count: integer, after: integer }), empty);
/** The addresses of the Redis replicas and exports that read from the receiver. */
export const listReplicas = rpc('listReplicas', empty, repeated(text));

const slotsSize = message({ keys: integer, bytes: integer });

/** A member measures sets of slots. Unless it is exact, all keys count with the average size. */
export const survey = rpc(
  'surveySlots',
  message({ sets: repeated(message({ ranges: repeated(slotRange) })), isExact: flag }),
  message({
    /** All keys of the shard, those of pinned databases included. */
    total: slotsSize,
    sizes: repeated(slotsSize),
    heavy: repeated(message({ slot: integer, bytes: integer, keys: integer })),
  }),
);
export type SurveyRequest = ValueOf<typeof survey.request>;
export type Survey = ValueOf<typeof survey.response>;
