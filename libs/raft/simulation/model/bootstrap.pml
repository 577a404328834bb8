/*
 * How three founders bootstrap while they lose directories. Unlike raft.pml, this model runs in
 * real time: votes come one by one, and a lost directory is gone. `#ifdef` marks a mutant.
 *
 * Abstractions, each of which allows at least what the real system can do:
 *
 * 1. A log has one entry for each term, which stands for the record, the no-op and all writes. The
 *    members never change, so a replaced directory is never recorded.
 * 2. What a leader has sent can arrive at any later time, even after its directory is lost. A
 *    quorum of acknowledgments commits at once.
 * 3. A directory is only what it has synced, as in raft.pml.
 * 4. A vote counts at once, which only lets a leader begin earlier. Votes and campaigns that
 *    cannot count are left out, because they only raise terms, which forbids steps.
 * 5. Everybody grants pre-votes. Rebuild points and origins only forbid steps too.
 * 6. The founders are alike, so founder 0 is the first to lose its directory. Founder 2 loses none.
 */

#include "checks.pml"

#define isSeveral(set) (((set) & ((set) - 1)) != 0)

typedef Founder {
  byte directory;      /* a set of one */
  byte term, votedFor; /* 0 until it has voted */
  byte disk;           /* the term of its last entry, or 0 */
  byte voters, votes;  /* as a candidate: the founders that have voted, and their directories */
  byte replaced        /* the founders whose directory is not the one that gave the pre-vote */
}
Founder founder[3];

typedef Term {
  byte entries;     /* the terms in its leader's log; none without a leader */
  byte record, acks /* directories */
}
Term led[TERMS + 1];

byte committed; /* the terms whose leader has committed its log */
byte losses;
byte choice;    /* 0 between steps */

#ifdef ANSWER_REACHES_THE_NEXT_DIRECTORY
byte lateVoters[3 * (TERMS + 1)], lateVotes[3 * (TERMS + 1)];
#endif

hidden byte i, e;

#define me    founder[self]
#define rival founder[choice]

#define isRecordedFor(candidate) ((me.directory & led[candidate.disk].record) != 0)

#ifdef MAJORITY_BOOTSTRAPS
#define hasWon isSeveral(rival.voters)
#else
#define hasWon (rival.disk == 0 -> rival.voters == 7 : isSeveral(rival.voters))
#endif

#ifdef VOTES_AGAIN_FOR_THE_SAME_ID
#define ballot(candidate) only(candidate)
#define isFree (me.votedFor == 0 || me.votedFor == ballot(choice))
#else
#define ballot(candidate) 1
#define isFree (me.votedFor == 0)
#endif

#ifdef VOTE_WITHOUT_ITS_PRE_VOTE
#define gavePreVote true
#else
#define gavePreVote (!has(rival.replaced, self))
#endif

/* Nothing is promised once the last directory with an entry is lost. */
#define isLastCopy (me.disk > 0 && founder[0].disk + founder[1].disk + founder[2].disk == me.disk)

inline endCampaign(candidate) {
  founder[candidate].voters = 0;
  founder[candidate].votes = 0;
  founder[candidate].replaced = 0
}

inline enter(newTerm) {
  if
  :: newTerm > me.term -> me.term = newTerm; me.votedFor = 0
  :: else
  fi;
  endCampaign(self)
}

/* Each leader has what was committed in earlier terms. */
inline checkLeaders() {
  for (i : 1 .. TERMS) {
    checkNothingLost(led[i].entries == 0 || (committed & (only(i) - 1) & ~led[i].entries) == 0)
  };
  skip
}

/* A new record has the directories that have voted, and the present ones of the other founders. */
inline count() {
  if
  :: hasWon ->
    printf("> %d leads term %d\n", choice, rival.term);
    checkOneLeader(led[rival.term].entries == 0);
    led[rival.term].entries = led[rival.disk].entries | only(rival.term);
    e = rival.votes;
    for (i : 0 .. 2) { e = e | (has(rival.voters, i) -> 0 : founder[i].directory) };
    led[rival.term].record = (rival.disk == 0 -> e : led[rival.disk].record);
    endCampaign(choice);
    checkLeaders()
  :: else
  fi
}

proctype member(byte self) {
  do
  /* It campaigns, in any later term. */
  :: atomic {
      me.term < TERMS && (me.disk == 0 || isRecordedFor(me)) ->
      choice = me.term + 1;
      do
      :: choice < TERMS -> choice++
      :: break
      od;
      skip;
      d_step {
        enter(choice);
        me.votedFor = ballot(self);
        me.voters = only(self);
        me.votes = me.directory;
#ifdef ANSWER_REACHES_THE_NEXT_DIRECTORY
        me.voters = me.voters | lateVoters[3 * choice + self];
        me.votes = me.votes | lateVotes[3 * choice + self];
#endif
        printf("> %d campaigns in term %d\n", self, choice);
#ifdef ANSWER_REACHES_THE_NEXT_DIRECTORY
        choice = self;
        count();
#endif
        choice = 0
      }
    }

  /* It votes. */
  :: atomic {
      if
      :: self != 0 && founder[0].voters != 0 -> choice = 0
      :: self != 1 && founder[1].voters != 0 -> choice = 1
      :: self != 2 && founder[2].voters != 0 -> choice = 2
      fi;
      d_step {
        if
        :: (rival.term > me.term || rival.term == me.term && isFree) && rival.disk >= me.disk &&
           !has(rival.voters, self) && (rival.disk == 0 -> gavePreVote : isRecordedFor(rival)) ->
          enter(rival.term);
          me.votedFor = ballot(choice);
          rival.voters = rival.voters | only(self);
          rival.votes = rival.votes | me.directory;
#ifdef ANSWER_REACHES_THE_NEXT_DIRECTORY
          lateVoters[3 * me.term + choice] = lateVoters[3 * me.term + choice] | only(self);
          lateVotes[3 * me.term + choice] = lateVotes[3 * me.term + choice] | me.directory;
#endif
          printf("> %d votes for %d in term %d\n", self, choice, me.term);
          count()
        :: else
        fi;
        choice = 0
      }
    }

  /* It syncs the next entry of a leader, in place of any that conflict. */
  :: atomic {
      choice = (me.term > 0 -> me.term : 1);
      do
      :: choice < TERMS -> choice++
      :: break
      od;
      skip;
      d_step {
        if
        :: (led[choice].entries & ~led[me.disk].entries) != 0 ->
          enter(choice);
          e = 1;
          do
          :: has(led[choice].entries & ~led[me.disk].entries, e) -> break
          :: else -> e++
          od;
          me.disk = e;
          printf("> %d syncs entry %d in term %d\n", self, e, choice);
          if
          :: e == choice -> led[e].acks = led[e].acks | me.directory & led[e].record
          :: else
          fi;
          if
          :: isSeveral(led[choice].acks) ->
            led[choice].acks = led[choice].record; /* Who they were no longer matters. */
            committed = committed | only(choice)
          :: else
          fi;
          checkLeaders()
        :: else
        fi;
        choice = 0
      }
    }

  /* It loses its directory. */
  :: d_step {
      losses < LOSSES && self <= losses && self < 2 && !isLastCopy ->
      me.directory = only(3 + losses);
      losses++;
      me.term = 0;
      me.votedFor = 0;
      me.disk = 0;
      endCampaign(self);
      for (i : 0 .. 2) {
        e = founder[i].disk == 0 && founder[i].voters != 0 && !has(founder[i].voters, self);
        founder[i].replaced = founder[i].replaced | e << self
      };
      printf("> %d loses its directory\n", self)
    }
  od
}

init {
  atomic {
    for (choice : 0 .. 2) { founder[choice].directory = only(choice); run member(choice) };
    choice = 0
  }
}
