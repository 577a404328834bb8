import { ownersOf } from '../../processes/client-ids.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { trackedBytes } from '../../tracking/tracking-table.ts';
import type { TrackingOptions } from '../../tracking/tracking-table.ts';
import { writeTexts } from '../reply-fields.ts';
import { forAll } from './client-command.ts';

const noSuchTarget = 'ERR The client ID you want redirect to does not exist';

const tracking: SessionCommand = {
  ...forAll,
  name: 'client|tracking',
  syntax:
    'status(ON | OFF) [REDIRECT client-id:integer] [PREFIX... prefix] [BCAST] [OPTIN] [OPTOUT] [NOLOOP]',
  arity: -3,
  since: '6.0.0',
  summary: 'Turns notifications about changes of keys that this connection has read on or off.',
  complexity: 'O(1) without prefixes.',
  barrier: true,
  run(session, args) {
    const prepared = prepareTracking(session, args);
    if (typeof prepared === 'function') prepared();
    else session.replyLater(prepared);
  },
};

/**
 * Returns the step that changes the tracking and replies. It comes later if another process must
 * confirm the target of REDIRECT.
 */
export function prepareTracking(
  session: Session,
  args: readonly string[],
): (() => void) | Promise<() => void> {
  const { sessions } = session.context;
  const refusal = (line: string) => () => session.reply.error(line);
  const status = (args[2] as string).toLowerCase();
  const options = trackingOptions(session, args);
  if (typeof options === 'string') return refusal(options);
  if (status !== 'on' && status !== 'off') return refusal('ERR syntax error');
  const change = () => {
    if (!session.closed) session.track(status === 'on' ? options : null);
    session.reply.ok();
  };
  const { redirect } = options;
  if (status === 'off' || redirect === 0 || sessions.get(redirect) !== undefined) return change;
  if (session.transactions.isRunning) {
    return refusal('ERR That client is connected to another process. Redirect to it outside MULTI');
  }
  return sessions.redirects.open(redirect).then((found) => {
    if (typeof found === 'string') return refusal(`CLUSTERDOWN ${found}`);
    return found ? change : refusal(noSuchTarget);
  });
}

const caching: SessionCommand = {
  ...forAll,
  name: 'client|caching',
  syntax: 'mode(YES | NO)',
  arity: 3,
  since: '6.0.0',
  summary: 'Decides whether the keys of the next command, or transaction, are tracked.',
  run(session, args) {
    const { reply, tracking: present } = session;
    const mode = (args[2] as string).toLowerCase();
    const choice = present?.options.choice;
    if (present === null) {
      reply.error(
        'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
      );
    } else if (mode === 'yes' && choice !== 'optIn') {
      reply.error('ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.');
    } else if (mode === 'no' && choice !== 'optOut') {
      reply.error('ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.');
    } else if (mode === 'yes' || mode === 'no') {
      present.isCachingGiven = true;
      reply.ok();
    } else reply.error('ERR syntax error');
  },
};

function redirectionOf({ tracking: present }: Session): number {
  return present === null ? -1 : present.options.redirect;
}

const getRedirection: SessionCommand = {
  ...forAll,
  name: 'client|getredir',
  arity: 2,
  since: '6.0.0',
  summary: 'Returns the id of the connection that receives the invalidations of this one.',
  run: (session) => session.reply.integer(redirectionOf(session)),
};

/** Lists the flags in Redis's order. */
function flagsOf({ tracking: present }: Session): readonly string[] {
  if (present === null) return ['off'];
  const { prefixes, choice, noLoop } = present.options;
  const flags: readonly (readonly [string, boolean])[] = [
    ['on', true],
    ['bcast', prefixes !== null],
    ['optin', choice === 'optIn'],
    ['caching-yes', choice === 'optIn' && present.isCachingGiven],
    ['optout', choice === 'optOut'],
    ['caching-no', choice === 'optOut' && present.isCachingGiven],
    ['noloop', noLoop],
    ['broken_redirect', present.isRedirectionBroken],
  ];
  return flags.filter(([, isSet]) => isSet).map(([flag]) => flag);
}

const trackingInfo: SessionCommand = {
  ...forAll,
  name: 'client|trackinginfo',
  arity: 2,
  since: '6.2.0',
  summary: 'Describes what CLIENT TRACKING does for this connection.',
  run(session) {
    const { reply } = session;
    const flags = flagsOf(session);
    const prefixes = session.tracking?.options.prefixes ?? [];
    reply.map(3);
    reply.bulk('flags');
    reply.set(flags.length);
    for (const flag of flags) reply.bulk(flag);
    reply.bulk('redirect');
    reply.integer(redirectionOf(session));
    reply.bulk('prefixes');
    writeTexts(reply, prefixes);
  },
};

export const trackingCommands: readonly SessionCommand[] = [
  caching,
  getRedirection,
  tracking,
  trackingInfo,
];

/** Limited, because every write is compared with every prefix, and every prefix with the others. */
const prefixesMax = 4096;

const switched = (what: string) =>
  `ERR You can't switch ${what} before disabling tracking for this client, and then re-enabling it with a different mode.`;

/** Reads the options after ON or OFF. Returns an error line if they are invalid. */
function trackingOptions(session: Session, args: readonly string[]): TrackingOptions | string {
  let redirect = 0;
  const seen = new Set<string>();
  const prefixes: string[] = [];
  for (let i = 3; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    const value = args[i + 1];
    if (option === 'redirect' && value !== undefined) {
      if (redirect !== 0) return 'ERR A client can only redirect to a single other client';
      const id = redirectArgument(session, value);
      if (typeof id === 'string') return id;
      redirect = id;
      i++;
    } else if (option === 'prefix' && value !== undefined) {
      prefixes.push(value);
      i++;
    } else if (['bcast', 'optin', 'optout', 'noloop'].includes(option)) seen.add(option);
    else return 'ERR syntax error';
  }
  const isOn = (args[2] as string).toLowerCase() === 'on';
  const error = !isOn ? null : conflict(session, seen, prefixes);
  if (error !== null) return error;
  return {
    redirect,
    prefixes: seen.has('bcast') ? prefixes : null,
    choice: seen.has('optin') ? 'optIn' : seen.has('optout') ? 'optOut' : 'all',
    noLoop: seen.has('noloop'),
  };
}

function redirectArgument(session: Session, text: string): number | string {
  if (!/^-?\d{1,19}$/.test(text)) return 'ERR value is not an integer or out of range';
  const id = Number(text);
  const { sessions } = session.context;
  if (sessions.get(id) !== undefined) return id;
  return ownersOf([id], sessions.processes.others).length > 0 ? id : noSuchTarget;
}

/** An error for options that exclude each other or the active ones. Checked only for ON. */
function conflict(session: Session, seen: ReadonlySet<string>, prefixes: string[]): string | null {
  const optIn = seen.has('optin');
  const optOut = seen.has('optout');
  const isBroadcast = seen.has('bcast');
  const present = session.tracking?.options;
  if (!isBroadcast && prefixes.length > 0) {
    return 'ERR PREFIX option requires BCAST mode to be enabled';
  }
  if (present !== undefined && (present.prefixes !== null) !== isBroadcast) {
    return switched('BCAST mode on/off');
  }
  if (isBroadcast && (optIn || optOut)) {
    return 'ERR OPTIN and OPTOUT are not compatible with BCAST';
  }
  if (optIn && optOut) return "ERR You can't specify both OPTIN mode and OPTOUT mode";
  if ((optIn && present?.choice === 'optOut') || (optOut && present?.choice === 'optIn')) {
    return switched('OPTIN/OPTOUT mode');
  }
  const presentPrefixes = present?.prefixes ?? [];
  if (presentPrefixes.length + prefixes.length > prefixesMax) {
    return `ERR a connection may have up to ${prefixesMax} prefixes`;
  }
  if (!isBroadcast) return null;
  const bytes = prefixes.reduce((sum, prefix) => sum + trackedBytes(prefix), 0);
  const { accounts } = session.context.memory;
  return accounts.subscriptions.refusalOf(bytes) ?? collision(prefixes, presentPrefixes);
}

/**
 * The prefixes of one connection must not overlap, because it would be notified twice of the same
 * change.
 */
function collision(prefixes: readonly string[], present: readonly string[]): string | null {
  const overlaps = (a: string, b: string) => a.startsWith(b) || b.startsWith(a);
  const rule = 'Prefixes for a single client must not overlap.';
  for (const [i, prefix] of prefixes.entries()) {
    const existing = present.find((one) => overlaps(one, prefix));
    if (existing !== undefined) {
      return `ERR Prefix '${prefix}' overlaps with an existing prefix '${existing}'. ${rule}`;
    }
    const other = prefixes.slice(i + 1).find((one) => overlaps(one, prefix));
    if (other !== undefined) {
      return `ERR Prefix '${prefix}' overlaps with another provided prefix '${other}'. ${rule}`;
    }
  }
  return null;
}
