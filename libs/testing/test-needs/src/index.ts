export { inSoak } from './in-soak.ts';
export { needs, needsThat } from './needs.ts';
export { needsSystem } from './system-needs.ts';
export { findProgram, programs } from './programs.ts';
export type { Program } from './programs.ts';
