import type { StoredLog } from '../core/stored-state.ts';
import { messageOf, RaftError } from '../errors.ts';
import { CoreDriver } from './core-driver.ts';
import type { DriverHost } from './core-driver.ts';
import { checkComplete, findStateOnDisk } from './found-state.ts';
import type { FoundState } from './found-state.ts';
import { withOwnDirectory } from './raft-node-options.ts';
import type { NodeSettings } from './raft-node-options.ts';
import { RecoveryPause, StorageRecovery, isPermanent } from './storage-recovery.ts';
import { SuspendedReads } from './suspended-reads.ts';
import { TransportPeers } from './transport-peers.ts';

type Phase = 'new' | 'starting' | 'running' | 'suspended' | 'stopped';

type Host = Omit<DriverHost, 'writeFailed' | 'failed'>;

/**
 * Opens and closes a node's storage and transport. After a failed write, it suspends the node, and
 * resumes it with a new driver.
 */
export class Lifecycle {
  #settings: NodeSettings;
  readonly #host: Host;
  readonly #peers: TransportPeers;
  #driver: CoreDriver | null = null;
  #phase: Phase = 'new';
  readonly #pause: RecoveryPause;
  #recovery: StorageRecovery | null = null;
  #suspension: Error | null = null;
  #suspendedReads: SuspendedReads | null = null;
  #failure: Error | null = null;
  #starting: Promise<void> | null = null;
  #stopping: Promise<void> | null = null;

  constructor(settings: NodeSettings, host: Host) {
    const { options, clock, config, storageRetryMs } = settings;
    this.#settings = settings;
    this.#host = host;
    this.#pause = new RecoveryPause(storageRetryMs);
    this.#peers = new TransportPeers({
      id: options.id,
      transport: options.transport,
      clock,
      keepMs: config.electionTimeoutMaxMs * 2,
    });
  }

  get phase(): Phase {
    return this.#phase;
  }
  /** The newest driver, even if it has ended. */
  get driver(): CoreDriver | null {
    return this.#driver;
  }
  get activeDriver(): CoreDriver | null {
    return this.#phase === 'running' ? this.#driver : null;
  }
  get suspension(): Error | null {
    return this.#suspension;
  }
  get failure(): Error | null {
    return this.#failure;
  }
  /** Whether this node is suspended with a state that is current, if it is the only voter. */
  get isSuspendedWithCurrentState(): boolean {
    if (this.#phase !== 'suspended' || this.#driver === null) return false;
    return this.#suspendedReads?.areCurrent(this.#driver.core, this.#driver.stateIndex) === true;
  }

  start(): Promise<void> {
    if (this.#phase !== 'new') {
      return Promise.reject(new RaftError('RAFT_STOPPED', 'a node starts only once'));
    }
    this.#phase = 'starting';
    this.#starting = this.#start();
    return this.#starting;
  }

  async #start(): Promise<void> {
    const { options, isStateOnDisk } = this.#settings;
    const { id, storage, transport, snapshots } = options;
    const stored = await storage.open();
    let driver: CoreDriver;
    try {
      if (storage.claimFor !== undefined) await storage.claimFor(id);
      if (options.ownDirectory === undefined)
        this.#settings = await withOwnDirectory(this.#settings);
      const found = isStateOnDisk
        ? await findStateOnDisk(options, stored)
        : { stored, snapshot: (await snapshots?.store.open()) ?? null, state: null };
      checkComplete(options, found);
      driver = this.#newDriver(found);
      this.#suspendedReads = new SuspendedReads(driver.core);
      await transport.start({
        message: (from, message) => this.#driver?.receive(from, message),
        peerUnreachable: (peer) => this.#driver?.step({ type: 'peerUnreachable', peer }),
        peerClosed: (peer) => this.#driver?.step({ type: 'peerClosed', peer }),
        peerBusy: (peer) => this.#driver?.step({ type: 'peerBusy', peer }),
      });
      this.#peers.follow(driver.core.membership);
    } catch (error) {
      this.#phase = 'stopped';
      await snapshots?.store.close();
      await storage.close();
      throw error;
    }
    this.#phase = 'running';
    driver.begin();
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  /** The error for a request that finds no active driver. */
  notRunning(): RaftError {
    const cause = this.#failure ?? this.#suspension;
    return cause === null || (this.#failure === null && this.#phase === 'stopped')
      ? new RaftError('RAFT_STOPPED', 'the node is not running')
      : new RaftError('RAFT_FAILED', cause.message, { cause });
  }

  #newDriver(found: FoundState): CoreDriver {
    const driver = new CoreDriver(this.#settings, found, {
      ...this.#host,
      notify: (notification) => {
        if (notification.type === 'membership') {
          this.#peers.follow(notification.membership);
          this.#suspendedReads?.follow(notification.membership);
        }
        this.#host.notify(notification);
        if (notification.type !== 'oldCopy') return;
        const text = `${notification.peer} knows that it has held entry ${notification.heldIndex}`;
        this.#fail(new RaftError('RAFT_OLD_COPY', text), 'the storage is an old copy');
      },
      writeFailed: (cause) => this.#writeFailed(cause),
      failed: (cause, what) => this.#fail(cause, what),
    });
    this.#driver = driver;
    return driver;
  }

  #writeFailed(cause: unknown): void {
    const what = 'the storage refused a write';
    const driver = this.activeDriver;
    if (driver === null) return;
    const { clock, options } = this.#settings;
    const { storage } = options;
    if (isPermanent(storage, cause)) {
      this.#fail(cause, what);
      return;
    }
    const error = new RaftError('RAFT_FAILED', `${what}: ${messageOf(cause)}`, { cause });
    this.#phase = 'suspended';
    this.#suspension = error;
    driver.end(error);
    this.#recovery = new StorageRecovery({
      storage,
      clock,
      retryMs: this.#pause.failed(clock.now()),
      idle: () => driver.idle(),
      recovered: (stored) => this.#resume(driver, stored),
      failed: (failure) => this.#fail(failure, 'the storage cannot be opened again'),
    });
    this.#host.notify({ type: 'suspended', error });
  }

  /** Continues with a new core and the current state machine. */
  #resume(ended: CoreDriver, stored: StoredLog): void {
    // A call of the state machine that was in flight may have failed in the meantime.
    if (this.#failure !== null) return;
    let driver: CoreDriver;
    try {
      driver = this.#newDriver(ended.leave(stored));
    } catch (error) {
      this.#fail(error, 'what the storage holds contradicts itself');
      return;
    }
    this.#pause.recovered(this.#settings.clock.now());
    this.#phase = 'running';
    this.#suspension = null;
    this.#recovery = null;
    this.#host.notify({ type: 'resumed' });
    driver.begin();
  }

  #fail(cause: unknown, what: string): void {
    if (this.#failure !== null || this.#phase === 'stopped') return;
    const failure = new RaftError('RAFT_FAILED', `${what}: ${messageOf(cause)}`, { cause });
    this.#failure = failure;
    this.#quiesce(failure);
    this.#host.notify({ type: 'failed', error: failure });
    // Peers see the connection close and need not wait for a time-out.
    this.#settings.options.transport.stop().catch(() => undefined);
  }

  async #stop(): Promise<void> {
    await this.#starting?.catch(() => undefined);
    const opened = this.#driver !== null && (this.#phase !== 'stopped' || this.#failure !== null);
    this.#quiesce(new RaftError('RAFT_STOPPED', 'the node was stopped'));
    if (!opened) return;
    const { transport, storage, snapshots } = this.#settings.options;
    await transport.stop();
    const idle = Promise.all([this.#recovery?.stop(), this.#driver?.idle()]);
    // Close the store first, so that nothing waits for the end of a long snapshot. The log contains
    // everything.
    await snapshots?.store.close();
    await idle;
    await storage.close();
  }

  /** Stops all activity and fails all pending requests. */
  #quiesce(error: RaftError): void {
    this.#phase = 'stopped';
    this.#peers.stop();
    this.#driver?.end(error);
  }
}
