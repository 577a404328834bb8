export { SimulatedCluster } from './cluster/simulated-cluster.ts';
export type {
  SimulatedClusterOptions,
  SimulationFaults,
  SimulationTiming,
} from './cluster/cluster-options.ts';
export type { RequestOutcome, SimulatedRequest } from './application/request.ts';
export { noFaults } from './cluster/cluster-options.ts';
export type { NetworkFaults } from './network/network-faults.ts';
export { faultlessNetwork } from './network/network-faults.ts';
export type { DiskFaults } from './disk/disk-faults.ts';
export { faultlessDisk } from './disk/disk-faults.ts';
export type { SimulatedNode } from './node/simulated-node.ts';
export { raftCoreFactory } from './node/simulated-core.ts';
export type { CoreFactory, SimulatedCore } from './node/simulated-core.ts';
export type { SimulatedStateMachine } from './application/simulated-state-machine.ts';
export type { DriverBehaviour, SnapshotBehaviour } from './node/node-options.ts';
export { ViolationError } from './check/violation-error.ts';
export type { Invariant } from './check/violation-error.ts';
export type { SimulationBounds } from './check/bounds-checker.ts';
export { SeededRandom } from '@kiwi/kernel/testing';
export { VirtualTime } from './time/virtual-time.ts';
export type { Trace } from './trace/trace.ts';
export { testStateMachine } from './machine-test/test-state-machine.ts';
export { DivergenceError } from './machine-test/machine-test-options.ts';
export type { MachineTestOptions, MachineTestReport } from './machine-test/machine-test-options.ts';
export type { TestedStateMachine } from './machine-test/tested-member.ts';
export { runSeed } from './swarm/run-seed.ts';
export type { SeedOptions, SeedReport } from './swarm/run-seed.ts';
export { drawPlan } from './swarm/plan.ts';
export type { NemesisPlan, SimulationPlan, WorkloadPlan } from './swarm/plan.ts';
export { firstSeedOf, wholeNumber } from './soak/soak-options.ts';
export { editedFiles } from './mutants/edit.ts';
export type { Edit } from './mutants/edit.ts';
export { ageBoundaries, crossedBoundary, drawAge } from './age/age.ts';
export type { CounterGrowth } from './age/age.ts';
export type { AgedCounter, ClusterAge } from './age/cluster-age.ts';
