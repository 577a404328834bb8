import { changeAll } from './changes.ts';
import { isError } from '../is-error.ts';
import { askAll } from './spanning-call.ts';
import type { SpanningCommand } from './spanning-call.ts';

/** A shard that lacks data refuses a takeover. It is asked first, so that no other takes over. */
export const replicaOf: SpanningCommand = async (call) => {
  const { router, args } = call;
  if (!/^no one$/i.test(args.slice(1).join(' '))) return changeAll(call);
  const sections = await askAll({ ...call, args: ['INFO', 'replication'] }, 'read');
  const lacking = sections.findIndex((section) => section.includes('kiwi_master_data_missing'));
  const reply = lacking < 0 ? '' : await router.channels.ask(lacking, 'unrepeatable', args);
  return isError(reply) ? reply : changeAll(call);
};
