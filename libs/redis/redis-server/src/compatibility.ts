import type { Services } from './session/server-context.ts';

/** What a node says about itself to clients, which choose their commands by it. */
export interface Announcement {
  readonly version: string;
  readonly modules: readonly { readonly name: string; readonly version: number }[];
}

/**
 * Clients take 8.4 as the sign of DELEX and conditional SET. A later release would promise HOTKEYS
 * and arrays. JSON and Bloom filters are built in, but clients look for Redis's modules.
 */
const withoutSearch: Announcement = {
  version: '8.4.0',
  modules: [
    { name: 'ReJSON', version: 80400 },
    { name: 'bf', version: 80400 },
  ],
};

const withSearch: Announcement = {
  ...withoutSearch,
  modules: [...withoutSearch.modules, { name: 'search', version: 80400 }],
};

export function announcementOf({ extension }: Services<'extension'>): Announcement {
  return extension === null ? withoutSearch : withSearch;
}
