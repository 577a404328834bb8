import type { NodeId, RaftEvent, RaftMessage, RequestId } from '@kiwi/raft-core';
import type { CounterPeaks } from '../age/cluster-age.ts';
import type { InvariantChecker } from '../check/invariant-checker.ts';
import type { NetworkWire } from '../network/simulated-network.ts';
import type { NodeAction, NodeWorld } from '../node/node-options.ts';
import type { VirtualTime } from '../time/virtual-time.ts';
import { describeMessage, describeSnapshot, messageNumber } from '../trace/descriptions.ts';
import type { Trace } from '../trace/trace.ts';

/** What can be scheduled in a cluster. */
export type WorldAction =
  /** This action belongs to one run of a node's process. */
  | {
      readonly type: 'node';
      readonly node: number;
      readonly incarnation: number;
      readonly action: NodeAction;
    }
  /** From the network, for whichever run of the node is current by then. */
  | { readonly type: 'event'; readonly node: number; readonly event: RaftEvent }
  | { readonly type: 'call'; readonly run: () => void };

/** Describes the action in one readable line. */
function describeAction(action: NodeAction): string {
  if (action.type === 'snapshot') return action.what;
  return action.type === 'step' ? describeEvent(action.event) : action.type;
}

/** A number that differs between actions with any relevant difference. */
function actionNumber(action: NodeAction): number {
  if (action.type === 'snapshot') return action.what.length;
  if (action.type !== 'step') return action.type.length;
  const { event } = action;
  switch (event.type) {
    case 'message':
      return messageNumber(event.message);
    case 'persisted':
    case 'writeFailed':
      return event.ticket;
    case 'entriesLoaded':
      return event.entries.length;
    case 'snapshotSaved':
      return event.index * 31 + event.compactTo;
    case 'snapshotLoaded':
    case 'snapshotStored':
      return event.transfer * 31 + event.sequence;
    case 'snapshotInstalled':
      return event.transfer * 31 + event.snapshot.index;
    default:
      return event.type.length;
  }
}

function describeEvent(event: RaftEvent): string {
  switch (event.type) {
    case 'message':
      return `from ${event.from}: ${describeMessage(event.message)}`;
    case 'persisted':
    case 'writeFailed':
      return `${event.type} #${event.ticket}`;
    case 'entriesLoaded':
      return `entriesLoaded ${event.entries.length} for ${event.peer}`;
    case 'applied':
      return `applied ${event.index}`;
    case 'snapshotSaved':
      return `snapshotSaved ${event.index}, compact to ${event.compactTo}`;
    case 'snapshotLoaded': {
      const { peer, transfer, sequence, loaded } = event;
      const what = loaded === null ? 'nothing' : `of ${describeSnapshot(loaded.snapshot)}`;
      return `snapshotLoaded ${transfer}.${sequence} for ${peer}: ${what}`;
    }
    case 'snapshotStored': {
      const { from, transfer, sequence, stored } = event;
      return `snapshotStored ${transfer}.${sequence} from ${from}: ${stored ? 'ok' : 'refused'}`;
    }
    case 'snapshotInstalled':
      return `snapshotInstalled ${describeSnapshot(event.snapshot)} from ${event.from}`;
    case 'peerClosed':
    case 'peerUnreachable':
    case 'peerBusy':
    case 'peerAwaits':
      return `${event.type} ${event.peer}`;
    case 'propose':
      return `propose ${event.id}: ${event.data.length} entries`;
    case 'readIndex':
    case 'transferLeadership':
    case 'changeMembership':
      return `${event.type} ${event.id}`;
    case 'tick':
      return `tick ${event.now}`;
  }
}

/** Records the next event in the trace. */
export function traceAction(trace: Trace, nowMs: number, action: WorldAction): void {
  if (action.type === 'call') {
    trace.record(0, nowMs, 0, 0);
    return;
  }
  const inner = action.type === 'node' ? action.action : ({ ...action, type: 'step' } as const);
  trace.record(action.type === 'node' ? 1 : 2, nowMs, action.node, actionNumber(inner));
  if (!trace.keepsText) return;
  trace.text(`${nowMs.toFixed(3)} n${action.node + 1} <- ${describeAction(inner)}`);
}

type WorldTime = VirtualTime<WorldAction>;

/** What the network can see of the cluster. */
export function networkWire(time: WorldTime): NetworkWire {
  const schedule = (delayMs: number, node: number, event: RaftEvent): void =>
    time.schedule(delayMs, { type: 'event', node, event });
  return {
    get nowMs() {
      return time.now;
    },
    deliver: (delayMs, from, to, message) =>
      schedule(delayMs, to, { type: 'message', from: `n${from + 1}`, message }),
    notice: (delayMs, at, peer, type) => schedule(delayMs, at, { type, peer: `n${peer + 1}` }),
  };
}

interface NodeSurroundings {
  readonly time: WorldTime;
  readonly trace: Trace;
  readonly checker: InvariantChecker;
  readonly peaks: CounterPeaks;
  incarnationOf(node: number): number;
  send(from: number, to: NodeId, message: RaftMessage): void;
  die(node: number): void;
  startOver(node: number): void;
  newRequestId(): RequestId;
}

/** What a node can see of the cluster. */
export function nodeWorld(around: NodeSurroundings): NodeWorld {
  const { time, trace, checker, peaks, send, die, startOver, newRequestId } = around;
  return {
    get nowMs() {
      return time.now;
    },
    checker,
    peaks,
    send,
    die,
    startOver,
    newRequestId,
    schedule: (delayMs, node, action) => {
      const incarnation = around.incarnationOf(node);
      time.schedule(delayMs, { type: 'node', node, incarnation, action });
    },
    note: (node, kind, value, text) => {
      trace.record(kind, time.now, node, value);
      if (trace.keepsText) trace.text(`${time.now.toFixed(3)} n${node + 1}   ${text()}`);
    },
  };
}
