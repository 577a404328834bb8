export { needs, needsThat } from './needs.ts';
export { findProgram, programs } from './programs.ts';
export type { Program } from './programs.ts';
