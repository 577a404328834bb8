import { newestRedis } from '../common/environment.mjs';
import { profilingVariables } from '../common/profile.mjs';
import { Server } from '../common/server.mjs';

const durable = ['--save', '', '--appendonly', 'yes', '--appendfsync', 'always'];

/** The servers to compare, this Kiwi first. Each has a name and creates its `Server`. */
export function contestantsOf(options) {
  const { tuned, nodeFlags, against } = options;
  const kiwi = (port, directory) => {
    const variables = options.profile ? profilingVariables(directory) : {};
    return Server.kiwi(port, directory, nodeFlags, { tuned, variables });
  };
  const all = [{ name: 'Kiwi', create: kiwi }];
  if (!options['without-redis']) {
    const { program, version } = newestRedis();
    const create = (port, directory) => Server.program(program, port, directory, durable);
    all.push({ name: `Redis ${version}`, isRedis: true, create });
  }
  if (against !== null) {
    const launch = { tuned, checkout: against };
    const create = (port, directory) => Server.kiwi(port, directory, nodeFlags, launch);
    all.push({ name: 'other Kiwi', create });
  }
  return all;
}
