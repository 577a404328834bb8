/**
 * Separates the elements of a sorted set before a boundary from those after it. It must be true up
 * to some position in the order (score, member), and false from there on.
 */
export interface IsBefore {
  (score: number, member: string): boolean;
  /** Whether it ignores the member, so that a packed set need not make a string of it. */
  isByScore?: boolean;
}

/** The elements before a member with this score, whether it exists or not. */
export function before(score: number, member: string): IsBefore {
  return (otherScore, other) => otherScore < score || (otherScore === score && other < member);
}

/** The elements below a score. */
export function belowScore(score: number): IsBefore {
  return byScore((other) => other < score);
}

/** The elements up to and including a score. */
export function upToScore(score: number): IsBefore {
  return byScore((other) => other <= score);
}

/** The elements below a member, byte by byte. All must have the same score. */
export function belowMember(member: string): IsBefore {
  return (_score, other) => other < member;
}

/** The elements up to and including a member, byte by byte. All must have the same score. */
export function upToMember(member: string): IsBefore {
  return (_score, other) => other <= member;
}

function byScore(isBefore: IsBefore): IsBefore {
  isBefore.isByScore = true;
  return isBefore;
}
