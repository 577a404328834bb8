import type { ConfigChange } from '../../config-file.ts';
import type { ServerContext } from '../../session/server-context.ts';
import { configAdmin } from './config-command.ts';
import type { SessionCommand } from '../session-command.ts';
import { configParameters } from './config-parameters.ts';

export const configRewrite: SessionCommand = {
  ...configAdmin,
  name: 'config|rewrite',
  arity: 2,
  since: '2.8.0',
  summary:
    'Writes the parameters changed by CONFIG SET to the configuration file and keeps its comments.',
  complexity: 'O(1)',
  tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
  barrier: true,
  run(session) {
    const { context, reply } = session;
    const { settings, configFile, setParameters, logger } = context;
    if (settings.configFile === '' || configFile === null) {
      reply.error('ERR The server is running without a config file');
      return;
    }
    const names = [...setParameters];
    session.replyLater(
      configFile.rewrite(names.map((name) => changeOf(context, name))).then(
        () => (to) => {
          for (const name of names) setParameters.delete(name);
          logger.info('config_rewritten', { file: settings.configFile, parameters: names });
          to.ok();
        },
        (error: unknown) => (to) => {
          const { message } = error as { message?: unknown };
          to.error(
            `ERR Rewriting config file: ${String(message).replaceAll(/\s*[\r\n]+\s*/g, ' ')}`,
          );
        },
      ),
    );
  },
};

function changeOf(context: ServerContext, name: string): ConfigChange {
  const parameter = configParameters.find((one) => one.name === name);
  // The engine's strings hold bytes; the file contains text.
  const value = Buffer.from(parameter?.get(context) ?? '', 'latin1').toString('utf8');
  return { name, value };
}
