import type { Mutant } from './mutant.ts';

/** Bugs that let a read miss an earlier write. */
export const readMutants: readonly Mutant[] = [
  {
    name: 'read-before-a-commit-of-the-own-term',
    origin: 'pitfall 4: etcd#7331, tikv#6340; Jepsen RedisRaft #18, #19',
    file: 'leader-reads.ts',
    find: 'if (log.termAt(log.commitIndex) !== term) return;',
    replace: '',
  },
  {
    name: 'late-answer-confirms-a-new-round',
    origin: 'pitfall 5: etcd#20418; Kiwi, found by seed 2002092',
    file: 'outdated-requests.ts',
    find: "{ type: 'heartbeatResponse', term, round: 0 }",
    replace: "{ type: 'heartbeatResponse', term, round: message.round }",
    // The simulation also finds it, but needs thousands of seeds. Seed 2002092 is one of its
    // regression seeds.
    spec: 'core/reads.spec.ts',
  },
  {
    name: 'rounds-are-not-told-apart',
    origin: 'pitfall 5: etcd#20418',
    file: 'heartbeats.ts',
    find: 'this.#round++;',
    replace: 'this.#round = 1;',
  },
  {
    name: 'questions-are-not-told-apart',
    origin: 'pitfall 5: etcd#20418',
    file: 'forwarded-reads.ts',
    find: 'this.#lastId++;',
    replace: '',
  },
  {
    name: 'single-voter-reads-at-once',
    origin: 'pitfall 6: etcd-io/raft#105',
    file: 'leader-reads.ts',
    find: 'if (log.termAt(log.commitIndex) !== term) return;',
    replace: 'if (!quorum.isOnly(id) && log.termAt(log.commitIndex) !== term) return;',
  },
  {
    name: 'read-joins-a-round-under-way',
    origin: 'pitfall 7: hashicorp/raft#603',
    file: 'leader-reads.ts',
    find: 'this.#local.push(id);',
    replace: '((this.#underWay.at(-1)?.local as RequestId[]) ?? this.#local).push(id);',
  },
  {
    name: 'any-question-confirms-itself',
    origin: 'Kiwi: only where its sender and the leader are a majority',
    file: 'leader-reads.ts',
    find: 'quorum.reached((voter) => voter === id || voter === read.from)',
    replace: 'quorum.isVoter(read.from)',
    // It requires that two of five nodes are cut off together: the leader, and a node that asks it
    // before it steps down.
    spec: 'core/reads.spec.ts',
  },
  {
    name: 'question-confirms-the-reads-of-others',
    origin: 'Kiwi: it left its sender before they came',
    file: 'leader-reads.ts',
    find: '    this.#remote = unconfirmed;',
    replace:
      "    if (unconfirmed.length < this.#remote.length) {\n      for (const local of this.#local) this.#state.respond(local, { type: 'readReady', index: readIndex, stamp: null });\n      this.#local = [];\n    }\n    this.#remote = unconfirmed;",
  },
  {
    name: 'read-without-asking-a-majority',
    origin: 'Jepsen RedisRaft #19, #326',
    file: 'heartbeats.ts',
    find: '(this.#replication.progress(voter)?.ackedRound ?? 0) >= round,',
    replace: 'round > 0,',
  },
];
