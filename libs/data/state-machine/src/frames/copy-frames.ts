// These frames give another shard the definitions of shard 0. A repeated or late one has no effect.
// They need the log feature `sixthRevision`, and that of the revocations needs `ninthRevision`.
import type { FeedsCopy } from '../feeds/feed-catalog.ts';
import type { StoredRevocations } from '../users/revocations.ts';
import { json, listOf, text, wholeNumber } from './fields.ts';
import { FrameKind } from './frame-kind.ts';
import type { Place } from './frame-kind.ts';

/** It tells what `FeedCatalog.adopt` returns. */
export const feedsCopyFrame = new FrameKind({
  name: 'KIWI.FEEDCOPY',
  fields: { copy: json<FeedsCopy>() },
  apply: ({ feedCatalog }, { copy }, { tell }: Place<readonly string[]>) =>
    tell(feedCatalog.adopt(copy)),
});

export const revocationsCopyFrame = new FrameKind({
  name: 'KIWI.REVOCATIONS',
  fields: { copy: json<StoredRevocations>() },
  apply({ revocations }, { copy }) {
    if (copy.version > revocations.version) revocations.replaceWith(copy);
  },
});

export const librariesCopyFrame = new FrameKind({
  name: 'KIWI.LIBRARIES',
  fields: {
    version: wholeNumber,
    since: json<number | null>(),
    deleted: json<readonly string[]>(),
    sources: listOf(text, 0),
  },
  apply({ scripts, keyspace, followed, effects }, copy) {
    // The commands of a followed Redis would fail on libraries that it has not sent.
    if (scripts === null || followed.isFollowing) return;
    const { removed, added } = scripts.functions.adopt(copy, keyspace.revision);
    if (!effects.isActive) return;
    effects.beginGroup();
    for (const { name } of removed) effects.add(0, ['FUNCTION', 'DELETE', name]);
    for (const { source } of added) effects.add(0, ['FUNCTION', 'LOAD', source]);
    effects.endGroup();
  },
});
