import { isLoopback } from '@kiwi/cluster-config';
import type { Configuration, ServerConfiguration } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';

/** The parts of `ServerContext` that say who is served. */
export interface Served {
  readonly access: { readonly defaultUser: { readonly isOpen: boolean } };
  readonly settings: { readonly protectedMode: boolean };
}

/** The hosts on which the main port listens. */
export function mainBindings({ binding, extraBindings }: ServerConfiguration): readonly string[] {
  return [binding, ...extraBindings.map((host) => host.replace(/^-/, ''))];
}

/** Says at the start whom a node without a password serves. */
export function reportProtection(
  { server }: Configuration,
  { access: users, settings }: Served,
  logger: Logger,
): void {
  const bindings = [...mainBindings(server), server.raftBinding, server.adminBinding].filter(
    Boolean,
  );
  if (!settings.protectedMode || !users.defaultUser.isOpen || bindings.every(isLoopback)) return;
  logger.info(
    'There is no password, so this node serves only clients on its own machine (protected mode). ' +
      'Set server.requirepass to serve others.',
  );
}
