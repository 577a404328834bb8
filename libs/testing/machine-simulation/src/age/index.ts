export { agesAfterTenYears } from '../plan/ages.ts';
export { ageDirectory } from './aged-directory.ts';
