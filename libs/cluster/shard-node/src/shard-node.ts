import type { Condition } from '@kiwi/admin-api';
import { reachableHost } from '@kiwi/cluster-config';
import type { Clock, Logger } from '@kiwi/kernel';
import type { NodeWorld } from '@kiwi/listener';
import { bypassStream, setParameters } from '@kiwi/redis-server';
import { ShardSessions } from '@kiwi/redis-shards';
import type { ShardNetwork, Siblings, SocketSharing } from '@kiwi/redis-shards';
import { ownRelease } from '@kiwi/rpc';
import { runsAlready, ShardTransport } from '@kiwi/shard-transport';
import { foundingCountOf, isPinnedBySetting, machineOf, tableOf } from '@kiwi/sharding';
import type {
  ClusterMap,
  Machine,
  Ownership,
  PinnedList,
  Shard,
  ShardStream,
  SlotTable,
} from '@kiwi/sharding';
import { logFeatures } from '@kiwi/state-machine';
import { CatalogCopies } from './copies/catalog-copies.ts';
import { FeedCopies } from './copies/feed-copies.ts';
import { LibraryCopies } from './copies/library-copies.ts';
import { RevocationCopies, revocationsKind } from './copies/revocation-copies.ts';
import { ShardCopies } from './copies/shard-copies.ts';
import { CopyTaker } from './copy-taker.ts';
import { describe } from './describe.ts';
import { serveFeeds } from './feeds/feed-calls.ts';
import { FeedMoves } from './feeds/feed-moves.ts';
import { AdoptedMembers } from './groups/adopted-members.ts';
import { FoundingAgreement } from './groups/founding-agreement.ts';
import { OwnMember } from './groups/own-member.ts';
import { LoggedGroups } from './groups/shard-groups.ts';
import { isReadyOverHttp } from './http-readiness.ts';
import { MachineAdmin } from './machine-admin.ts';
import { MachineReadiness } from './machine-readiness.ts';
import { MachineStart } from './machine-start.ts';
import type { MemberComponents } from './member-components.ts';
import { MemberStanding } from './member-standing.ts';
import { KnownSlots } from './moving/known-slots.ts';
import { defaultMoveLimits } from './moving/slot-mover.ts';
import type { MoveLimits } from './moving/slot-mover.ts';
import { SlotService } from './moving/slot-service.ts';
import { PinnedAgreement } from './pinned-agreement.ts';
import { portReadiness } from './port-readiness.ts';
import { ShardLeader } from './shard-leader.ts';
import type { Hangs, ProcessMessage, StartMessage, SupervisorLink } from './process-messages.ts';
import { MachineMemory } from './capacity/machine-memory.ts';
import { memoryUser, roomOf, ShardCapacity } from './capacity/shard-capacity.ts';
import { ClusterResharding } from './resharding/cluster-resharding.ts';
import { ShardPeers } from './shard-peers.ts';
import { UsersCopy } from './users-copy.ts';
import { serveUsers } from './users-source.ts';

/**
 * A few clients cost least with proxies of their own, and in one process. Spread over all of them,
 * they would fill the batches of the shards so badly that even the first one saves nothing.
 */
const defaultBusyClientsMin = 32;

interface ShardWorld extends NodeWorld {
  readonly sockets: SocketSharing;
  readonly moveLimits?: MoveLimits;
  readonly busyClientsMin?: number;
}

interface PresentMember {
  readonly components: MemberComponents;
  readonly leader: ShardLeader;
  readonly standing: MemberStanding;
}

/**
 * What the process of a shard has in addition to an ordinary node. It outlives the node's
 * components, which are replaced when the shard moves away.
 */
export class ShardNode implements ShardNetwork {
  readonly index: number;
  /** How many processes this machine runs. */
  readonly processCount: number;
  readonly siblings: Siblings | null;
  readonly busyClientsMin: number;
  readonly slots: KnownSlots;
  readonly machine: number;
  readonly requestTimeoutMs: number;
  readonly routing: ShardSessions = new ShardSessions(this);
  readonly transport: ShardTransport;
  readonly peers: ShardPeers;
  readonly member: OwnMember;
  readonly groups: LoggedGroups;
  readonly bootstrap: FoundingAgreement;
  readonly users: UsersCopy;
  readonly feedMoves: FeedMoves;
  readonly copies: ShardCopies;
  readonly catalogCopies: CatalogCopies;
  readonly #revocationCopies: RevocationCopies;
  readonly #moves: SlotService;
  readonly #taker: CopyTaker;
  readonly memory: MachineMemory;
  readonly capacity: ShardCapacity;
  readonly admin: MachineAdmin;
  readonly resharding: ClusterResharding;
  readonly machineReadiness: MachineReadiness;
  readonly start: MachineStart;
  /** Resolves when the member must stop, because its log has other pinned databases. */
  readonly failed: Promise<Error>;
  /** As of the supervisor's last ping. */
  hangs: Hangs = { hanging: [], replacements: 0 };
  /** The machines that were asked whether this one has lost data; see `watchForLostData`. */
  askedMachines: readonly Machine[];
  readonly #agreement: PinnedAgreement;
  #adoption: AdoptedMembers | null = null;
  #fail: (error: Error) => void = () => undefined;
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #tellSupervisor: (message: ProcessMessage) => void;
  #firstParameters: readonly string[];
  #member: PresentMember | null = null;

  constructor(
    start: StartMessage,
    tellSupervisor: SupervisorLink['tell'],
    logger: Logger,
    world: ShardWorld,
  ) {
    const { clock, random, network, sockets, moveLimits = defaultMoveLimits } = world;
    const { shard, configuration, file } = start;
    this.index = shard;
    this.processCount = configuration.cluster.shards;
    const siblings: Siblings = {
      sockets,
      count: this.processCount,
      isUp: (other) =>
        !this.hangs.hanging.includes(other) && !this.peers.hasFailed(this.machine, other),
      send: (to, message, handle) => tellSupervisor({ type: 'loan', to, message }, handle),
    };
    this.busyClientsMin = world.busyClientsMin ?? defaultBusyClientsMin;
    this.siblings = this.processCount > 1 ? siblings : null;
    this.slots = new KnownSlots(tableOf(file.map, configuration.cluster.pinnedDatabases));
    this.failed = new Promise((resolve) => (this.#fail = resolve));
    this.machine = file.machine;
    this.askedMachines = file.map.machines;
    this.requestTimeoutMs = configuration.server.requestTimeoutMs;
    this.#logger = logger;
    this.#clock = clock;
    this.start = new MachineStart(tellSupervisor, clock);
    this.#tellSupervisor = tellSupervisor;
    this.#firstParameters = start.parameters;
    this.transport = new ShardTransport({
      clock,
      random,
      connect: network.connect,
      useSocket: bypassStream,
      identity: () => ({
        clusterId: this.map.clusterId,
        shardCount: foundingCountOf(this.map),
        isJoining: this.map.machines.length === 0,
        release: ownRelease,
        pinnedDatabases: configuration.cluster.pinnedDatabases,
        hasLoggedPins: !isPinnedBySetting(this.map),
        shard,
        secrets: this.#components.secrets.current.accepted,
      }),
      secureContext: () =>
        (configuration.tls.members && this.#components.certificates?.context) || null,
      onSession: (stream) => this.routing.admit(stream),
      onCall: (method, request) => this.peers.handlers.answer(method, request),
      onFailure: (address, reason) => {
        logger.info('shard_link_down', { host: address.host, port: address.port, reason });
        this.#agreement.linkFailed(address, reason);
        // Its cluster may have been resharded, or have begun without shards.
        const isEmpty = () => !this.hasData && this.map.shards.every(({ term }) => term === 0);
        if (shard === 0 && reason.endsWith(runsAlready) && isEmpty())
          tellSupervisor({ type: 'rejoin' });
      },
    });
    this.peers = new ShardPeers(configuration, file.map, this.transport, shard);
    this.#agreement = new PinnedAgreement(
      configuration.cluster.pinnedDatabases,
      shard,
      this.peers,
      logger,
    );
    this.member = new OwnMember(start, this.peers);
    this.groups = new LoggedGroups(this.peers, () => this.#components.coordinator, logger, clock);
    this.bootstrap = new FoundingAgreement(start, this.peers, clock);
    this.users = new UsersCopy(this.peers, clock, () => this.copies.spread(revocationsKind));
    this.#moves = new SlotService(this, clock, logger, moveLimits);
    this.feedMoves = new FeedMoves(this.peers, this.slots);
    this.catalogCopies = new CatalogCopies(this);
    const kinds = [this.catalogCopies, new LibraryCopies(this), new FeedCopies(this, logger)];
    this.#revocationCopies = new RevocationCopies(this, this.users);
    this.copies = new ShardCopies(this, clock, [...kinds, this.#revocationCopies]);
    this.slots.onChanged(() => this.routing.tableChanged());
    this.#taker = new CopyTaker(this.peers, logger, clock);
    this.admin = new MachineAdmin(shard, this.peers, clock);
    this.resharding = new ClusterResharding(this, clock, moveLimits.heavyBytes);
    this.machineReadiness = new MachineReadiness(
      this.peers,
      () => this.#components.adminView.ready(),
      clock,
      (other, timeoutMs) => {
        const { binding, port } = configuration.server;
        const socket = network.connect({
          host: reachableHost(binding),
          port: port + other,
          tls: null,
        });
        return isReadyOverHttp(socket, clock, timeoutMs);
      },
    );
    if (shard === 0) serveUsers(this.peers, () => this.#serving, this.#agreement);
    this.peers.serve(describe, () => this.#description);
    // A machine that joins has guessed how its cluster was founded.
    if (file.map.machines.length === 0) {
      let isGuessed = true;
      this.peers.onMapChanged(() => {
        if (isGuessed) this.slots.take(tableOf(this.map, configuration.cluster.pinnedDatabases));
        isGuessed = false;
      });
    }
    this.peers.onMapChanged(() => this.slots.take(this.table.withMap(this.map)));
    this.memory = new MachineMemory(
      this,
      clock,
      memoryUser(() => this.#member?.components),
    );
    this.capacity = new ShardCapacity(shard, this.peers, clock, (bytes) =>
      roomOf(this.#components, this.memory, bytes),
    );
  }

  /** That of the present member. */
  get coordinator(): MemberComponents['coordinator'] {
    return this.#components.coordinator;
  }

  /** Whether the commands of this process's clients run on its own member. */
  get isServing(): boolean {
    return this.#member?.components.lifecycle.state.service === 'serving';
  }

  get table(): SlotTable {
    return this.slots.table;
  }

  get count(): number {
    return this.slots.table.count;
  }

  get pinnedDatabases(): PinnedList {
    return this.slots.table.pinned;
  }

  /** Decides what the shard of this process owns until its log says otherwise. */
  get foundingShape(): Shard {
    const { index, map } = this;
    // A later group begins without slots, as a shard behind the first ones does.
    const isFirst = index < map.shards.length && map.shards[index]?.generation === undefined;
    return { index, count: Math.min(foundingCountOf(map), isFirst ? Infinity : index) };
  }

  get map(): ClusterMap {
    return this.peers.map;
  }

  /** Whether this machine is being removed from its cluster. */
  get isLeaving(): boolean {
    return this.map.machines.some(({ id, isLeaving }) => id === this.machine && isLeaving);
  }

  /** Whether no client depends on the present member. */
  get isIdle(): boolean {
    return !this.isServing && this.routing.isIdle;
  }

  get hasData(): boolean {
    return this.#components.raft.status.lastIndex > 0;
  }

  /** Whether Raft may hear from a member. One that has lost its disk must not vote again. */
  listensTo(member: number): boolean {
    const machine = machineOf(member);
    const isAsked = this.askedMachines.some(({ id }) => id === machine);
    if (this.member.isWaiting || (!isAsked && !this.hasData)) return false;
    return this.#components.transport.clusterId !== '' || this.bootstrap.includes(machine);
  }

  /** Call it before these components get any connection. */
  use(components: MemberComponents): void {
    const leader = new ShardLeader(this.index, components, this.peers, this.#logger, this.#clock);
    const standing = new MemberStanding(this, components, this.#agreement);
    this.#member = { components, leader, standing };
    this.member.began();
    components.lifecycle.on('rerouteClients', () => this.routing.servingChanged());
    components.lifecycle.on('stopMachine', () => this.#tellSupervisor({ type: 'shutdown' }));
    this.#adoption = this.member.isAdopted ? new AdoptedMembers(components, this.peers) : null;
    this.resharding.use(components);
    this.routing.serve(components.redis.context);
    serveFeeds(this, components);
    this.#moves.use(components);
    const { catalog } = components.coordinator.stateMachine;
    if (!catalog.isCopy) catalog.onChanged(() => this.#clock.atEndOfTurn(() => this.copies.tick()));
    setParameters(components.redis.context, ['CONFIG', 'SET', ...this.#firstParameters]);
    this.#firstParameters = [];
  }

  /** Call it ten times a second, once the node has started. */
  tick(): void {
    const { components, standing } = this.#present;
    const { stateMachine } = components.coordinator;
    this.#adoption?.tick();
    this.groups.publish();
    components.lifecycle.dispatch({ type: 'shardObserved', facts: standing.observe() });
    const fault = this.#agreement.faultOf(stateMachine);
    if (fault !== null) this.#fail(fault);
    if (!standing.hasBacklog) this.start.caughtUp();
    this.routing.tick();
    this.#moves.tick();
    this.copies.tick();
    if (this.isServing) this.#revocationCopies.tick();
    this.resharding.tick();
    this.#member?.leader.tick();
    this.#taker.tick();
    this.#components.pinning.changer.tick();
  }

  get isStarting(): boolean {
    return this.start.isUnderWay;
  }

  open(
    shard: number,
    attempt: number,
    isSubscriber = false,
  ): { stream: ShardStream; isRemote: boolean } | null {
    const voters = this.peers.votersOf(shard);
    const triesOwn = isSubscriber && attempt === 0 && this.start.isRecent;
    const own = triesOwn ? voters.find(({ isLocal }) => isLocal) : undefined;
    const voter = own ?? voters[attempt % voters.length];
    return voter === undefined
      ? null
      : { stream: this.transport.open(voter), isRemote: !voter.isLocal };
  }

  tableAfter(known: SlotTable): Promise<void> {
    return this.#moves.news.tableAfter(known);
  }

  learn(shard: number, ownership: Ownership): void {
    this.slots.learn(shard, ownership);
  }

  spreadDefinitions(kind: string): Promise<void> {
    return this.copies.spread(kind);
  }

  isNear(shard: number): boolean {
    return this.peers.isNear(shard);
  }

  keepParameters(parameters: readonly string[]): void {
    this.#tellSupervisor({ type: 'parameters', parameters });
  }

  /** Says whether this port can serve. It returns null when that depends on the own member. */
  readiness(): Condition | null {
    return portReadiness(this, this.#agreement.refusal, this.#taker.obstacle);
  }

  get #description() {
    const { map, isIdle, isServing, peers, member } = this;
    const { coordinator, size } = this.#components;
    const enabledFeatures = isServing ? coordinator.stateMachine.features.list() : undefined;
    return {
      machine: peers.own,
      map,
      isIdle,
      logFeatures,
      enabledFeatures,
      memberId: member.id,
      size,
    };
  }

  get #present(): PresentMember {
    if (this.#member === null) throw new Error('the node is not assembled yet');
    return this.#member;
  }

  get #components(): MemberComponents {
    return this.#present.components;
  }

  get #serving(): MemberComponents {
    if (!this.isServing) throw new Error(`this process does not serve shard ${this.index}`);
    return this.#components;
  }
}
