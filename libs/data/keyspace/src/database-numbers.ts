/** The number of databases for SELECT. */
export const databaseCount = 16;
/** The index of the hidden database with the tokens of database 0. The feeds precede it. */
export const tokensAt = databaseCount + 1;
export const allDatabasesMax = tokensAt + databaseCount;

/** The number for SELECT of a database, or of the one whose tokens it holds. */
export function clientDatabaseOf(index: number): number {
  return index < tokensAt ? index : index - tokensAt;
}
