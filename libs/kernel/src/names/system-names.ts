import dns from 'node:dns';
import { isIP } from 'node:net';
import type { LookupFunction } from 'node:net';
import { realClock } from '../world/real-clock.ts';
import { LookupProcess } from './lookup-process.ts';
import { NameResolver } from './name-resolver.ts';
import type { ServiceTarget } from './name-resolver.ts';
import { nameOfHost } from './pinned-host.ts';

/** A look-up that takes longer may be waiting behind others. */
const overdueMs = 250;
const lookupProcess = new LookupProcess();

/** The names as this machine resolves them, with its hosts file and its search domains. */
export const systemNames = new NameResolver({ addresses, targets }, realClock);

/** The options with which a socket or a request of Node.js finds a host through `systemNames`. */
export function dialOptions(host: string): { host: string; lookup: LookupFunction } {
  const lookup: LookupFunction = (_name, { all }, done) => {
    const answer = (found: readonly string[]): void => {
      const [first = ''] = found;
      if (all !== true) return done(null, first, isIP(first));
      done(
        null,
        found.map((address) => ({ address, family: isIP(address) })),
      );
    };
    systemNames.addresses(host).then(answer, (error: Error) => done(error, []));
  };
  return { host: nameOfHost(host), lookup };
}

/** Why a dial failed. Node.js wraps the errors of several addresses in one that has no message. */
export function dialError(error: Error & { readonly errors?: readonly Error[] }): Error {
  return error.errors?.[0] ?? error;
}

/**
 * Node.js runs only two look-ups of a process at a time, on threads that the disk needs too. Two
 * slow names would delay all others, so an overdue look-up moves the work to another process.
 */
async function addresses(name: string): Promise<readonly string[]> {
  if (lookupProcess.isRunning) {
    const found = await lookupProcess.addresses(name);
    if (found === null) throw new Error('the end of the process for look-ups');
    return found;
  }
  return new Promise((resolve, reject) => {
    const cancel = realClock.schedule(overdueMs, () => {
      lookupProcess.addresses(name).then((found) => found && resolve(found), reject);
    });
    dns.lookup(name, { all: true }, (error, found) => {
      cancel();
      if (error === null) resolve(found.map(({ address }) => address));
      else reject(error);
    });
  });
}

/** This query needs no thread. A target without a name says that there is no such service. */
async function targets(serviceName: string): Promise<ServiceTarget[]> {
  return (await dns.promises.resolveSrv(serviceName))
    .filter(({ name }) => name !== '' && name !== '.')
    .sort((a, b) => a.priority - b.priority)
    .map(({ name, port }) => ({ host: name, port }));
}
