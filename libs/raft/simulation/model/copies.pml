/*
 * Three voters whose directories may be rolled back to old copies. Old copies can begin a second
 * history, even with the terms of the first. README.md has the bounds. `#ifdef` marks a mutant.
 *
 * Abstractions:
 *
 * 1. A message arrives at once or never, and a member syncs at once. An election is one step, and
 *    its term stands for the votes. raft.pml has late messages, unsynced writes and memberships.
 * 2. An old copy has any prefix of the present log, any part of what that had committed, and the
 *    term of its last entry. A higher term would only forbid steps.
 * 3. Every member may have compacted all that it has committed. So a leader can always send a
 *    snapshot, and a member compares points only with its history.
 * 4. A member that finds a fork drops that message. Remembering the fork only forbids steps, and so
 *    does learning a committed point from another message than a greeting.
 *
 * Assumptions, each of which is a window in the real rules:
 *
 * 1. A leader's record is its first entry. The real one follows soon: see RECORD_IS_LATE.
 * 2. Twins are two leaderships with the same term. A member with entries of one hears from a leader
 *    with entries of the other only once each has committed that record: see TWINS_MEET_EARLY.
 * 3. Every append carries the leader's history. The real ones stop once the follower matches, which
 *    differs only if it follows both twins in turn.
 * 4. The list of leaderships is long enough to reach back to where two histories part.
 */

#include "checks.pml"

#define MEMBERS 3
#define NOBODY  MEMBERS

/*
 * Entries are numbered as they are created, and a log is the number of its last entry. All members
 * have committed entry 0. The number of a record stands for its random id. Members cannot compare
 * other numbers: they see only an entry's point, which is its index and its term.
 */
typedef Entry {
  byte parent, index, term;
  byte prefix;   /* the set of the entries up to this one */
  byte list;     /* the records among them */
  byte twins;    /* for the first entry of a leadership, those of its twins */
  byte disorder; /* the entries whose points are out of order with this one */
  byte forks     /* the commit points whose histories the rules tell apart from this one's */
}
Entry entry[ENTRIES + 1];
byte last, firsts; /* the newest entry, and the first entries of all leaderships */

byte log[MEMBERS], commit[MEMBERS], term[MEMBERS];
byte leader[MEMBERS]; /* whom it follows, which is itself if it leads */
byte heard[MEMBERS];  /* a committed entry of another member that it lacks, or 0 */
byte rollbacks;
byte choice, secondChoice; /* 0 between steps */

/* Scratch variables, which are no part of the state. */
hidden byte i, j, k, e, found, twin, isDropped;

#define holds(log, e)   has(entry[log].prefix, e)
#define leads(m)        (leader[m] == m)
#define isSamePoint(a, b) (entry[a].index == entry[b].index && entry[a].term == entry[b].term)
#define isBehind(a, b)  (entry[a].term < entry[b].term || \
  entry[a].term == entry[b].term && entry[a].index < entry[b].index)
#define goesBack(a, b)  (entry[a].index <= entry[b].index && entry[a].term > entry[b].term)

/* A history is a commit point with the list of the leaderships up to it. */
#define pointsOf(c)       (entry[c].list | only(c))
#define contradicts(c, e) ((entry[e].disorder & pointsOf(c)) != 0)
#define haveForked(m, n)  has(entry[commit[m]].forks, commit[n])

/* Sets e to the entry of the log at this index, or to its last one. */
inline find(end, at) {
  e = end;
  do
  :: entry[e].index > at -> e = entry[e].parent
  :: else -> break
  od
}

/* Sets `found` if the history up to b shows that the one up to a is another. */
inline compare(a, b) {
  for (j : 0 .. last) {
    found = found || has(pointsOf(b), j) && contradicts(a, j);
    for (k : 0 .. last) {
      if
      :: has(entry[b].list & ~entry[a].list, j) && has(entry[a].list, k) ->
#ifndef TERMS_WITHOUT_IDS
        found = found || entry[j].term == entry[k].term;
#endif
#ifndef GAP_IN_A_LIST_IS_IGNORED
        /* Both lists begin with entry 0, so j lies between two items of the list that lacks it. */
        found = found || entry[j].term < entry[k].term;
#endif
        skip
      :: else
      fi
    }
  }
}

/* Entries never change, so each is compared with all others once, which keeps the steps cheap. */
inline compareWithOthers() {
  for (i : 0 .. last) {
    found = goesBack(i, last) || goesBack(last, i);
    entry[i].disorder = entry[i].disorder | found << last;
    entry[last].disorder = entry[last].disorder | found << i;
    found = i != last && has(firsts, i) && has(firsts, last) && entry[i].term == entry[last].term;
    entry[i].twins = entry[i].twins | found << last;
    entry[last].twins = entry[last].twins | found << i
  }
  for (i : 0 .. last) {
    found = false;
    compare(i, last);
    compare(last, i);
    entry[i].forks = entry[i].forks | found << last;
    entry[last].forks = entry[last].forks | found << i
  }
  skip
}

#ifdef RECORD_IS_LATE
#define isRecord (!has(firsts, last) && has(firsts & ~1, log[self]))
#else
#define isRecord has(firsts, last)
#endif

inline append() {
  last++;
  firsts = firsts | (entry[log[self]].term != term[self]) << last;
  entry[last].parent = log[self];
  entry[last].index = entry[log[self]].index + 1;
  entry[last].term = term[self];
  entry[last].prefix = entry[log[self]].prefix | only(last);
  entry[last].list = entry[log[self]].list | isRecord << last;
  log[self] = last;
  printf("> member %d logs entry %d: index %d, term %d\n",
    self, last, entry[last].index, term[self]);
  /* No election follows the last entry, so forgetting what was heard only saves states. */
  for (i : 0 .. MEMBERS - 1) { heard[i] = (last < ENTRIES -> heard[i] : 0) }
  compareWithOthers()
}

inline chooseEntry(chosen, end) {
  chosen = end;
  do
  :: chosen > 0 -> chosen = entry[chosen].parent
  :: break
  od;
  skip /* Spin allows no jump into the d_step that follows. */
}

/* The member neither leads nor follows. Its followers lose their connections. */
inline stepDown(m) {
  for (i : 0 .. MEMBERS - 1) { leader[i] = (i == m || leader[i] == m -> NOBODY : leader[i]) }
  skip
}

inline dropIf(isFork) {
  checkNoFalseAlarm(!(isFork) || rollbacks > 0);
  isDropped = isDropped || (isFork)
}

/* Begins to receive a message from a leader. It is lost if assumption 2 excludes it. */
inline receive() {
  isDropped = false;
#ifndef TWINS_MEET_EARLY
  for (i : 1 .. last) {
    twin = (holds(log[self], i) -> entry[i].twins & entry[log[peer]].prefix : 0);
    isDropped = isDropped || twin && !(holds(commit[self], i) && twin & entry[commit[peer]].prefix)
  }
#endif
  skip
}

inline follow() {
  if
  :: leader[self] != peer -> stepDown(self)
  :: else
  fi;
  leader[self] = peer;
  term[self] = term[peer]
}

/*
 * It keeps its log if that has the point of the leader's entry, which must then be that entry. It
 * also skips an entry that it takes to be committed and compacted.
 */
inline store(sent) {
  find(log[self], entry[sent].index);
  if
  :: isSamePoint(e, sent) -> checkLogKept(e == sent)
  :: !isSamePoint(e, sent) && entry[sent].index <= entry[commit[self]].index
  :: else ->
    checkLogKept(holds(sent, commit[self]));
    log[self] = sent
  fi;
  heard[self] = (holds(log[self], heard[self]) -> 0 : heard[self])
}

/* It takes the leader's commit index, as far as it has matched the leader's log. */
inline commitUpTo(sent) {
  find(commit[peer], entry[sent].index);
  k = entry[e].index;
  find(log[self], k);
  commit[self] = (k > entry[commit[self]].index -> e : commit[self])
}

/* The leader sends one of its entries. One that the follower has already is like a heartbeat. */
inline receiveAppend(sent) {
  receive();
  dropIf(haveForked(self, peer));
  dropIf(contradicts(commit[self], sent) || contradicts(commit[self], entry[sent].parent));
  if
  :: !isDropped && term[peer] >= term[self] ->
    printf("> member %d gets entry %d from member %d\n", self, sent, peer);
    follow();
    find(log[self], entry[entry[sent].parent].index);
    if
    :: isSamePoint(e, entry[sent].parent) ->
      checkLogKept(e == entry[sent].parent);
      store(sent);
      commitUpTo(sent)
    :: else
    fi
  :: else
  fi
}

inline receiveSnapshot() {
  receive();
#ifndef FULL_SYNC_IS_NOT_CHECKED
  dropIf(haveForked(self, peer));
#endif
  if
  :: !isDropped ->
    printf("> member %d gets a snapshot of entry %d from member %d\n", self, commit[peer], peer);
    follow();
    store(commit[peer]);
    commitUpTo(commit[peer])
  :: else
  fi
}

/* The answer has only the leader's commit point, and the follower has applied that index. */
inline receiveReadIndex() {
  receive();
#ifndef READ_INDEX_IS_NOT_CHECKED
  dropIf(contradicts(commit[self], commit[peer]));
#endif
  if
  :: !isDropped ->
    printf("> member %d serves a read under member %d\n", self, peer);
    checkReadOfOneHistory(holds(log[peer], commit[self]))
  :: else
  fi
}

/* The peer's record says that this directory has held an entry, which may be any committed one. */
inline receiveRecord() {
  isDropped = false;
#ifndef OLD_COPY_CHECK_COMES_FIRST
  dropIf(haveForked(self, peer));
#endif
  for (i : 1 .. last) {
    find(log[self], entry[i].index);
    if
    :: !isDropped && holds(commit[peer], i) &&
       entry[i].index > entry[commit[self]].index && !isSamePoint(e, i) ->
      printf("> member %d gives up its files, as member %d knows of entry %d\n", self, peer, i);
      checkLogKept(holds(commit[peer], commit[self]))
    :: else
    fi
  }
  skip
}

#ifdef GREETING_TELLS_NOTHING
#define accepts(m, candidate) true
#else
#define accepts(m, candidate) !isBehind(log[candidate], heard[m])
#endif
#define endsBefore(log, e) (log != e && holds(e, log))

/* A deposed leader's entries may contradict what has been committed since, without any fork. */
#ifdef DEPOSED_LEADER_IS_COMPARED
#define isCurrent true
#else
#define isCurrent (term[peer] >= term[self])
#endif

/* What a member does with one of its peers. */
proctype link(byte self, peer) {
  do
  :: atomic { /* It wins with the peer's vote, in any later term, since elections can fail. */
      last < ENTRIES && term[self] < TERMS && term[peer] < TERMS && !haveForked(self, peer) &&
      !isBehind(log[self], log[peer]) && accepts(self, self) && accepts(peer, self) ->
      choice = (term[self] > term[peer] -> term[self] : term[peer]) + 1;
      do
      :: choice < TERMS -> choice++
      :: break
      od;
      skip;
      d_step {
        printf("> member %d wins term %d with member %d\n", self, choice, peer);
        checkElection(!endsBefore(log[self], heard[self]) && !endsBefore(log[self], heard[peer]));
        stepDown(self);
        stepDown(peer);
        leader[self] = self;
        term[self] = choice;
        term[peer] = choice;
        choice = 0;
        append()
      }
    }

  /* It commits the last entry of its follower, since the two are a quorum. */
  :: d_step {
      leads(self) && leader[peer] == self && holds(log[self], log[peer]) &&
      entry[log[peer]].term == term[self] && !holds(commit[self], log[peer]) ->
      commit[self] = log[peer];
      printf("> member %d commits entry %d\n", self, commit[self])
    }

  :: atomic {
      leads(peer) && isCurrent ->
      chooseEntry(choice, log[peer]);
      d_step { receiveAppend(choice); choice = 0 }
    }
  :: d_step {
      leads(peer) && term[peer] >= term[self] &&
      entry[commit[peer]].index > entry[commit[self]].index ->
      receiveSnapshot()
    }
  :: d_step {
      leader[self] == peer && entry[commit[peer]].term == term[peer] &&
      entry[commit[peer]].index <= entry[commit[self]].index ->
      receiveReadIndex()
    }
  :: d_step { receiveRecord() }

  /* It is greeted. Without a rollback, Raft's own rule for votes already implies what it learns. */
  :: d_step {
      rollbacks > 0 && last < ENTRIES && !haveForked(self, peer) &&
      !holds(log[self], commit[peer]) && isBehind(heard[self], commit[peer]) ->
      heard[self] = commit[peer];
      printf("> member %d hears of entry %d from member %d\n", self, commit[peer], peer)
    }
  od
}

/* What a member does alone. */
proctype member(byte self) {
  do
  :: d_step { leads(self) && last < ENTRIES -> append() }
  :: atomic {
      rollbacks < ROLLBACKS ->
      chooseEntry(choice, log[self]);
      d_step { find(commit[self], entry[choice].index); secondChoice = e };
      chooseEntry(secondChoice, secondChoice);
      d_step {
        printf("> member %d is rolled back to entry %d, with %d committed\n",
          self, choice, secondChoice);
        rollbacks++;
        stepDown(self);
        log[self] = choice;
        commit[self] = secondChoice;
        term[self] = entry[choice].term;
        heard[self] = 0;
        choice = 0;
        secondChoice = 0
      }
    }
  od
}

/* Member 0 leads term 1. */
init {
  atomic {
    d_step {
      entry[0].term = 1;
      entry[0].prefix = only(0);
      entry[0].list = only(0);
      firsts = only(0);
      for (i : 0 .. MEMBERS - 1) { term[i] = 1 }
      skip
    }
    for (choice : 0 .. MEMBERS - 1) {
      run member(choice);
      run link(choice, (choice + 1) % MEMBERS);
      run link(choice, (choice + 2) % MEMBERS)
    }
    choice = 0
  }
}
