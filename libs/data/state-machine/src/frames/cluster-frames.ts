import { CommandError } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import { parsePinned } from '@kiwi/sharding';
import { EntryFormatError } from '../entry/batch-header.ts';
import type { ParameterChange } from '../logged-parameters.ts';
import { flag, listOf, text, wholeNumber } from './fields.ts';
import type { Field } from './fields.ts';
import { FrameKind } from './frame-kind.ts';
import type { Place } from './frame-kind.ts';

/** Gives the cluster its id. Only the first one counts. */
export const clusterFrame = new FrameKind({
  name: 'KIWI.CLUSTER',
  fields: { id: text },
  apply: ({ cluster }, { id }) => cluster.name(id),
});

/**
 * Frees what the last run of a removed member has left. It needs the seventh revision. Elements
 * that were taken for a forwarder stay, because that process may still put them back.
 */
export const removedFrame = new FrameKind({
  name: 'KIWI.REMOVED',
  fields: { node: wholeNumber, incarnation: wholeNumber },
  apply(state, run) {
    // After a restore, the id may have joined again before this frame arrives.
    if (state.origins.lastIncarnation(run.node) !== run.incarnation) return;
    state.waits.giveUp(run);
    state.incarnationBegan({ ...run, incarnation: run.incarnation + 1 });
    state.origins.forget(run.node);
  },
});

/**
 * Each of several shards logs its pinned databases with `founding`, before the id of its group.
 * That counts only in a group without an id and without keys, which could be in the wrong shard
 * afterwards. The only shard of a cluster has all keys anyway, and logs them with `always`
 * until all members know the frames of `pin-frames.ts`.
 */
export const pinFrame = new FrameKind({
  name: 'KIWI.PIN',
  fields: { isFounding: flag('founding', 'always'), databases: listOf(wholeNumber, 1) },
  apply({ pinned }, { isFounding, databases }) {
    const list = parsePinned(databases.map(String));
    if (list === null) throw new EntryFormatError('log entry pins a database that does not exist');
    pinned.pin(list, isFounding);
  },
});

/** Begins the stream of effects with this id, or prolongs it, by the log's clock. */
export const effectsFrame = new FrameKind({
  name: 'KIWI.EFFECTS',
  fields: { id: text, durationMs: wholeNumber },
  apply: (state, { id, durationMs }) => state.prolongEffects(id, durationMs),
});

/** `name=value`, or only the name to remove its value. */
const parameterChange: Field<ParameterChange> = {
  read(args, at) {
    const [, name = '', value = null] = /^([^=]*)(?:=(.*))?$/s.exec(args[at] ?? '') ?? [];
    return { name, value };
  },
  write: ({ name, value }) => (value === null ? name : `${name}=${value}`),
};

/**
 * Changes cluster-wide parameters. It needs the sixth revision, and the ninth for a password,
 * which must come first. Its outcome is an error line or null.
 */
export const parametersFrame = new FrameKind({
  name: 'KIWI.PARAMETERS',
  fields: { changes: listOf(parameterChange, 1) },
  apply({ keyspace, parameters, passwords }, { changes }, { tell }: Place<string | null>) {
    try {
      for (const change of changes) {
        const isPassword = keyspace.revision >= revision.ninth && passwords.apply(change);
        if (!isPassword) parameters.change(change);
      }
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      return tell(error.message);
    }
    tell(null);
  },
});
