export {
  AccessCheck,
  denialText,
  denialTextInTransaction,
  detailedDenialText,
  mayReadKey,
} from './check/access-check.ts';
export {
  listingFor,
  permittedPatternsOf,
  seesAllKeys,
  seesKey,
  seesMessage,
} from './check/key-names.ts';
export { categories, commandRuleCheck } from './check/command-rule-check.ts';
export type { Denial, FeedPrefixOf, PrefixCall } from './check/access-check.ts';
export {
  formatUserFile,
  parseUserFile,
  parseUserLines,
  withAllChannels,
} from './file/user-file.ts';
export type { ParsedUserFile } from './file/user-file.ts';
export { hashPassword, User } from './user/user.ts';
export { losesLogin, losesRights } from './user/losses.ts';
export { rulesForTheLog } from './user/rules-for-the-log.ts';
export type { CommandRuleCheck, Selector } from './user/selector.ts';
export type { StoredUser } from './user/user.ts';
export { Users } from './users.ts';
