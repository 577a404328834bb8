import * as members from '../../scenarios/stories/members.ts';
import * as messages from '../../scenarios/stories/messages.ts';
import * as counts from '../../scenarios/stories/script-counts.ts';
import type { Mutant } from '../mutant.ts';

const server = 'libs/redis/redis-server/src';
const census = `${server}/pubsub/counts/census.ts`;
const inbox = `${server}/pubsub/order/inbox.ts`;
const publisher = `${server}/pubsub/order/publisher.ts`;

/** Mistakes in the counts of subscribers, and in the order of messages. */
export const messageMutants: readonly Mutant[] = [
  {
    name: 'subscription-confirmed-early',
    mistake: 'A subscription is confirmed before the other members count it.',
    scenario: messages.distantSubscriber,
    file: census,
    find: 'if (round > knownRound) return;',
    replace: '',
  },
  {
    name: 'script-counts-from-node',
    mistake: 'Each member gives a script its own counts of subscribers.',
    scenario: counts.replayedCount,
    file: 'libs/data/state-machine/src/scripts/script-engine.ts',
    find: 'this.isLogged() ? logged : this.liveSubscribers',
    replace: 'this.liveSubscribers',
  },
  {
    name: 'script-counts-not-restored',
    mistake: 'A checkpoint forgets the counts of subscribers.',
    scenario: counts.replayedCount,
    file: 'libs/data/state-machine/src/kiwi-state-machine.ts',
    find: 'subscribers: this.subscribers.stored(),',
    replace: 'subscribers: [],',
  },
  {
    name: 'script-counts-behind-confirmation',
    mistake: 'A subscription is confirmed while a script that misses it is in flight.',
    scenario: counts.scriptInFlight,
    file: 'libs/redis/coordinator/src/scripts/scripts-in-flight.ts',
    find: 'this.#last = batch;',
    replace: '',
  },
  {
    name: 'script-counts-drop-with-link',
    mistake: 'Scripts miss a subscriber during a short partition.',
    scenario: counts.lostSubscriber,
    file: census,
    find: ' + this.#others.lost.count(kind, name)',
    replace: '',
  },
  {
    name: 'script-counts-keep-the-dead',
    mistake: 'Scripts count the subscribers of a dead node for ever.',
    scenario: counts.lostSubscriber,
    file: `${server}/pubsub/counts/lost-counts.ts`,
    find: '++peer.ticks >= ticksMax',
    replace: 'false',
  },
  {
    name: 'forwarder-counts-subscribers',
    mistake: 'A subscriber counts in a process without data, and also as a guest.',
    scenario: members.subscriberAtLearner,
    file: census,
    find: 'member.isServing() ? (own[kind].of(name)?.size ?? 0) : 0',
    replace: 'own[kind].of(name)?.size ?? 0',
  },
  {
    name: 'every-master-reports-subscribers',
    mistake: 'Each master reports the subscribers of all slots.',
    scenario: messages.subscribersOfShards,
    file: `${server}/commands/pubsub/counted-share.ts`,
    find: "(context.shards?.index ?? 'all')",
    replace: "'all'",
  },
  {
    name: 'message-passes-other-route',
    mistake: 'A message does not wait for those of its connection on another route.',
    scenario: messages.slowPlainMessage,
    file: inbox,
    find: ' && this.#isDue(queue.at(0) as Held)',
    replace: '',
  },
  {
    name: 'message-gives-up-at-once',
    mistake: 'A message drops those of its connection that are still on their way.',
    scenario: messages.slowPlainMessage,
    file: inbox,
    find: 'isLabel || !this.#owner.ask(name, position)',
    replace: 'true',
  },
  {
    name: 'guest-not-asked',
    mistake: 'A subscriber gives up a message of another shard without asking for it.',
    scenario: messages.slowMessageOfOtherShard,
    file: 'libs/redis/redis-shards/src/forwarding/session-channels.ts',
    find: 'if (channel?.isAccepted !== true) return false;',
    replace: 'return false;',
  },
  {
    name: 'script-passes-due-publish',
    mistake: 'A script does not wait for the plain PUBLISH before it in a pipeline.',
    scenario: messages.plainMessageInPipeline,
    file: `${server}/session/session-publisher.ts`,
    find: '!this.isPlainDue || !this.#mayPublishInLog(command)',
    replace: 'true',
  },
  {
    name: 'late-message-delivered',
    mistake: 'A subscriber gets a message that comes after later ones, or again.',
    scenario: messages.givenUpMessage,
    file: inbox,
    find: 'if (stamp.position <= route.floor) return this.#owner.missed();',
    replace: '',
  },
  {
    name: 'late-message-unnoticed',
    mistake: 'A subscriber stays connected although a late message is dropped.',
    scenario: messages.givenUpMessage,
    file: inbox,
    find: 'route.floor) return this.#owner.missed();',
    replace: 'route.floor) return;',
  },
  {
    name: 'dropped-message-not-resent',
    mistake: 'A member does not send again what a broken link has dropped.',
    scenario: messages.droppedMessages,
    file: `${server}/pubsub/broadcast.ts`,
    find: 'if (!isMissing) return;',
    replace: 'return;',
  },
  {
    name: 'skipped-message-unnoticed',
    mistake: 'A subscriber stays connected through a full sync.',
    scenario: messages.skippedMessages,
    file: `${server}/redis-server.ts`,
    find: 'coordinator.onStateReplaced = () => pubsub.missed();',
    replace: '',
  },
  {
    name: 'lost-guest-unnoticed',
    mistake: 'A subscriber stays connected while no member of a shard delivers to it.',
    scenario: messages.lostGuest,
    file: 'libs/redis/redis-shards/src/forwarding/session-channels.ts',
    find: 'shard < this.network.count && !this.isClosing',
    replace: 'false',
  },
  {
    name: 'unknown-outcome-keeps-label',
    mistake: 'A command with an unknown outcome may still publish after later ones.',
    scenario: messages.messageInDoubt,
    file: publisher,
    find: "if (this.#labelRoute !== '') this.published",
    replace: 'if (false) this.published',
  },
];
