export { testMachine } from './test-machine.ts';
export type { MachineTest } from './test-machine.ts';
