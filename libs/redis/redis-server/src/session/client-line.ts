import type { Session } from './session.ts';

/** Describes a client as in CLIENT LIST and CLIENT INFO (Redis documentation, CLIENT LIST). */
export function clientLine(session: Session): string {
  const { subscriptions } = session;
  const now = session.context.clock.wallClock();
  const fields: readonly (readonly [string, string | number])[] = [
    ['id', session.id],
    ['addr', session.address],
    ['laddr', session.localAddress],
    ['fd', session.id],
    ['name', session.attributes.name],
    ['age', Math.floor((now - session.createdMs) / 1000)],
    ['idle', Math.floor((now - session.traffic.lastInputMs) / 1000)],
    ['flags', clientFlags(session)],
    ['db', session.db],
    ['sub', subscriptions.count('channel')],
    ['psub', subscriptions.count('pattern')],
    ['ssub', subscriptions.count('shard')],
    ['multi', session.transactions.length],
    ['watch', session.transactions.watchedKeys],
    ['qbuf', session.queryBufferBytes],
    ['qbuf-free', 0],
    ['argv-mem', 0],
    ['multi-mem', session.transactions.bytes],
    ['rbs', 0],
    ['rbp', 0],
    ['obl', session.outputBufferBytes],
    ['oll', 0],
    ['omem', session.outputBufferBytes],
    ['tot-mem', session.queryBufferBytes + session.outputBufferBytes],
    ['events', 'r'],
    ['cmd', session.traffic.lastCommand],
    ['user', session.access.user.name],
    ['redir', session.tracking?.options.redirect ?? -1],
    ['resp', session.reply.protocol],
    ['lib-name', session.attributes.libraryName],
    ['lib-ver', session.attributes.libraryVersion],
    ['tot-net-in', session.traffic.bytesIn],
    // The reply to a pop may be held for a turn, but its command has ended.
    [
      'tot-net-out',
      session.traffic.bytesOut + (session.wait.hasPopReply ? session.reply.length : 0),
    ],
    ['tot-cmds', finishedCommands(session)],
    ['capa', session.attributes.followsRedirects ? 'r' : ''],
  ];
  return fields.map(([name, value]) => `${name}=${value}`).join(' ');
}

/** A command that waits has been counted, unless it is held back before its start. */
function finishedCommands({ traffic, gate, waitsForClient }: Session): number {
  const isHeld = gate.barrier === 'clientPause' || gate.barrier === 'shutdown';
  return Math.max(0, traffic.commands - Number(waitsForClient && !isHeld));
}

/** Redis's letters in Redis's order. */
export function clientFlags(session: Session): string {
  const letters: readonly (readonly [string, boolean])[] = [
    ['O', session.isMonitor],
    ['S', session.isReplica],
    ['P', session.subscriptions.isActive],
    ['x', session.transactions.isOpen],
    ['b', session.waitsForClient],
    ['t', session.tracking !== null],
    ['R', session.tracking?.isRedirectionBroken === true],
    ['B', session.tracking !== null && session.tracking.options.prefixes !== null],
    ['U', session.unixSocket !== null],
    ['r', session.attributes.readOnly],
    ['e', session.attributes.noEvict],
    ['T', session.attributes.noTouch],
  ];
  const flags = letters.map(([letter, isSet]) => (isSet ? letter : '')).join('');
  return flags === '' ? 'N' : flags;
}
