import { hook } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { auditEvents } from './log-event-table.ts';

/** The number of shards before and after. */
type ShardChange = {
  readonly from: number;
  readonly to: number;
};

/** The audited events and the fields recorded for each. */
export interface AuditEvents {
  readonly node_started: {
    readonly nodeId: string;
    readonly version: string;
    readonly address: string;
  };
  readonly node_stopped: { readonly nodeId: string; readonly reason: string };
  readonly leader_changed: { readonly term: number; readonly leader: string | null };
  readonly member_joined: { readonly member: string; readonly address: string };
  readonly member_left: { readonly member: string; readonly reason: string };
  /** A peer has failed or is back. */
  readonly member_health_changed: {
    readonly member: string;
    readonly from: string;
    readonly to: string;
  };
  /** A leader's checkpoint replaced this node's state, up to this log index. */
  readonly checkpoint_installed: { readonly index: number; readonly from: string | null };
  /** This node has lost or given up its data, and does a full sync from the other members. */
  readonly recovery_started: {
    readonly nodeId: string;
    /** The reason, such as `old_copy`, or the code of the error that reported damage. */
    readonly damage: string;
    readonly movedTo?: string;
  };
  /** The node has caught up with the others, and votes again. */
  readonly recovery_finished: { readonly nodeId: string; readonly index: number };
  /** The disk refused a write. The node stays passive until the disk works again. */
  readonly disk_failed: { readonly error: string };
  readonly disk_recovered: Readonly<Record<string, never>>;
  /**
   * Never contains the password that was tried. `attempts` counts the attempts of the same host
   * since its last record.
   */
  readonly auth_failed: {
    readonly client: string;
    readonly user: string;
    readonly attempts: number;
  };
  /** A setting was changed at run time. Secrets appear as `***`. */
  readonly config_changed: {
    readonly client: string;
    readonly setting: string;
    readonly value: string;
  };
  readonly resharding_started: ShardChange & {
    readonly client: string;
    readonly force: boolean;
    readonly allowsPause: boolean;
  };
  readonly resharding_stopped: ShardChange & { readonly client: string };
  readonly upgrade_finalizing: { readonly client: string; readonly release: string };
  readonly resharding_finished: ShardChange & {
    readonly keys: number;
    readonly durationMs: number;
  };
  readonly admin_command: Readonly<Record<'client' | 'user' | 'command' | 'subject', string>>;
  readonly client_killed: { readonly client: string; readonly by: string };
}

type AuditEvent = keyof typeof auditEvents.warn | keyof typeof auditEvents.info;

/**
 * Records who did what to the node and the cluster, as log records with `audit: true`. They are
 * written at any log level.
 *
 * @example
 * const audit = new AuditLog(logger);
 * audit.record('leader_changed', { term: 3, leader: '2' });
 */
export class AuditLog {
  /** Called for each record, after it was logged. */
  readonly onRecord = hook<AuditEvent, object>();
  readonly #logger: Logger;

  constructor(logger: Logger) {
    this.#logger = logger.child({ audit: true });
  }

  record<Name extends AuditEvent>(name: Name, fields: AuditEvents[Name]): void {
    if (name in auditEvents.warn) this.#logger.warn(name, { ...fields });
    else this.#logger.info(name, { ...fields });
    this.onRecord.emit(name, fields);
  }
}
