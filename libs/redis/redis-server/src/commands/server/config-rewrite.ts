import { messageOf } from '@kiwi/kernel';
import { empty, rpc } from '@kiwi/rpc';
import { othersInScope } from '../../session/ask-others.ts';
import { catchUpBriefly, mayLag } from '../../session/lagging.ts';
import type { ServerContext } from '../../session/server-context.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import type { ConfigChange } from '../../settings.ts';
import { administrative } from '../definitions.ts';
import { parametersOf } from './config-parameters.ts';

/** The receiver executes CONFIG REWRITE for the file of its machine. */
const rewriteConfig = rpc('rewriteConfig', empty, empty);

const noFile = 'The server is running without a config file';

export const rewrite: SessionCommand = {
  ...administrative,
  name: 'config|rewrite',
  arity: 2,
  since: '2.8.0',
  summary:
    'Writes the parameters changed by CONFIG SET to the file of each node, and keeps its comments.',
  tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
  barrier: true,
  run(session) {
    const { context, reply } = session;
    if (context.settings.configFile === '' || context.configFile === null)
      return reply.error(`ERR ${noFile}`);
    session.replyLater(
      rewriteAll(session).then((failure) => (to) => {
        if (failure === null) to.ok();
        else to.error(failure.replaceAll(/\s*[\r\n]+\s*/g, ' '));
      }),
    );
  },
};

export function serveRewrite(context: ServerContext): void {
  context.sessions.processes.serve(rewriteConfig, () => rewriteHere(context));
}

/** Resolves with an error line or null. */
async function rewriteAll(session: Session): Promise<string | null> {
  const { processes } = session.context.sessions;
  // The processes of a machine share its file.
  const nodes = othersInScope(session).filter(
    ({ machine, shard }) => shard === 0 && machine !== processes.self.machine,
  );
  try {
    await rewriteHere(session.context);
  } catch (error) {
    return `ERR Rewriting config file: ${messageOf(error)}`;
  }
  const { missing } = await processes.gather(rewriteConfig, null, nodes);
  const faults = missing.map(
    ({ process, error }) => `node ${process.machine} (${messageOf(error)})`,
  );
  if (faults.length === 0) return null;
  return `INDETERMINATE The rewrite has missed ${faults.join(', ')}. The other files are rewritten`;
}

async function rewriteHere(context: ServerContext): Promise<void> {
  const { settings, configFile, setParameters, parameters, logger } = context;
  if (settings.configFile === '' || configFile === null) throw new Error(noFile);
  if (mayLag(context)) await catchUpBriefly(context);
  const names = [...new Set([...setParameters, ...parameters.changedNames])];
  const written = { ...settings };
  await configFile.rewrite(names.map((name) => changeOf(context, name)));
  for (const name of names) setParameters.delete(name);
  parameters.configured.rewritten(names, written);
  logger.info('config_rewritten', { file: settings.configFile, parameters: names });
}

function changeOf(context: ServerContext, name: string): ConfigChange {
  const parameter = parametersOf(context).find((one) => one.name === name);
  // The engine's strings hold bytes; the file contains text.
  const value = Buffer.from(parameter?.get(context) ?? '', 'latin1').toString('utf8');
  return { name, value };
}
