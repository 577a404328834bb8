import { CommandError } from '@kiwi/commands';
import { catchUpBriefly, mayLag } from '../../session/lagging.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { administrative, container, helpCommand } from '../definitions.ts';
import { finishAfter, spreadLogged } from './cluster-config.ts';
import { parametersOf } from './config-parameters.ts';
import { logParameters, setHere } from './config.ts';

/** The options of FT.CONFIG, and their names in CONFIG. */
const options: ReadonlyMap<string, string> = new Map([
  ['DEFAULT_DIALECT', 'search-default-dialect'],
  ['MINPREFIX', 'search-min-prefix'],
  ['ON_TIMEOUT', 'search-on-timeout'],
  ['TIMEOUT', 'search-timeout'],
  ['WORKERS', 'search-workers'],
]);

const common = {
  ...administrative,
  group: 'search',
  categories: [...administrative.categories, 'search'],
  since: '1.0.0',
  barrier: true,
} as const;

function writeOptions({ context, reply }: Session, wanted: string): void {
  const found = [...options].filter(([option]) => wanted === '*' || wanted === option);
  const parameters = parametersOf(context);
  const isMap = reply.protocol === 3;
  if (isMap) reply.map(found.length);
  else reply.array(found.length);
  for (const [option, name] of found) {
    if (!isMap) reply.array(2);
    reply.bulk(option);
    reply.bulk(parameters.find((one) => one.name === name)?.get(context) ?? '');
  }
}

const get: SessionCommand = {
  ...common,
  name: 'ft.config|get',
  syntax: 'option',
  arity: 3,
  summary: 'Returns a parameter of search, or with `*` all of them.',
  deprecated: { since: '8.0.0', replacedBy: '`CONFIG GET`' },
  run(session, args) {
    const write = () => writeOptions(session, (args[2] as string).toUpperCase());
    if (session.transactions.isRunning || !mayLag(session.context)) return write();
    finishAfter(session, get, args, catchUpBriefly(session.context), write);
  },
};

const set: SessionCommand = {
  ...common,
  name: 'ft.config|set',
  flags: [...common.flags, 'no_multi'],
  syntax: 'option value',
  arity: 4,
  logFeature: 'sixthRevision',
  summary: 'Sets a parameter of search for the whole cluster.',
  deprecated: { since: '8.0.0', replacedBy: '`CONFIG SET`' },
  run(session, args) {
    const [, , option = '', value = ''] = args;
    const name = options.get(option.toUpperCase());
    if (name === undefined) {
      const known = [...options.keys()].join(', ');
      throw new CommandError(`ERR Invalid option '${option.slice(0, 128)}'. Kiwi has ${known}`);
    }
    const call = ['CONFIG', 'SET', name, value];
    const { context } = session;
    const logging = logParameters(context, call);
    if (logging === null) setHere(session, call);
    else
      finishAfter(session, set, args, spreadLogged(context, logging), () => setHere(session, call));
  },
};

/** The older names of `CONFIG GET search-…` and `CONFIG SET search-…`. */
export const searchConfig: SessionCommand = container<Session>({
  name: 'ft.config',
  group: 'search',
  since: '1.0.0',
  summary: 'Commands about the parameters of search.',
  subcommands: [
    get,
    set,
    helpCommand(
      { name: 'ft.config', group: 'search', categories: ['slow', 'search'], arity: -2 },
      {
        'GET <option>': 'Return a parameter, or with * all of them.',
        'SET <option> <value>': 'Set DEFAULT_DIALECT or TIMEOUT for the whole cluster.',
      },
    ),
  ],
});
