// What a process asks the others about their clients. `serveClientTopics` answers.
import { noWords, numbers, oneNumber, oneText, texts, topic } from '@kiwi/rpc';
import type { Words } from '@kiwi/rpc';

/** CLIENT LIST with these filters. Each row is the line of a client. */
export const listClients = topic('clients', texts, oneText);

/** CLIENT KILL with these filters. The row is the number of killed clients. */
export const killClients = topic('kill', texts, oneNumber);

const unblocking: Words<{ id: number; reason: 'error' | 'timeout' }> = {
  encode: ({ id, reason }) => [String(id), reason],
  decode: ([id, reason]) => ({ id: Number(id), reason: reason === 'error' ? 'error' : 'timeout' }),
};
/** CLIENT UNBLOCK. The row is 1 if a wait has ended, and 0 otherwise. */
export const unblockClient = topic('unblock', unblocking, oneNumber);

const pausing: Words<{ mode: 'all' | 'write'; durationMs: number }> = {
  encode: ({ mode, durationMs }) => [mode, String(durationMs)],
  decode: ([mode, durationMs]) => ({
    mode: mode === 'all' ? 'all' : 'write',
    durationMs: Number(durationMs) || 0,
  }),
};
/** CLIENT PAUSE. The receiver answers once its writes in flight have ended. */
export const pauseClients = topic('pause', pausing, noWords);

export const unpauseClients = topic('unpause', noWords, noWords);

const keyInDatabase: Words<{ db: number; key: string }> = {
  encode: ({ db, key }) => [String(db), key],
  decode: ([db, key = '']) => ({ db: Number(db), key }),
};
/** The row says when a client of the receiver last used the key. */
export const lastAccess = topic('accessed', keyInDatabase, oneNumber);

/** The clients with these ids want the receiver's lines of MONITOR. */
export const addMonitors = topic('monitor', numbers, noWords);

/**
 * What a relay tells the process of a client. Between `open` and `close`, the client relies on the
 * relay. `invalidate` carries keys as JSON, and `line` a line of MONITOR.
 */
export interface RelayEvent {
  readonly type: 'open' | 'close' | 'invalidate' | 'line';
  /** The id of the client. */
  readonly target: number;
  readonly text: string;
}

const relayBatch: Words<{ name: string; events: readonly RelayEvent[] }> = {
  encode: ({ name, events }) => [
    name,
    ...events.flatMap(({ type, target, text }) => [type, String(target), text]),
  ],
  decode([name = '', ...words]) {
    const events: RelayEvent[] = [];
    for (let at = 0; at + 2 < words.length; at += 3) {
      const [type, target, text] = words.slice(at, at + 3) as [RelayEvent['type'], string, string];
      events.push({ type, target: Number(target), text });
    }
    return { name, events };
  },
};
/** Delivers the events of a `Relay`, and renews its lease. The row has the lost targets. */
export const relayEvents = topic('relay', relayBatch, numbers);

/** A request to the receiver's `Extension`, which encodes it and its answer by itself. */
export const askExtension = topic('extension', oneText, oneText);
