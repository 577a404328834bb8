// A node waits for this command, so it loads only this part of the library.
export { fullSyncCommand } from '@kiwi/migration/full-sync';
