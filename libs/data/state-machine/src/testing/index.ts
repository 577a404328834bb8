export { randomScript } from './random-scripts.ts';
export { batchEntry, counterDb, randomCommands } from './random-commands.ts';
export { ReferenceHistory, stateMachineOf } from './reference-history.ts';
