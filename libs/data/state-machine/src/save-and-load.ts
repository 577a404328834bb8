import type { KiwiStateMachine } from './kiwi-state-machine.ts';
import type { StoredState } from './stored-state.ts';

/** Collects the replicated state that is not in keys. */
export function saveState(machine: KiwiStateMachine): StoredState {
  return {
    features: machine.features.list(),
    microsecond: machine.executor.time.microsecond,
    lineage: machine.lineage.list(),
    skipped: machine.skips.list(),
    users: machine.users.list(),
    revocations: machine.revocations.stored(),
    parameters: machine.parameters.list,
    uploads: machine.uploads.list(),
    scripts: machine.scripts?.list() ?? [],
    waiters: machine.waiters.list(),
    origins: machine.origins.list(),
    watches: machine.watches.list(),
    subscribers: machine.subscribers.stored(),
    clusterId: machine.cluster.id,
    pinnedDatabases: machine.pinned.list,
    pinChange: machine.pinned.change,
    groups: machine.groups.stored(),
    slots: machine.slots.stored(),
    following: machine.followed.following.stored(),
    effects: machine.effects.stored(),
    resharding: machine.resharding.stored(),
    receipts: machine.receipts.stored(),
    room: machine.executor.capacity.stored(),
    taken: machine.taken.stored(),
    libraryChanges: machine.scripts?.functions.changes.stored() ?? null,
    feedCatalog: machine.feedCatalog.stored(),
    feeds: machine.keyspace.feeds.stored(),
    catalog: machine.catalog.stored(),
  };
}

/** Gives each part of the state machine its share of a checkpoint. */
export function loadState(machine: KiwiStateMachine, state: StoredState): void {
  // The features come first, because they decide the rules by which the other parts load.
  const loaders: Record<keyof StoredState, () => void> = {
    features: () => machine.features.replaceWith(state.features),
    microsecond: () => (machine.executor.time.microsecond = state.microsecond),
    lineage: () => machine.lineage.replaceWith(state.lineage),
    skipped: () => machine.skips.replaceWith(state.skipped),
    revocations: () => loadRevocations(machine, state.revocations),
    users: () => machine.users.replaceWith(state.users),
    parameters: () => machine.parameters.replaceWith(state.parameters),
    uploads: () => machine.uploads.replaceWith(state.uploads),
    scripts: () => machine.scripts?.replaceWith(state.scripts, machine.keyspace.revision),
    waiters: () => machine.waiters.replaceWith(state.waiters),
    origins: () => machine.origins.replaceWith(state.origins),
    watches: () => machine.watches.replaceWith(state.watches),
    subscribers: () => machine.subscribers.replaceWith(state.subscribers),
    clusterId: () => machine.cluster.replaceWith(state.clusterId),
    pinnedDatabases: () => machine.pinned.replaceWith(state.pinnedDatabases),
    pinChange: () => (machine.pinned.change = state.pinChange),
    slots: () => machine.slots.replaceWith(state.slots),
    groups: () => machine.groups.replaceWith(state.groups),
    following: () => machine.followed.following.replaceWith(state.following),
    effects: () => machine.restoreEffects(state.effects),
    resharding: () => machine.resharding.replaceWith(state.resharding),
    receipts: () => machine.receipts.replaceWith(state.receipts),
    room: () => machine.executor.capacity.replaceWith(state.room),
    taken: () => machine.taken.replaceWith(state.taken),
    libraryChanges: () => machine.scripts?.functions.changes.replaceWith(state.libraryChanges),
    feedCatalog: () => machine.feedCatalog.replaceWith(state.feedCatalog),
    feeds: () => machine.keyspace.feeds.replaceWith(state.feeds),
    catalog: () => machine.catalog.replaceWith(state.catalog),
  };
  for (const load of Object.values(loaders)) load();
}

/** Before the ninth revision, each process keeps the revocations that it has counted itself. */
export function loadRevocations(
  { features, revocations }: KiwiStateMachine,
  stored: StoredState['revocations'],
): void {
  const isReplicated = features.has('ninthRevision');
  if (isReplicated || revocations.isReplicated) revocations.replaceWith(stored, isReplicated);
}
