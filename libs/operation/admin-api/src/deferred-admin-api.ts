import type { Duplex } from 'node:stream';
import { createAdminApi } from './create-admin-api.ts';
import type { AdminApi, AdminApiOptions } from './create-admin-api.ts';

/** The admin API for connections that are accepted elsewhere. */
export type AttachedAdminApi = Omit<AdminApi, 'listen'>;

/**
 * Creates the HTTP server only for its first connection. That saves much of the start of a node,
 * and many nodes never get such a connection.
 */
export function deferredAdminApi(options: AdminApiOptions): AttachedAdminApi {
  let created: Promise<AdminApi> | null = null;
  let isClosed = false;
  const serve = (socket: Duplex, attach: (api: AdminApi) => void): void => {
    if (isClosed) return void socket.destroy();
    // The client may reset the connection before the server listens for that.
    socket.on('error', () => undefined);
    created ??= createAdminApi(options);
    void created.then((api) => socket.destroyed || attach(api));
  };
  return {
    attach: (socket) => serve(socket, (api) => api.attach(socket)),
    attachProbe: (socket, message) => serve(socket, (api) => api.attachProbe(socket, message)),
    async close() {
      isClosed = true;
      await (await created)?.close();
    },
  };
}
