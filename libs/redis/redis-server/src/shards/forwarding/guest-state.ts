import { describedUser } from '@kiwi/state-machine';
import { countedShareOf } from '../../commands/pubsub/counted-share.ts';
import type { Session } from '../../session/session.ts';
import { encodeRequest, guestRequest } from '../guest/guest-protocol.ts';
import type { GuestState } from '../guest/guest-protocol.ts';

/**
 * The request that gives a guest the state of its client's connection.
 * @param listens whether the guest reports changed keys and the commands of others
 * @param keepsOrder whether the caller reads the notices about the order of messages
 */
export function stateRequest(session: Session, listens: boolean, keepsOrder = true): string {
  const { address, name, db, readOnly, noTouch, tracking } = session;
  const state: GuestState = {
    ...{ address, name, db, readOnly, noTouch },
    user: describedUser(session.access.user),
    protocol: session.reply.protocol,
    reportsWaits: true,
    keepsOrder,
    countedShare: countedShareOf(session),
    answersProbes: true,
    isMonitor: listens && session.isMonitor,
    tracking: listens && tracking !== null ? tracking.options : null,
  };
  return encodeRequest(guestRequest.state, JSON.stringify(state));
}
