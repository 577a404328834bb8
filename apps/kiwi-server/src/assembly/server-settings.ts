import { resolve } from 'node:path';
import type { Configuration } from '@kiwi/cluster-config';
import { clientsAllowedBy } from '@kiwi/process-limits';
import { messageBytesCeiling } from '@kiwi/raft-transport';
import { defaultSettings, parseParameters } from '@kiwi/redis-server';
import type { ServerSettings } from '@kiwi/redis-server';

/** For the entry's header and the SELECT before a command. */
const entrySlackBytes = 1024;

const bytesOf = (text: string): string => Buffer.from(text, 'utf8').toString('latin1');

/** The initial values of the settings that CONFIG SET may change. */
export function serverSettings(
  configuration: Configuration,
  openFilesLimit: number,
): ServerSettings {
  const { server, tls, raft, file, dataDirectory } = configuration;
  const clientsMax = clientsAllowedBy(openFilesLimit);
  const settings: ServerSettings = {
    ...defaultSettings,
    port: server.port,
    bind: [server.binding, ...server.extraBindings].join(' '),
    unixSocket: server.unixSocket,
    unixSocketPermissions: server.unixSocketPermissions,
    readonlyMaxAgeMs: server.readonlyMaxAgeMs,
    enableDebugCommand: server.enableDebugCommand,
    configFile: file === null ? '' : resolve(file),
    dataDirectory: resolve(dataDirectory),
    // Passwords and names are bytes, as clients send them.
    requirepass: bytesOf(server.requirepass),
    masterauth: bytesOf(server.masterauth),
    masteruser: bytesOf(server.masteruser),
    skipUnsupported: server.skipUnsupported,
    sentinelName: bytesOf(server.sentinelName),
    users: server.users.map((words) => words.map(bytesOf)),
    aclPubsubDefault: server.aclPubsubDefault,
    renamedCommands: server.renamedCommands.map(([from, to]) => [from, bytesOf(to)]),
    tls: {
      certificate: bytesOf(tls.certificate),
      key: bytesOf(tls.key),
      ca: bytesOf(tls.ca),
      port: tls.port,
    },
    tlsReplication: tls.replication,
    protectedMode: server.protectedMode === 'yes',
    aclFile: server.aclFile === '' ? '' : resolve(server.aclFile),
    maxclients: Math.min(server.maxclients, clientsMax),
    clientsMax,
    bulkBytesMax: server.protoMaxBulkBytes,
    // An entry is sent to other nodes as one message, and could never be replicated if it did not
    // fit. A command may join a batch that is not full yet, so both together must fit.
    commandBytesMax: messageBytesCeiling - raft.entryBytesMax - entrySlackBytes,
    queryBufferBytesMax: server.queryBufferBytesMax,
    outputLimits: {
      ...defaultSettings.outputLimits,
      normal: { hardBytes: server.outputBufferBytesMax, softBytes: 0, softS: 0 },
    },
    storageMemoryBytes: configuration.storage.memoryBytes,
    maxmemoryBytes: server.maxmemoryBytes,
    maxmemoryPolicy: server.maxmemoryPolicy as ServerSettings['maxmemoryPolicy'],
    maxmemorySamples: server.maxmemorySamples,
    lfuLogFactor: server.lfuLogFactor,
    lfuDecayTimeMinutes: server.lfuDecayTimeMinutes,
    tcpKeepaliveS: server.tcpKeepaliveS,
    mode: server.mode,
    crossSlot: server.crossSlot,
  };
  return { ...settings, ...parseParameters(configuration.parameters, settings).settings };
}
