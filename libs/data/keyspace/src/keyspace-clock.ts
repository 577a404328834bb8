/**
 * The time that commands see. The state machine sets it, and every database reads it. All times are
 * Unix milliseconds.
 */
export class KeyspaceClock {
  /**
   * The clock of the running command: the entry's timestamp for a write, the leader's clock for a
   * read.
   */
  nowMs = 0;

  /** The timestamp of the last applied log entry. */
  appliedMs = 0;

  /**
   * Set when a read hid a key because of a deadline after `appliedMs`. The log does not say yet
   * that the key expired, so a node with a slower clock could still show it. The caller requests a
   * clock tick from the log and runs the read again before it answers. Whoever runs commands resets
   * the flag.
   */
  tickWanted = false;

  /**
   * Whether keys and fields remain visible after their deadline. This is so while the running
   * command comes from a Redis that the cluster follows: only that Redis decides when they end.
   */
  keepsExpired = false;

  /**
   * The number of TTLs that keys, fields and tokens have got in the running entry. The entry may
   * delete as many expired ones. Whoever runs entries resets it.
   */
  ttlsSet = 0;

  /** The timestamp of the last entry that has deleted expired data since this node started. */
  lastExpiryMs = 0;
}
