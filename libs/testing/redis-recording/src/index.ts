export { OracleServer } from './oracle-server.ts';
export { Recording } from './recording.ts';
export {
  everyRedis,
  followedRedis,
  followedRelease,
  isAmong,
  isKnownTo,
  newestRedis,
  newestValkey,
} from './releases.ts';
export type { RedisProgram, Releases } from './releases.ts';
export { referenceOf, script, scripts, scriptsFor } from './script.ts';
export type { Script } from './script.ts';
export { ClientSubject } from './subject.ts';
export type { Subject } from './subject.ts';
