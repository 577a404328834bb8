/*
 * Kiwi's Raft: elections, follower commit, ReadIndex, joint changes, and members that are an id
 * together with a directory. README.md has the bounds. `#ifdef` marks a mutant.
 *
 * Abstractions, each of which allows at least what the real system can do:
 *
 * 1. All directories of a member run side by side from the start. That covers a loss at any
 *    moment, late messages of a lost directory, and a directory that comes back.
 * 2. Terms run one after the other. A directory's term only rises, and a message counts only in its
 *    own term, so any run can be sorted by term without a directory noticing. An election is then
 *    one step, and a failed one is none. What depends on real time is checked for every order:
 *    see `checkRivals`.
 * 3. There are no messages. Within a term, the leader's log and each disk only grow, so reading
 *    them later is like receiving a late message. Never reading them is like losing it.
 * 4. A directory is only what it has synced, since votes and acknowledgments wait for the sync. The
 *    leader's log is in memory, and its own disk follows like any other. So each term ends as if
 *    all nodes had crashed and lost their unsynced writes. A node that has not crashed syncs first.
 * 5. A follower knows of every commit. Whatever any node commits counts as acknowledged.
 * 6. Pre-votes, leader stickiness, rebuild points and origins only forbid steps, and are left out.
 *    So does the wait for a replacement to catch up, which only searches with REPLACING have.
 *
 * Two assumptions, which bootstrap.pml examines: only first directories elect a candidate with an
 * empty log, and a vote is for one directory of the candidate.
 */

#include "checks.pml"

/* Directory d < MEMBERS is the first one of member d. The spares go round the first LOSERS. */
#define DIRECTORIES   (MEMBERS + SPARES)
#define memberOf(d)   ((d) < MEMBERS -> (d) : ((d) - MEMBERS) % LOSERS)
#define ANY           below(DIRECTORIES)
#define LEGACY        255 /* the record in which every directory counts */

/*
 * Entries are numbered as they are created, which is by term and then by index. A log is the number
 * of its last entry, so the higher log is the more up to date one. 0 is the empty log.
 */
typedef Entry {
  byte parent, index;
  short prefix;                  /* the set of the entries up to this one */
  byte voters, outgoing, record; /* the membership in force: members, members, directories */
  byte since                     /* the entry that has put it in force */
}
Entry entry[ENTRIES + 1];
byte disk[DIRECTORIES];
byte committed; /* the last entry that any node has committed */
byte terms, writes, changes;
byte choice; /* 0 between steps */

/* The leader of the present term. */
byte leader, first, last; /* its directory, and the first and the last entry of its term */
byte commit;              /* 0 until it has committed in its term */
byte offer, offeredTo;    /* an index, and members */

/* Tables and scratch variables, which are no part of the state. */
hidden byte size[32], members[128];
hidden byte i, e, granting, votes, rest, rival;

#define holds(log, e)  has(entry[log].prefix, e)
#define lists(log, d)  has(entry[log].record, d)
#define isMajority(of, set) (2 * size[(of) & members[set]] > size[of])
#define isQuorum(log, set) (isMajority(entry[log].voters, set) && \
  (entry[log].outgoing == 0 || isMajority(entry[log].outgoing, set)))
#define isSettled(log, upTo) (entry[log].outgoing == 0 && holds(upTo, entry[log].since))
#define allVoters(log) (entry[log].voters | entry[log].outgoing)

/* The directories whose answers count. */
#ifdef UNRECORDED_FOUNDER_COUNTS
#define unrecorded(log, d) (!has(members[entry[log].record & ANY], memberOf(d)) << (d))
#define counted(log) (entry[log].record | unrecorded(log, 0) | unrecorded(log, MEMBERS))
#else
#define counted(log) entry[log].record
#endif

#ifdef NEW_DIRECTORY_COUNTS_ITSELF
#define electors(d) (counted(disk[d]) | only(d))
#else
#define electors(d) counted(disk[d])
#endif
#define wins(d, set) (has((set) & electors(d), d) && isQuorum(disk[d], (set) & electors(d)))

#ifdef NEW_DIRECTORY_CONFIRMS_A_READ
#define confirmers ANY
#else
#define confirmers counted(last)
#endif

/* An upgraded cluster is protected once each first directory holds a committed record. */
#ifdef UPGRADED
#define knowsRecord(d) (entry[disk[d]].record != LEGACY && holds(committed, entry[disk[d]].since))
bool isProtected;
#define running (isProtected -> ANY : below(MEMBERS))
#else
#define running ANY
#endif

inline chooseMembers() {
  choice = 1;
  do
  :: choice < below(MEMBERS) -> choice++
  :: break
  od;
  skip /* Spin allows no jump into the d_step that follows. */
}

inline append(after) {
  last++;
  entry[last].parent = after;
  entry[last].index = entry[after].index + 1;
  entry[last].prefix = entry[after].prefix | only(last);
  entry[last].voters = entry[after].voters;
  entry[last].outgoing = entry[after].outgoing;
  entry[last].record = entry[after].record;
  entry[last].since = entry[after].since
}

inline change(newVoters, newOutgoing, newRecord) {
  e = last;
  append(e);
  entry[last].voters = newVoters;
  entry[last].outgoing = newOutgoing;
  entry[last].record = newRecord;
  entry[last].since = last;
  printf("> entry %d: voters %d, outgoing %d, record %d\n",
    last, entry[last].voters, entry[last].outgoing, entry[last].record)
}

/* Sets e to the entry of the log at this index, or to its last one. */
inline find(log, at) {
  e = log;
  do
  :: entry[e].index > at -> e = entry[e].parent
  :: else -> break
  od
}

#ifdef OFFER_MISSED_BY_READS
#define readIndex entry[commit].index
#else
#define readIndex (offer > entry[commit].index -> offer : entry[commit].index)
#endif

/* This node commits entry e. */
inline acknowledge() {
  printf("> entry %d is committed\n", e);
  checkNothingLost(holds(e, committed) || holds(committed, e));
  committed = (e > committed -> e : committed);

  /* The leader could serve a read now, with a lease, a round of heartbeats or a follower's word. */
  checkFreshRead(commit == 0 || entry[committed].index <= readIndex)
}

/* Sets `votes` to the directories that have synced entry e. */
inline findHolders() {
  votes = 0;
  for (i : 0 .. DIRECTORIES - 1) { votes = votes | (holds(disk[i], e) << i) };
  skip
}

/* Sets `set` to those of the directories that would vote for the candidate. */
inline poll(candidate, among, set) {
  set = 0;
  for (i : 0 .. DIRECTORIES - 1) {
    set = set | ((disk[i] <= disk[candidate]) << i)
  }
  set = set & among & (disk[candidate] == 0 -> below(MEMBERS) : running)
}

/*
 * Whichever voters have elected this candidate, the other directories may know nothing of it. They
 * must neither elect a rival in its term, nor confirm a read of the previous leader. Earlier
 * leaders were checked in their turn.
 */
inline checkRivals() {
  votes = granting;
  do
  :: votes == 0 -> break
  :: else ->
    if
    :: wins(self, votes) ->
      for (rival : 0 .. DIRECTORIES - 1) {
        poll(rival, ~votes, rest);
        checkOneLeader(!wins(rival, rest))
      }
      rest = running & ~votes & confirmers;
      checkFreshRead(commit == 0 || has(votes, leader) || !isQuorum(last, rest))
    :: else
    fi;
    votes = (votes - 1) & granting
  od
}

/* `met` is the record that a candidate with an empty log writes. */
inline campaign(met) {
  rest = (disk[self] == 0 -> met : ANY);
  poll(self, rest, granting);
  if
  :: wins(self, granting) ->
    printf("> directory %d wins with log %d\n", self, disk[self]);
    checkNothingLost(holds(disk[self], committed));
    checkRivals();
    if
    :: terms < TERMS && last < ENTRIES ->
      terms++;
      leader = self;
      append(disk[self]);
      first = last;
      commit = 0;
#ifndef OFFER_OF_AN_EARLIER_LEADER_TAKEN
      offer = 0;
      offeredTo = 0;
#endif
#if !defined(NO_RECORD) && !defined(RECORD_IS_NOT_FIRST) && !defined(UPGRADED)
      if
      :: disk[self] == 0 -> entry[last].record = met; entry[last].since = last
      :: else
      fi;
#endif
      printf("> entry %d begins its term, record %d\n", last, entry[last].record)
    :: else
    fi
  :: else
  fi
}

/*
 * With REPLACING, no operator changes the voters. The leader demotes member 0 for the sake of its
 * spare, and promotes it again.
 */
#define spareIsLevel (commit > 0 && holds(disk[MEMBERS], commit))
#if defined(REPLACING) && !defined(DEMOTED_BEFORE_CATCH_UP)
#define mayMove (spareIsLevel || !has(entry[last].voters, 0))
#else
#define mayMove true
#endif

#ifdef REPLACING
bool hasCaughtUp; /* Only the check reads it. */
#define watchSpare() hasCaughtUp = hasCaughtUp || spareIsLevel

/* The first directories of the other members must be able to elect one of them. */
inline checkElectionWithout(absent) {
  votes = 0;
  for (rival : 0 .. MEMBERS - 1) {
    poll(rival, below(MEMBERS) & ~only(absent), rest);
    votes = votes | wins(rival, rest)
  }
  printf("> without directory %d, an election can succeed: %d\n", absent, votes);
  checkAvailable(votes != 0)
}
#else
#define watchSpare() skip
#endif

#define me        memberOf(self)
#define mine      disk[self]
#define leads     (terms > 0 && leader == self)
#define hasRoom   (commit > 0 && last < ENTRIES)
#define mayChange (hasRoom && isSettled(last, commit) && has(entry[last].voters, memberOf(leader)))

#ifdef REPLACED_WITHOUT_DEMOTION
#define isReplaceable (me != memberOf(leader))
#else
#define isReplaceable (!has(entry[last].voters, me) || !has(members[entry[last].record & ANY], me))
#endif

#ifdef OFFER_BEFORE_THE_LEADER_HAS_SYNCED
#define offerable entry[last].index
#else
#define offerable entry[mine].index
#endif
#if defined(OFFER_AMONG_FOUR_VOTERS) || defined(OFFER_AMONG_FIVE_VOTERS)
#define VOTERS_MAX MEMBERS
#else
#define VOTERS_MAX 3
#endif
#ifdef OFFER_DURING_A_MEMBERSHIP_CHANGE
#define mayOffer true
#else
#define mayOffer isSettled(last, commit)
#endif
#ifdef OFFER_TO_A_LEARNER
#define offerees below(MEMBERS)
#else
#define offerees allVoters(last)
#endif
#ifdef OFFER_TAKEN_BEFORE_THE_FOLLOWER_HAS_SYNCED
#define takeable last
#else
#define takeable mine
#endif
#ifdef OFFER_COMMITS_AN_ENTRY_OF_ANOTHER_TERM
#define isOfThisTerm(e) true
#else
#define isOfThisTerm(e) (e >= first)
#endif
#ifdef NEW_DIRECTORY_TAKES_AN_OFFER
#define takesOffers true
#else
#define takesOffers lists(mine, self)
#endif
#ifdef HEARTBEAT_COMMITS_AN_UNVERIFIED_LOG
#define trustsHeartbeats true
#else
#define trustsHeartbeats (mine >= first)
#endif

proctype directory(byte self) {
#ifdef UPGRADED
  has(running, self);
#endif
  do
  :: atomic {
      if
      :: mine == 0 && self < MEMBERS && terms < BOOTSTRAP_TERMS -> chooseMembers()
      :: mine > 0
      fi;
      skip;
      d_step { campaign(choice); choice = 0 }
    }

  /* It syncs the next entry of the leader, in place of any that conflict. */
  :: d_step {
      !holds(mine, last) ->
      e = last;
      do
      :: holds(mine, entry[e].parent) -> break
      :: else -> e = entry[e].parent
      od;
      mine = e;
      watchSpare();
      printf("> directory %d syncs entry %d\n", self, e)
    }

  /* It takes an offer. */
  :: d_step {
      has(offeredTo, me) && takesOffers && isSettled(mine, committed) ->
      find(takeable, offer);
      if
      :: isOfThisTerm(e) ->
        printf("> directory %d takes the offer\n", self);
        findHolders();
        checkQuorum(holds(committed, e) || isQuorum(e, votes & counted(e)));
        acknowledge()
      :: else
      fi
    }

  /* A heartbeat has the commit index, as far as any directory of its member has acknowledged. */
  :: d_step {
      commit > 0 && trustsHeartbeats ->
      for (i : 0 .. DIRECTORIES - 1) {
        find(commit, entry[disk[i]].index);
        if
        :: memberOf(i) == me && holds(disk[i], e) && entry[e].index <= entry[mine].index ->
          rest = entry[e].index;
          find(mine, rest);
          printf("> directory %d commits entry %d by a heartbeat\n", self, e);
          checkNothingLost(holds(committed, e))
        :: else
        fi
      };
      skip
    }

  /* The leader records this directory in place of its member's last one. */
  :: d_step {
      mayChange && !lists(last, self) && isReplaceable ->
      rest = entry[last].record;
      for (i : 0 .. DIRECTORIES - 1) { rest = rest & ~((memberOf(i) == me) << i) }
      change(entry[e].voters, 0, rest | only(self))
    }

  /* The leader commits the last entry of this directory, if a quorum has it. */
  :: d_step {
      terms > 0 && mine >= first && mine > commit ->
      e = mine;
      findHolders();
      if
      :: isQuorum(last, votes & counted(last)) ->
        commit = e;
        watchSpare();
        acknowledge();
        if /* An offer that the commit index has reached adds nothing. */
        :: offer <= entry[commit].index -> offer = 0; offeredTo = 0
        :: else
        fi
      :: else
      fi
    }

#ifdef REPLACING
  /* A founder that the first record lacks costs availability under any rule for replacements. */
  :: d_step {
      self < MEMBERS && !hasCaughtUp && entry[1].record == below(MEMBERS) ->
      checkElectionWithout(self)
    }
#endif

  /* The remaining steps are the leader's. */
  :: d_step {
      leads && commit > 0 && mayOffer && size[allVoters(last)] <= VOTERS_MAX &&
      has(allVoters(last), me) && offerable > offer && offerable > entry[commit].index ->
      offer = offerable;
      offeredTo = offerees & ~only(me);
      printf("> the leader offers index %d\n", offer)
    }
  :: d_step {
      leads && last < ENTRIES && writes < WRITES ->
      writes++;
      e = last;
      append(e);
      printf("> entry %d is a write\n", last)
    }
  :: atomic { /* It promotes or demotes some of the MOVERS, by a joint change. */
      leads && mayChange && mayMove && changes < CHANGES ->
      chooseMembers();
      d_step {
        if
        :: (choice & ~MOVERS) == 0 && choice != entry[last].voters ->
          changes++;
          change(entry[e].voters ^ choice, entry[e].voters, entry[e].record)
        :: else
        fi;
        choice = 0
      }
    }
  :: d_step {
      leads && hasRoom && entry[last].outgoing != 0 && holds(commit, entry[last].since) ->
      change(entry[e].voters, 0, entry[e].record)
    }
#if defined(UPGRADED) || defined(RECORD_IS_NOT_FIRST)
  :: atomic { /* It gives a legacy membership a record. */
      leads && mayChange && entry[last].record == LEGACY ->
      chooseMembers();
      d_step {
        if
        :: has(choice, self) && isQuorum(last, choice) -> change(entry[e].voters, 0, choice)
        :: else
        fi;
        choice = 0
      }
    }
#endif
#ifdef UPGRADED
  :: d_step { leads && knowsRecord(0) && knowsRecord(1) && knowsRecord(2) -> isProtected = true }
#endif
  od
}

init {
  atomic {
    d_step {
      for (i : 1 .. 31) { size[i] = size[i >> 1] + (i & 1) }
      for (i : 0 .. ANY) {
        members[i] = i & below(MEMBERS) | (i >> MEMBERS) & below(LOSERS) | i >> (MEMBERS + LOSERS)
      }
      entry[0].prefix = only(0);
      entry[0].voters = below(FOUNDERS);
      entry[0].record = LEGACY
    }
    for (choice : 0 .. DIRECTORIES - 1) { run directory(choice) }
    choice = 0
  }
}
