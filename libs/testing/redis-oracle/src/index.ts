export { arityScript, oracleCases } from './cases.ts';
export { luaCases } from './cases/lua-cases.ts';
export { OptionCoverage } from './coverage/option-coverage.ts';
export { decodeReply, itemsOf, sameReply } from './compare.ts';
export { intendedDifferences, uncomparedDifferences } from './differences.ts';
export type { ComparisonRule } from './differences.ts';
export { OracleServer } from './oracle-server.ts';
export { recordScript, runAgainstRecording } from './recording/recorded-script.ts';
export { Recording } from './recording/recording.ts';
export { everyRedis, followedRedis, newestRedis } from './redis-programs.ts';
export type { RedisProgram } from './redis-programs.ts';
export {
  randomCommandNames,
  randomCommands,
  randomDatabases,
  randomGroupCommands,
  randomPatternCommands,
  randomWrites,
  stateCommands,
  stateOfKey,
} from './random-commands.ts';
export type { LoggedCommand } from './random-commands.ts';
export { randomLuaCalls, randomScriptedCommands } from './random-lua.ts';
export { followedRelease, isAmong, isKnownTo } from './releases.ts';
export type { Releases } from './releases.ts';
export {
  describeMismatch,
  runCommand,
  runPipelined,
  runScript,
  runScriptPipelined,
} from './run-script.ts';
export type { Mismatch } from './run-script.ts';
export { script } from './script.ts';
export type { Script } from './script.ts';
export { ClientSubject, HandlerSubject } from './subject.ts';
export type { Subject } from './subject.ts';
export { documentedCommands } from './documented-command.ts';
export type { DocumentedCommand } from './documented-command.ts';
