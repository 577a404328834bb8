export { MemoryPages } from './memory-pages.ts';
export { commitCut, tinyLimits, unpaced } from './stand-ins.ts';
export { decodeCatalog, encodeCatalog } from '../format/catalog.ts';
