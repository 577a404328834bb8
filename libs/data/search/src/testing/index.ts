export { naiveSelect } from './naive-scan.ts';
