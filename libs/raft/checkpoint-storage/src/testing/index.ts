export { SimulatedDisk } from './simulated-disk.ts';
export type { DiskFault, DiskOperation, FlippedBit, PowerLoss } from './simulated-disk.ts';
