import { fieldsClause, shortCount } from '../hash/field-expiry/field-arguments.ts';
import type { fieldGrammar } from '../hash/field-expiry/field-arguments.ts';
import { countNotGreater, expireHandler, isCondition } from '../hash/field-expiry/hexpire.ts';
import { getex } from '../hash/field-expiry/hgetex.ts';
import { setex } from '../hash/field-expiry/hsetex.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandHandler, DataCommand } from '../table/command.ts';

const grammar: typeof fieldGrammar = {
  items(args, at, width, wrongCount) {
    if (at + 1 + width >= args.length) throw wrongCount;
    if (width * shortCount(args[at + 1] as string) !== args.length - at - 2) throw wrongCount;
    return args.slice(at + 2);
  },
  unknown: (text) => new CommandError(`ERR unknown argument: ${text.split('\0', 1).join('')}`),
};

/** Up to the third revision, a handler expects its fields last, and has the errors of Redis 7.4. */
export function expectingFieldsLast({ name }: DataCommand): CommandHandler {
  if (name === 'hgetex') return (context, args, reply) => getex(context, args, reply, grammar);
  if (name === 'hsetex') return (context, args, reply) => setex(context, args, reply, grammar);
  return expireHandler(name, (args) => {
    const option = (args[3] as string).toLowerCase();
    const condition = isCondition(option) ? option : null;
    return { condition, fields: fieldsClause(args, condition === null ? 3 : 4, countNotGreater) };
  });
}
