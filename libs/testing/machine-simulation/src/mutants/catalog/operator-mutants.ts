import * as clones from '../../scenarios/cases/clones.ts';
import * as cases from '../../scenarios/cases/operator-faults.ts';
import type { Mutant } from '../mutant.ts';

const bootstrap = 'libs/cluster/membership/src/joining/bootstrap.ts';
const link = 'libs/raft/raft-transport/src/link/peer-link.ts';
const diskWatch = 'libs/operation/node-status/src/disk-watch.ts';

/** Mistakes that show when an operator forgets volumes, restores snapshots or starts clones. */
export const operatorMutants: readonly Mutant[] = [
  {
    name: 'operator-founders-ignore-standbys',
    mistake: 'Emptied founders start over although a standby dials them.',
    scenario: cases.emptyFoundersMeetStandbys,
    file: bootstrap,
    find: 'if (this.#transport.firstDialerWithClusterId !== null) return true;',
    replace: '',
    // A standby of release 1.3 only dials.
    also: [
      {
        file: 'libs/raft/raft-core/src/core/histories/greetings.ts',
        find: 'return log.persistedIndex > 0 &&',
        replace: 'return false &&',
      },
    ],
  },
  {
    name: 'operator-founders-do-not-listen',
    mistake: 'Emptied founders start over before a standby can dial them.',
    scenario: cases.emptyFoundersAwaitStandbys,
    file: bootstrap,
    find: 'listenedMs < listeningMs(self.host)',
    replace: 'false',
  },
  {
    name: 'operator-shards-do-not-listen',
    mistake: 'Emptied shards start over before a standby can dial them.',
    scenario: cases.emptyShardsAwaitStandbys,
    file: bootstrap,
    find: 'if (!this.#beginsCluster || ',
    replace: 'if (this.#node.shard !== null || ',
  },
  {
    name: 'operator-fence-ends-early',
    mistake: 'A site serves again if it returns after two failovers.',
    scenario: cases.siteReturnsAfterTwoFailovers,
    file: 'libs/node/data-directory/src/files/superseded.ts',
    find: '.slice(0, earlierDigestsMax)',
    replace: '.slice(0, 0)',
  },
  {
    name: 'operator-old-copy-stays',
    mistake: 'An old copy fills the disk for good.',
    scenario: cases.oldCopyMakesRoom,
    file: 'libs/cluster/membership/src/repair/damaged-start.ts',
    find: "if (reason === 'old_copy')",
    replace: 'if (false)',
  },
  {
    name: 'operator-folder-is-not-named',
    mistake: 'Doctor does not name the folder that fills the disk.',
    scenario: cases.oldCopyMakesRoom,
    file: diskWatch,
    find: 'shortage && setAside.explain(shortage)',
    replace: 'shortage',
  },
  {
    name: 'operator-clone-is-accepted',
    mistake: 'A clone takes over the connections of its original.',
    scenario: clones.clonesDisturbNobody,
    file: link,
    find: 'return address !== this.#announcedAddress;',
    replace: 'return false;',
  },
  {
    name: 'operator-clone-enters-map',
    mistake: 'The cluster map sends commands to a clone.',
    scenario: clones.clonedShardsDisturbNobody,
    file: 'libs/cluster/shard-node/src/shard-peers.ts',
    find: 'moved.length === 0',
    replace: 'true',
  },
  {
    name: 'operator-move-is-refused',
    mistake: 'A machine that has moved counts as a clone for good.',
    scenario: clones.movedMachineIsNoClone,
    file: 'libs/cluster/shard-node/src/cloned-machines.ts',
    find: 'if (found?.id !== known.id || !hasSameAddress(found, known)) return;',
    replace: '',
  },
];
