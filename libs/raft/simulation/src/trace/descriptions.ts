import type { RaftEffect, RaftMessage, SnapshotMeta } from '@kiwi/raft-core';

/** Describes the message in one readable line. */
export function describeMessage(message: RaftMessage): string {
  const { type, term } = message;
  switch (message.type) {
    case 'preVote':
    case 'vote':
      return `${type} t${term} last=${message.lastLogIndex}@${message.lastLogTerm}`;
    case 'preVoteResponse':
    case 'voteResponse':
      return `${type} t${term} ${message.granted ? 'granted' : 'refused'}`;
    case 'append': {
      const { prevLogIndex, prevLogTerm, entries, commitIndex, syncedIndex } = message;
      const offer = syncedIndex === undefined ? '' : ` synced=${syncedIndex}`;
      return `append t${term} prev=${prevLogIndex}@${prevLogTerm} +${entries.length} commit=${commitIndex}${offer}`;
    }
    case 'appendResponse': {
      const { success, index, hintIndex, hintTerm } = message;
      const outcome = success ? 'ok' : `refused, hint=${hintIndex}@${hintTerm}`;
      return `appendResponse t${term} ${index} ${outcome}`;
    }
    case 'snapshot': {
      const { transfer, sequence, snapshot, chunk } = message;
      const end = chunk.last ? ', the last' : '';
      return `snapshot t${term} ${transfer}.${sequence} of ${describeSnapshot(snapshot)}${end}`;
    }
    case 'snapshotResponse':
      return `snapshotResponse t${term} ${message.transfer}.${message.next} ${message.refused ? 'refused' : 'next'}`;
    case 'heartbeat':
      return `heartbeat t${term} round=${message.round} commit=${message.commitIndex}`;
    case 'heartbeatResponse':
      return `heartbeatResponse t${term} round=${message.round}`;
    case 'readIndex':
      return `readIndex t${term} id=${message.id}`;
    case 'readIndexResponse':
      return `readIndexResponse t${term} id=${message.id} index=${message.index}`;
    case 'timeoutNow':
      return `timeoutNow t${term}`;
  }
}

/** A number that differs between messages with any relevant difference. */
export function messageNumber(message: RaftMessage): number {
  const base = message.term * 31 + message.type.length;
  switch (message.type) {
    case 'preVote':
    case 'vote':
      return (base * 31 + message.lastLogIndex) * 31 + message.lastLogTerm;
    case 'preVoteResponse':
    case 'voteResponse':
      return base * 31 + (message.granted ? 1 : 2);
    case 'append':
      return (
        ((base * 31 + message.prevLogIndex) * 31 + message.entries.length) * 31 +
        message.commitIndex
      );
    case 'appendResponse':
      return (
        ((base * 31 + message.index) * 31 + message.hintIndex) * 31 + (message.success ? 1 : 2)
      );
    case 'snapshot':
      return ((base * 31 + message.transfer) * 31 + message.sequence) * 31 + message.snapshot.index;
    case 'snapshotResponse':
      return ((base * 31 + message.transfer) * 31 + message.next) * 2 + Number(message.refused);
    case 'heartbeat':
      return (base * 31 + message.round) * 31 + message.commitIndex;
    case 'heartbeatResponse':
      return base * 31 + message.round;
    case 'readIndex':
      return base * 31 + message.id;
    case 'readIndexResponse':
      return (base * 31 + message.id) * 31 + (message.index ?? -1);
    case 'timeoutNow':
      return base;
  }
}

/** Describes the state and the members of a snapshot. */
export function describeSnapshot({ index, term, membership }: SnapshotMeta): string {
  return `${index}@${term} (members of ${membership.index})`;
}

/** Describes the effect in one readable line. */
export function describeEffect(effect: RaftEffect): string {
  switch (effect.type) {
    case 'persist': {
      const { ticket, hardState, reset, truncateFrom, entries } = effect;
      const state =
        hardState === null
          ? ''
          : ` term=${hardState.term} vote=${hardState.votedFor} commit=${hardState.commitIndex}`;
      const gone = reset === null ? '' : ` reset=${describeSnapshot(reset)}`;
      const cut = truncateFrom === null ? '' : ` truncateFrom=${truncateFrom}`;
      const written = entries.map((entry) => `${entry.index}@${entry.term}`).join(',');
      return `persist #${ticket}${state}${gone}${cut} [${written}]`;
    }
    case 'send': {
      const after = effect.after === null ? '' : ` after #${effect.after}`;
      return `send ${effect.to}${after}: ${describeMessage(effect.message)}`;
    }
    case 'commit':
      return `commit ${effect.index}`;
    case 'loadEntries':
      return `loadEntries ${effect.from}..${effect.to} for ${effect.peer}`;
    case 'compact':
      return `compact ${effect.index}@${effect.term}`;
    case 'loadSnapshot':
      return `loadSnapshot ${effect.transfer}.${effect.sequence} for ${effect.peer}`;
    case 'endSnapshot':
      return `endSnapshot ${effect.transfer} for ${effect.peer}`;
    case 'storeSnapshot': {
      const { from, transfer, sequence, snapshot } = effect;
      return `storeSnapshot ${transfer}.${sequence} of ${describeSnapshot(snapshot)} from ${from}`;
    }
    case 'respond':
      return `respond ${effect.id}: ${JSON.stringify(effect.result)}`;
    case 'notify':
      return `notify ${JSON.stringify(effect.notification)}`;
  }
}

/** A number that differs between effects with any relevant difference. */
export function effectNumber(effect: RaftEffect): number {
  switch (effect.type) {
    case 'persist':
      return (
        ((effect.ticket * 31 + effect.entries.length) * 31 + (effect.truncateFrom ?? 0)) * 31 +
        (effect.hardState?.term ?? 0) +
        (effect.reset?.index ?? 0) * 37
      );
    case 'send':
      return messageNumber(effect.message) * 31 + (effect.after ?? 0);
    case 'commit':
      return effect.index;
    case 'loadEntries':
      return effect.from * 31 + effect.to;
    case 'compact':
      return effect.index;
    case 'loadSnapshot':
    case 'storeSnapshot':
      return effect.transfer * 31 + effect.sequence;
    case 'endSnapshot':
      return effect.transfer;
    case 'respond':
      return effect.id * 31 + effect.result.type.length;
    case 'notify':
      return effect.notification.type.length;
  }
}
