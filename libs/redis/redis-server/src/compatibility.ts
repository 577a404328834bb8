import type { ServerContext } from './session/server-context.ts';

/** The release of Redis whose replies and error texts Kiwi follows where releases differ. */
const redisVersion = '7.2.4';

/** What a node says about itself to clients, which choose their commands by it. */
export interface Announcement {
  readonly version: string;
  readonly modules: readonly { readonly name: string; readonly version: number }[];
}

/**
 * Clients take 8.4 as the sign of DELEX and conditional SET. A later release would promise HOTKEYS
 * and arrays. JSON and Bloom filters are built in, but clients look for Redis's modules.
 */
const upgraded: Announcement = {
  version: '8.4.0',
  modules: [
    { name: 'ReJSON', version: 80400 },
    { name: 'bf', version: 80400 },
  ],
};

const withSearch: Announcement = {
  ...upgraded,
  modules: [...upgraded.modules, { name: 'search', version: 80400 }],
};

const upgrading: Announcement = { version: redisVersion, modules: [] };

/** A node announces the newer commands only when its cluster accepts them. */
export function announcementOf({ coordinator, extension }: ServerContext): Announcement {
  const { logFeatures } = coordinator;
  if (!logFeatures.isSupported('secondRevision')) return upgrading;
  return extension !== null && logFeatures.isSupported('indexes') ? withSearch : upgraded;
}
