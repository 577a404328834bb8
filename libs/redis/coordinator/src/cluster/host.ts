import type { Logger } from '@kiwi/kernel';
import type { Incarnation, KeyspaceView, StateView } from '@kiwi/state-machine';
import type { Turn } from '../turn.ts';
import type { Consensus } from './consensus.ts';
import type { LogFeatures } from './log-features.ts';
import type { PeerChannel } from './peer-channel.ts';
import type { ServerFacts } from './server-facts.ts';

import type { Clock } from '@kiwi/raft-core';

interface Shared {
  readonly clock: Clock;
  readonly run: Incarnation;
  readonly serialsFrom?: number | undefined;
  readonly keyspace: KeyspaceView;
  readonly stateMachine: StateView;
  readonly consensus: Consensus;
  readonly logFeatures: LogFeatures;
  readonly peers: PeerChannel;
  readonly server: () => ServerFacts;
  readonly turn: Turn;
  readonly logger: Logger;
}

/** What a part of the coordinator uses of the things that all parts share. */
export type Host<Name extends keyof Shared> = Pick<Shared, Name>;
