export type { SearchPace } from './calls/slices.ts';
export { searchCommands } from './commands/search-commands.ts';
export { searchExtension } from './node-search.ts';
