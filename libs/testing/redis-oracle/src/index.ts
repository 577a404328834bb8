export * from '@kiwi/redis-recording';
export { arityScripts, oracleCases } from './cases.ts';
export { luaCases } from './cases/lua-cases.ts';
export { OptionCoverage } from './coverage/option-coverage.ts';
export { decodeReply, itemsOf, withShortestDigits } from './compare.ts';
export { groupsWithoutServer } from './differences.ts';
export { RandomNumbers } from './grammar/random-numbers.ts';
export { recordScript, runAgainstRecording } from './recording/recorded-script.ts';
export {
  forNewestRedis,
  laterSequences,
  randomCommands,
  randomDatabases,
  randomGroupCommands,
  randomLargeCommands,
  randomLuaCalls,
  randomScriptedCommands,
  randomWrites,
  stateCommands,
  stateOfKey,
} from './random-commands.ts';
export type { LoggedCommand } from './random-commands.ts';
export { describeMismatch, runPipelined, runScript, runScriptPipelined } from './run-script.ts';
export type { Mismatch } from './run-script.ts';
export { documentedCommands } from './documented-command.ts';
export { fieldsOf, visibleDataOf } from './visible-data.ts';
