/**
 * How a {@link SimulatedNetwork} treats messages on links that are not cut or clogged. Times in
 * virtual ms.
 */
export interface NetworkFaults {
  /** The minimum latency of a message. */
  readonly latencyMinMs: number;
  /** Mean of the exponentially distributed latency added to the minimum. */
  readonly latencyMeanMs: number;
  /**
   * Bulk data (`append`, `appendResponse`) takes this many times as long, so control messages
   * overtake it.
   */
  readonly dataLatencyFactor: number;
  /** Probability that a message is lost. */
  readonly lossRate: number;
  /**
   * Probability that a message arrives a second time, later. A real transport never does this, but
   * a core must tolerate it.
   */
  readonly duplicateRate: number;
  /**
   * If false, messages of one kind on one link keep their order, as the transport contract
   * promises.
   */
  readonly reorder: boolean;
  /** Probability that the sender of a lost message receives `peerUnreachable`. */
  readonly unreachableNoticeRate: number;
  /**
   * Probability that the peers of a crashed node receive `peerClosed`. They do if the process died,
   * but not after a power failure.
   */
  readonly closeNoticeRate: number;
  /**
   * Probability that a partitioned link holds its messages until it heals, as TCP may, instead of
   * losing them.
   */
  readonly holdRate: number;
}

/** A network that delivers everything, in order, within a few milliseconds. */
export const faultlessNetwork: NetworkFaults = {
  latencyMinMs: 0.2,
  latencyMeanMs: 0.3,
  dataLatencyFactor: 1,
  lossRate: 0,
  duplicateRate: 0,
  reorder: false,
  unreachableNoticeRate: 1,
  closeNoticeRate: 1,
  holdRate: 0,
};
