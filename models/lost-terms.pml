/* Nodes lose their term and vote while the voters change (ReportedTerms, Election, Replication).

   Any message may be late, repeated or lost. A node may act on all that is committed, which allows
   more than its commit index would. The voters change by one node at a time.

   Bounds: NODES, TERMS, ENTRIES and LOSSES. */

#include "entries.pml"

/* The first state. Usually node 0 leads term 1, and all nodes are voters. A search for a long
   counterexample begins later, and only the last node and node 0 campaign in it. */
#ifndef START
#define START 0
#endif
/* The last node has become a learner, and node 1 does not know that. */
#define ADDED 1
/* The same, and node 1 knows that the last node was removed earlier. */
#define ADDED_AGAIN 2
/* All others have the removal of the last node, but that node can still replace it (Figure 8). */
#define BEING_REMOVED 3

#define LAST (NODES - 1)

/* Until it has its term again, a node grants no vote, */
#define NO_VOTE 1
/* no commit relies on it, */
#define NO_PROMISE 2
/* and only committed entries change the members in its log. */
#define COMMITTED_MEMBERS 3
/* It waits for all other members. A majority is not enough: the candidate that has its forgotten
   vote may be the one that was not asked. */
#define ALL_REPORT 4
/* The members in the reports count too, because its log may lack some. */
#define REPORTED_MEMBERS 5
/* A report names the members whose removal is not committed, because they can still win. */
#define UNCOMMITTED_REMOVALS 6
/* A report that has a removed node as a member does not count: it may have been added again. */
#define RETURNED_MEMBERS 7
/* In the highest reported term, it votes for nobody. */
#define VOTE_FOR_ITSELF 8
/* A vote counts only for the process that has asked for it. That candidate may have lost its term
   too, and then reports an earlier one. */
#define SAME_RUN 9
/* Nobody votes for a node that its log has removed, because that node may not be asked. */
#define IGNORE_REMOVED 10

typedef Node {
  byte term;
  byte vote = NOBODY;
  byte last;
  bool campaigns;
  bool leads;
  byte requestedTerm; /* That of its requests for votes, while they may be on their way. */
  byte granted;

  bool remembers = true;
  byte termMax;         /* The highest reported term. */
  byte named[NODES];    /* The members in the report of each peer; empty without a report. */
  byte recorded[NODES]; /* Those of them that are in the peer's latest configuration. */
};

Node node[NODES];
byte losses;

/* For each entry: the learners, the term of the last change, and the nodes that were added. */
byte learners[ENTRIES + 1];
byte termOfChange[ENTRIES + 1];
byte added[ENTRIES + 1];

hidden byte missing, removed, known;


#define membersAt(e) (entry[e].voters | learners[e])
#define members(of) membersAt(node[of].last)
#define FOUNDERS (START == ADDED -> without(ALL_NODES, only(LAST)) : ALL_NODES)

inline checkSafety() {
  for (e : 1 .. ENTRIES) {
    for (f : 1 .. ENTRIES) {
      /* A term has one leader: of two entries of a term, one is before the other. */
      assert(f > entries || e >= f || entry[e].term != entry[f].term || has(entry[f].log, e));
      /* A committed entry is in the logs of all later leaders. */
      assert(!has(chosen, e) || entry[f].term <= entry[e].term || has(entry[f].log, e))
    }
  }
  skip /* A d_step cannot end with a loop. */
}

inline follow(newTerm) {
  if
  :: me.leads -> forgetHolders(me.term)
  :: else
  fi;
  if
  :: newTerm > me.term -> me.term = newTerm; me.vote = NOBODY
  :: else
  fi;
  me.campaigns = false;
  me.leads = false;
  if
  :: rule(SAME_RUN) -> me.requestedTerm = 0; me.granted = 0
  :: else
  fi
}

inline campaign() {
  follow(me.term + 1);
  printf("%d campaigns in term %d\n", self, me.term);
  me.vote = self;
  me.campaigns = true;
  me.granted = (me.requestedTerm == me.term -> me.granted : 0) | only(self);
  me.requestedTerm = me.term
}

inline appendCommand() {
  learners[entries + 1] = learners[me.last];
  termOfChange[entries + 1] = termOfChange[me.last];
  added[entries + 1] = added[me.last];
  append(votersOf(self));
  checkSafety()
}

inline change(itsVoters, itsLearners) {
  learners[entries + 1] = itsLearners;
  termOfChange[entries + 1] = me.term;
  added[entries + 1] = added[me.last] | without(itsLearners, members(self));
  append(itsVoters);
  checkSafety()
}

inline lead() {
  follow(me.term);
  me.leads = true;
  appendCommand()
}

inline forgetReports() {
  for (n : 0 .. NODES - 1) {
    me.named[n] = 0;
    me.recorded[n] = 0
  }
  me.termMax = 0
}

inline loseHardState() {
  printf("%d loses its term and vote\n", self);
  losses++;
  follow(me.term);
  me.remembers = false;
  me.term = entry[me.last].term;
  me.vote = NOBODY;
  forgetReports();
  me.termMax = me.term
}

/* RaftState.removedForCertain. */
inline findRemoved() {
  known = me.last;
  do
  :: !has(committed, known) -> known = entry[known].previous
  :: else -> break
  od;
  removed = without(FOUNDERS | added[known],
                    membersAt(known) | members(self) | without(added[me.last], added[known]))
}

/* ReportedTerms.missing. */
inline findMissing() {
  findRemoved();
  missing = members(self);
  for (n : 0 .. NODES - 1) {
    missing = missing | (rule(REPORTED_MEMBERS) -> me.named[n] : 0)
  }
  for (n : 0 .. NODES - 1) {
    if
    :: me.named[n] == 0
    :: rule(RETURNED_MEMBERS) && me.recorded[n] & removed &&
       hasQuorum(votersOf(self), ~only(self))
    :: else -> missing = without(missing, only(n))
    fi
  }
  missing = without(missing, removed | only(self))
}

inline regain() {
  findMissing();
  if
  :: missing == 0 || !rule(ALL_REPORT) && hasQuorum(votersOf(self), ~missing) ->
    follow(me.termMax);
    me.vote = (rule(VOTE_FOR_ITSELF) && me.term == me.termMax -> self : me.vote);
    printf("%d counts again, in term %d\n", self, me.term);
    me.remembers = true;
    forgetReports()
  :: else
  fi
}

/* Election.onRequestTerm at the peer, and ReportedTerms.take. */
inline takeReport() {
  printf("%d reports term %d to %d\n", peer, node[peer].term, self);
  me.termMax = (node[peer].term > me.termMax -> node[peer].term : me.termMax);
  me.recorded[peer] = members(peer);
  me.named[peer] = members(peer);
  e = node[peer].last;
  do
  :: rule(UNCOMMITTED_REMOVALS) && !has(committed, e) && hasQuorum(votersOf(peer), ~only(self)) ->
    e = entry[e].previous;
    me.named[peer] = me.named[peer] | membersAt(e)
  :: else -> break
  od;
  skip
}

/* Membership.ignores. */
#define ignores(peer) \
  (rule(IGNORE_REMOVED) && !has(members(self), peer) && \
   entry[node[peer].last].term <= termOfChange[me.last] && \
   !has(without(added[node[peer].last], added[me.last]), peer))

#define mayVoteFor(candidate) \
  ((me.remembers || !rule(NO_VOTE)) && isUpToDate(candidate.last, me.last) && \
   (candidate.requestedTerm > me.term || candidate.requestedTerm == me.term && me.vote == NOBODY))

inline onRequestVote() {
  follow(node[peer].requestedTerm);
  printf("%d votes for %d in term %d\n", self, peer, me.term);
  me.vote = peer;
  node[peer].granted = node[peer].granted | only(self)
}

/* Replication.allowed: whether storing `e` adds or replaces a configuration. */
#define differ(a, b) (entry[a].voters != entry[b].voters || learners[a] != learners[b])
#define changesMembers(e) (differ(e, entry[e].previous) || differ(me.last, entry[e].previous))

/* Stores one more entry on the way to `sent`, which the leader of its term has sent at any time. */
inline onAppendEntries() {
  follow(entry[sent].term);
  findFresh(sent);
  if
  :: e == 0
  :: e > 0 && rule(COMMITTED_MEMBERS) && !me.remembers && changesMembers(e) && !has(committed, e)
  :: else -> printf("%d stores entry %d\n", self, e); me.last = e
  fi;
  if
  :: has(entry[me.last].log, sent) && entry[sent].holders && (me.remembers || !rule(NO_PROMISE)) ->
    entry[sent].holders = entry[sent].holders | only(self)
  :: else
  fi
}

inline commit() {
  printf("%d commits entry %d\n", self, sent);
  chosen = chosen | only(sent);
  committed = committed | entry[sent].log;
  entry[sent].holders = 0;
  checkSafety()
}

#define mayChange \
  (me.leads && has(committed, me.last) && entries < ENTRIES && (START == 0 || peer == LAST))

proctype alone(byte self) {
  do
  :: d_step {
       me.remembers && !me.leads && !has(learners[me.last], self) && me.term < TERMS &&
       entries < ENTRIES && (START == 0 || self == 0 || self == LAST) -> campaign()
     }
  :: d_step {
       me.campaigns && hasQuorum(votersOf(self), me.granted) && entries < ENTRIES -> lead()
     }
  :: d_step { me.leads && entries < ENTRIES -> appendCommand() }
  :: d_step { losses < LOSSES && me.remembers && (START == 0 || self == 1) -> loseHardState() }
  :: d_step { !me.remembers -> regain() }
  od
}

proctype withPeer(byte self; byte peer) {
  do
  :: d_step { self != peer && !ignores(peer) && mayVoteFor(node[peer]) -> onRequestVote() }
  :: d_step { !me.remembers && node[peer].remembers -> takeReport() }
  :: d_step {
       mayChange && !has(members(self), peer) ->
       change(votersOf(self), learners[me.last] | only(peer))
     }
  :: d_step {
       mayChange && has(learners[me.last], peer) ->
       change(votersOf(self) | only(peer), without(learners[me.last], only(peer)))
     }
  :: d_step {
       mayChange && has(members(self), peer) && votersOf(self) != only(peer) ->
       change(without(votersOf(self), only(peer)), without(learners[me.last], only(peer)))
     }
  od
}

proctype withEntry(byte self; byte sent) {
  do
  :: d_step {
       entry[sent].term > me.term || entry[sent].term == me.term && !me.leads -> onAppendEntries()
     }
  :: d_step {
       me.leads && entry[sent].term == me.term && hasQuorum(votersOf(self), entry[sent].holders) ->
       commit()
     }
  od
}

inline commitLast() {
  chosen = chosen | only(me.last);
  committed = entry[me.last].log;
  entry[me.last].holders = 0
}

inline setAll(itsTerm, itsLast) {
  for (other : 0 .. LAST) {
    node[other].term = itsTerm;
    node[other].vote = 0;
    node[other].last = itsLast
  }
}

init {
  byte self, other;
  atomic {
    me.term = 1;
    me.leads = true;
    other = (START == ADDED || START == ADDED_AGAIN -> only(LAST) : 0);
    change(without(ALL_NODES, other), 0);
    commitLast();
    setAll(1, 1);
    if
    :: START == ADDED || START == ADDED_AGAIN ->
      change(votersOf(0), only(LAST));
      commitLast();
      setAll(1, 2);
      node[1].last = 1
    :: START == BEING_REMOVED ->
      change(ALL_NODES - only(LAST), 0);
      self = LAST;
      me.term = 2;
      appendCommand();
      setAll(3, 2);
      me.last = 3;
      self = 0;
      appendCommand()
    :: else
    fi;
    for (self : 0 .. LAST) {
      run alone(self);
      for (other : 0 .. LAST) {
        run withPeer(self, other)
      }
      for (other : 2 .. ENTRIES) {
        run withEntry(self, other)
      }
    }
  }
}
