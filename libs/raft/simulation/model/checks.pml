/* What the models share. Sets are bit masks. */
#define only(i)     (1 << (i))
#define below(n)    (only(n) - 1)
#define has(set, i) (((set) >> (i)) & 1)

/*
 * The runner reads the name of the variable from the failed assertion. CHECKED is the set of the
 * properties to check, so that a mutant must break the very one that is expected of it.
 */
hidden byte oneLeaderPerTerm, noEntryLost, noStaleRead, commitOnAQuorum, majorityCanElect;
hidden byte committedLogKept, readOfOneHistory, noKnownCopyElected, noFalseAlarm;
#define check(n, property, condition) property = !has(CHECKED, n) || (condition); assert(property)
#define checkOneLeader(condition)   check(0, oneLeaderPerTerm, condition)
#define checkNothingLost(condition) check(1, noEntryLost, condition)
#define checkFreshRead(condition)   check(2, noStaleRead, condition)
#define checkQuorum(condition)      check(3, commitOnAQuorum, condition)
#define checkAvailable(condition)   check(4, majorityCanElect, condition)

/* These are the properties of copies.pml. */
#define checkLogKept(condition)          check(5, committedLogKept, condition)
#define checkReadOfOneHistory(condition) check(6, readOfOneHistory, condition)
#define checkElection(condition)         check(7, noKnownCopyElected, condition)
#define checkNoFalseAlarm(condition)     check(8, noFalseAlarm, condition)
