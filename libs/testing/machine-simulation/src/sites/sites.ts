import type { Cancel } from '@kiwi/kernel';
import { allShards, machineOf } from '@kiwi/sharding';
import { withClient } from '../clients/simulated-client.ts';
import type { Machine } from '../machines/machine.ts';
import { AdminClient } from '../operator/admin-client.ts';
import { unrecorded } from '../operator/directories.ts';
import { Operator } from '../operator/operator.ts';
import type { Stage } from '../stage/stage.ts';
import { untilServing } from '../stage/waiting.ts';
import { Violation } from '../violation.ts';

const lookMs = 20;

/** A main site and a standby site, with a slow link between them. */
export class Sites {
  /** They change places when a switchover has ended. */
  main: readonly Machine[];
  standby: readonly Machine[];
  /** Whether both sites may have voters. */
  isSwitching = false;
  readonly #stage: Stage;
  readonly #operator: Operator;
  readonly #terms = new Map<string, number>();

  private constructor(stage: Stage, main: readonly Machine[], standby: readonly Machine[]) {
    this.#stage = stage;
    this.#operator = new Operator(stage);
    this.main = main;
    this.standby = standby;
  }

  /** Gives a serving cluster as many standbys as it has machines, and watches their roles. */
  static async create(stage: Stage, delayMs = 30): Promise<Sites> {
    const { cluster, network, scheduler } = stage;
    const main = cluster.machines;
    const join = { 'cluster-join': main.map(({ address }) => address).join(), standby: true };
    const standby = main.map(() => cluster.add(join));
    const sites = new Sites(stage, main, standby);
    network.links.impair({ affects: sites.#crosses, delayMs });
    for (const machine of standby) machine.start();
    const look = (): void => {
      sites.#checkRoles();
      scheduler.after(lookMs, look);
    };
    look();
    for (const machine of standby) await sites.#operator.untilCopiedTo(machine);
    await sites.settle();
    await untilServing(stage);
    return sites;
  }

  /** Waits until every member has its role, and counts with its present directory. */
  async settle(): Promise<void> {
    await this.#operator.settle();
    await this.#operator.until(() => unrecorded(this.#stage, this.#stage.cluster.machines));
  }

  /** No packet passes between the sites, until the result is called. */
  cutLink(): Cancel {
    return this.#stage.network.links.impair({ affects: this.#crosses, isCut: true });
  }

  /** Asks once for the switchover. Resolves with the reason unless it is complete. */
  async askToSwitch(isDryRun = false): Promise<string | null> {
    const { cluster, random } = this.#stage;
    const fields = { voters: this.standby.map(({ id }) => id), dry_run: isDryRun };
    this.isSwitching ||= !isDryRun;
    const { kind, text } = await new AdminClient(this.#stage).request(
      random.pick(cluster.addresses),
      'POST',
      '/cluster/switchover',
      fields,
    );
    return kind === 'done' ? null : text;
  }

  /** Repeats the request until the voters are at the other site. */
  async switchOver(): Promise<void> {
    let obstacle: string | null = 'the switchover has not begun';
    await this.#operator.until(
      () => obstacle,
      async () => void (obstacle = await this.askToSwitch()),
    );
    const formerMain = this.main;
    this.main = this.standby;
    this.standby = formerMain;
    this.isSwitching = false;
    this.#stage.reached('a switchover is complete');
  }

  /** @throws Violation if a node of the main site names a standby to its clients */
  async checkListings(): Promise<void> {
    const commands = [
      ['CLUSTER', 'NODES'],
      ['SENTINEL', 'REPLICAS', 'mymaster'],
      ['SENTINEL', 'SENTINELS', 'mymaster'],
      ['INFO', 'replication'],
    ];
    for (const { address } of this.main) {
      const calls = await withClient(this.#stage, 'lister', { address, protocol: 2 }, (client) =>
        client.pipeline(commands, { expected: /^ERR / }),
      );
      const text = JSON.stringify(calls.map(({ outcome }) => outcome));
      const named = this.standby.find(({ host }) => text.includes(host));
      if (named) throw new Violation('sites', `${address} sends clients to ${named.name}: ${text}`);
    }
  }

  readonly #crosses = (from: string, to: string): boolean => {
    const siteOf = (host: string) =>
      [this.main, this.standby].findIndex((site) => site.some((one) => one.host === host));
    return siteOf(from) + siteOf(to) === 1 && siteOf(from) >= 0 && siteOf(to) >= 0;
  };

  /** A deposed leader may still have the members from before a switchover. */
  #checkRoles(): void {
    const { cluster, scheduler } = this.#stage;
    for (const shard of allShards(cluster.groups)) {
      const { raft, shard: node } = cluster.leaderOf(shard)?.server?.components ?? {};
      const group = `${shard} ${node?.map.shards[shard]?.generation}`;
      if (raft === undefined || raft.term < (this.#terms.get(group) ?? 0)) continue;
      this.#terms.set(group, raft.term);
      const voters = raft.membership.members.filter(({ role }) => role === 'voter');
      const wrong = this.standby.find(({ id }) => voters.some((it) => machineOf(+it.id) === id));
      if (wrong === undefined || this.isSwitching) continue;
      scheduler.abort(new Violation('sites', `the standby ${wrong.name} votes in shard ${shard}`));
    }
  }
}
