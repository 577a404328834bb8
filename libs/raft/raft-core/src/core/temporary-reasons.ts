/** The reasons for a rejection that end by themselves. */
export const temporaryReasons = {
  changing: 'another change of the members is in progress',
  newLeader: 'the leader has not committed an entry of its own term yet; try again',
  transferring: 'another transfer is in progress',
  late: 'did not happen in time',
};

export function isTemporary(reason: string): boolean {
  return Object.values(temporaryReasons).some((ending) => reason.endsWith(ending));
}
