/* Empty nodes found a cluster, and lose or roll back their disks (NodeIncarnation, ClusterIdentity,
   IdentityCheck, DivergenceCheck). Any message may be late, repeated or lost.

   Bounds: NODES, TERMS, ENTRIES, and the most WIPES and ROLLBACKS. Each node has two data
   directories, so its incarnation is one bit. */

#include "entries.pml"

/* A vote or an acceptance counts only if the log records the sender's directory. */
#define TRUST_RECORDS 1
/* A member with a new directory is a learner until that change is committed. */
#define REJOIN_AS_LEARNER 2
/* Nodes of clusters that were founded apart exchange nothing. */
#define CLUSTER_IDENTITY 3
/* Nor do nodes whose logs have different openings for a term, */
#define OPENINGS 4
/* or of which one lacks a committed entry of the other although it has a later term. */
#define LACKS_COMMITTED 5
/* A heartbeat names a committed entry that the receiver has accepted. If that is missing, the
   receiver was rolled back. */
#define PROVE_ROLLBACK 6
/* A second process with the directory of a member is refused (PeerResponses.uniqueness). */
#define UNIQUE_PROCESS 7

typedef Node {
  byte term;
  byte vote = NOBODY;
  byte last;
  bool campaigns;
  bool leads;
  byte granted;
  byte grantedByNew; /* The votes that came from second directories. */
};

Node node[NODES];

/* The nodes that run on their second directory, and those that were rolled back or have ended. */
byte wiped;
byte rolledBack;
byte ended;

/* For each entry: the nodes with a record, those whose second directory it names, and the first
   entry of its log, whose records identify the cluster. */
byte recorded[ENTRIES + 1];
byte recordedNew[ENTRIES + 1];
byte founding[ENTRIES + 1];

hidden byte trusted;
hidden byte hasOtherLeader, lacksCommitted;

#define electorate(of) (node[of].last == 0 -> ALL_NODES : votersOf(of))
#define logOf(of) entry[node[of].last].log

/* The nodes that the configuration of an entry trusts, if those in `new` have their second
   directories (Configuration.trusts). */
#define trustedBy(last, new) \
  (last == 0 || !rule(TRUST_RECORDS) -> ALL_NODES : \
   without(recorded[last], recordedNew[last] ^ new))

/* ClusterIdentity.conflictsWith. The founders of two logs are majorities of the same voters. */
#define conflicts(a, b) \
  (a > 0 && b > 0 && \
   recorded[founding[a]] & recorded[founding[b]] & \
   (recordedNew[founding[a]] ^ recordedNew[founding[b]]))

#define isOpening(e) (entry[e].term != entry[entry[e].previous].term)

/* Raft's guarantees hold within each cluster, unless a disk was rolled back. */
inline checkSafety() {
  for (e : 1 .. ENTRIES) {
    for (f : 1 .. ENTRIES) {
      if
      :: rolledBack == 0 && e <= entries && f <= entries && !conflicts(e, f) ->
        /* A term has one leader: of two entries of a term, one is before the other. */
        assert(e >= f || entry[e].term != entry[f].term || has(entry[f].log, e));
        /* A committed entry is in the logs of all later leaders. */
        assert(!has(chosen, e) || entry[f].term <= entry[e].term || has(entry[f].log, e))
      :: else
      fi
    }
  }
  skip /* A d_step cannot end with a loop. */
}

/* Even after rollbacks, `self` never mixes its log with another one. It takes no other entry for
   one of its own, and gives up none that it knows to be committed. */
inline checkFollowing(leadersLast) {
  for (e : 1 .. ENTRIES) {
    if
    :: has(without(logOf(self), entry[leadersLast].log), e) ->
      assert(!has(chosen, e) || entry[e].term == entry[leadersLast].term);
      for (f : 1 .. ENTRIES) {
        assert(!has(entry[leadersLast].log, f) ||
               entry[e].term != entry[f].term || entry[e].index != entry[f].index)
      }
    :: else
    fi
  }
  skip
}

/* DivergenceCheck.hasDiverged. The number of an opening stands for its random number. */
inline checkDivergence(theirs) {
  hasOtherLeader = false;
  lacksCommitted = false;
  for (e : 1 .. ENTRIES) {
    if
    :: has(without(logOf(self), entry[theirs].log), e) ->
      lacksCommitted = lacksCommitted || has(chosen, e) && entry[theirs].term >= me.term &&
                       entry[theirs].term != entry[e].term;
      for (f : 1 .. ENTRIES) {
        hasOtherLeader = hasOtherLeader || has(entry[theirs].log, f) && isOpening(e) &&
                         isOpening(f) && entry[e].term == entry[f].term
      }
    :: else
    fi
  }
  /* It accuses no intact node of the same cluster. */
  assert(!hasOtherLeader && !lacksCommitted || rolledBack || conflicts(me.last, theirs))
}

/* A node may not know what is committed, so only a rollback may need the second rule. */
#define hasDiverged \
  (rule(OPENINGS) && hasOtherLeader || rule(LACKS_COMMITTED) && lacksCommitted && rolledBack)

/* IdentityCheck.admits, up to the check of divergence. */
#define admits(theirs) \
  (!has(ended, self) && !(rule(CLUSTER_IDENTITY) && conflicts(me.last, theirs)))

inline follow(newTerm) {
  if
  :: newTerm > me.term -> me.term = newTerm; me.vote = NOBODY
  :: else
  fi;
  me.campaigns = false;
  me.leads = false;
  me.granted = 0;
  me.grantedByNew = 0
}

inline campaign() {
  follow(me.term + 1);
  printf("%d campaigns in term %d\n", self, me.term);
  me.vote = self;
  me.campaigns = true;
  me.granted = only(self);
  me.grantedByNew = wiped & only(self)
}

#define isAskedBy(peer) \
  (node[peer].campaigns && !has(node[peer].granted, self) && node[peer].term >= me.term && \
   admits(node[peer].last) && isUpToDate(node[peer].last, me.last))

inline grant() {
  printf("%d votes for %d in term %d\n", self, peer, node[peer].term);
  node[peer].granted = node[peer].granted | only(self);
  node[peer].grantedByNew = node[peer].grantedByNew | wiped & only(self)
}

inline onRequestVote() {
  checkDivergence(node[peer].last);
  if
  :: !hasDiverged -> follow(node[peer].term); me.vote = peer; grant()
  :: else
  fi
}

inline appendAndCheck(itsVoters, itsRecords, itsNew) {
  recorded[entries + 1] = itsRecords;
  recordedNew[entries + 1] = itsNew;
  founding[entries + 1] = (me.last == 0 -> entries + 1 : founding[me.last]);
  append(itsVoters);
  checkSafety()
}

/* The first entry of a cluster records the nodes that have elected its leader. */
inline lead() {
  if
  :: me.last == 0 -> appendAndCheck(ALL_NODES, me.granted, me.grantedByNew)
  :: else -> appendAndCheck(votersOf(self), recorded[me.last], recordedNew[me.last])
  fi;
  follow(me.term);
  me.leads = true
}

/* Records the directory of a peer. If it had another one, that is Configuration.rejoining. */
inline record() {
  trusted = (rule(REJOIN_AS_LEARNER) && has(recorded[me.last], peer) -> 0 : votersOf(self));
  appendAndCheck(without(votersOf(self), only(peer)) | trusted & only(peer),
                 recorded[me.last] | only(peer),
                 recordedNew[me.last] | wiped & only(peer))
}

#define isTrusted(peer) has(trustedBy(me.last, wiped), peer)

/* IdentityCheck.isForOtherDirectory. */
#define isForOtherDirectory(sent) has(recorded[sent] & (recordedNew[sent] ^ wiped), self)

/* Stores one more entry on the way to `sent`, which its leader has sent at any time. */
inline onAppendEntries() {
  checkDivergence(sent);
  if
  :: !hasDiverged ->
    checkFollowing(sent);
    follow(entry[sent].term);
    findFresh(sent);
    if
    :: e > 0 -> printf("%d stores entry %d\n", self, e); me.last = e
    :: else
    fi;
    if
    :: has(logOf(self), sent) && has(trustedBy(sent, wiped), self) ->
      entry[sent].holders = entry[sent].holders | only(self)
    :: else
    fi
  :: else
  fi
}

/* The leader of the committed entry `sent` has this node's acceptance of it. */
inline onHeartbeat() {
  if
  :: rule(PROVE_ROLLBACK) && !has(logOf(self), sent) ->
    assert(has(rolledBack, self));
    ended = ended | only(self);
    follow(me.term)
  :: else ->
    /* The node commits its log up to that index. */
    assert(has(logOf(self), sent) || entry[me.last].index < entry[sent].index)
  fi
}

inline commit() {
  printf("%d commits entry %d\n", self, sent);
  chosen = chosen | only(sent);
  checkSafety()
}

inline wipe() {
  printf("%d loses its disk\n", self);
  follow(me.term);
  wiped = wiped | only(self);
  me.term = 0;
  me.vote = NOBODY;
  me.last = 0
}

/* The copy is from the time before the node stored this entry. */
inline rollBack(lost) {
  printf("%d is rolled back, and loses entry %d\n", self, lost);
  follow(me.term);
  rolledBack = rolledBack | only(self);
  me.last = entry[lost].previous;
  me.term = entry[me.last].term;
  me.vote = NOBODY
}

#define isSettled (me.leads && has(chosen, me.last) && entries < ENTRIES)

proctype alone(byte self) {
  do
  :: d_step {
       !me.leads && !has(ended, self) && me.term < TERMS && entries < ENTRIES &&
       has(electorate(self), self) && isTrusted(self) -> campaign()
     }
  :: d_step {
       me.campaigns && entries < ENTRIES &&
       hasQuorum(electorate(self), me.granted & trustedBy(me.last, me.grantedByNew)) -> lead()
     }
  :: d_step { size(wiped) < WIPES && !has(wiped, self) -> wipe() }
  od
}

proctype withPeer(byte self; byte peer) {
  do
  :: d_step {
       isAskedBy(peer) && (node[peer].term > me.term || me.vote == NOBODY) -> onRequestVote()
     }
  :: d_step { isAskedBy(peer) && !rule(UNIQUE_PROCESS) -> grant() /* A copy has a vote too. */ }
  :: d_step {
       isSettled && !has(recorded[me.last] & ~(recordedNew[me.last] ^ wiped), peer) &&
       !conflicts(me.last, node[peer].last) -> record()
     }
  :: d_step { /* A learner is promoted. */
       isSettled && !has(votersOf(self), peer) ->
       appendAndCheck(votersOf(self) | only(peer), recorded[me.last], recordedNew[me.last])
     }
  od
}

proctype withEntry(byte self; byte sent) {
  do
  :: d_step {
       sent <= entries && entry[sent].term >= me.term + me.leads && admits(sent) &&
       !isForOtherDirectory(sent) -> onAppendEntries()
     }
  :: d_step {
       has(chosen, sent) && has(entry[sent].holders, self) && entry[sent].term >= me.term &&
       has(recorded[sent], self) && admits(sent) && !isForOtherDirectory(sent) -> onHeartbeat()
     }
  :: d_step {
       me.leads && has(logOf(self), sent) && entry[sent].term == me.term && !has(chosen, sent) &&
       hasQuorum(votersOf(self), entry[sent].holders) -> commit()
     }
  :: d_step {
       has(logOf(self), sent) && size(rolledBack) < ROLLBACKS && !has(rolledBack, self) ->
       rollBack(sent)
     }
  od
}

init {
  byte self, other;
  atomic {
    for (self : 0 .. NODES - 1) {
      run alone(self);
      for (other : 0 .. NODES - 1) {
        run withPeer(self, other)
      }
      for (other : 1 .. ENTRIES) {
        run withEntry(self, other)
      }
    }
  }
}
