import { revision } from '@kiwi/keyspace';
import { integerArgumentBetween } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import { rulesUpTo } from './former-rule.ts';

const wrongMemberCount = new CommandError(
  'ERR nummembers must be positive, and match the number of members',
);

export const upToSeventhRevision = rulesUpTo(revision.seventh, {
  // Nothing may follow the members.
  zmovemember: (later) => ({
    handler(context, args, reply) {
      const first = ['nx', 'xx'].includes((args[3] as string).toLowerCase()) ? 6 : 5;
      if (args[first - 2]?.toLowerCase() !== 'members') throw syntaxError;
      const count = args.length - first;
      integerArgumentBetween(
        args[first - 1] as string,
        Math.max(1, count),
        count,
        wrongMemberCount,
      );
      later.handler(context, args, reply);
    },
  }),
});
