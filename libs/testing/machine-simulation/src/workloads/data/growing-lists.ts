import { checkExactlyOnce } from '../../checks/exactly-once.ts';
import { listModel } from '../../checks/models/list.ts';
import { replyOf } from '../../clients/call.ts';
import type { DataWorkload } from './data-workload.ts';

/** The checks of lists that only grow. Such a list shows every write that took effect, in order. */
export const growingLists: Pick<DataWorkload<readonly string[]>, 'model' | 'readAll' | 'check'> = {
  model: listModel,

  readAll: (client, key) => client.insist(['LRANGE', key, '0', '-1']),

  check({ calls }, last) {
    const writes = calls
      .filter(({ command }) => command[0] === 'RPUSH')
      .flatMap((call) => call.command.slice(2).map((element) => [element, call] as const));
    checkExactlyOnce(new Map(writes), replyOf(last) as string[]);
  },
};
