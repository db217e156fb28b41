/* Sets and logs for both models.

   Each entry that a leader has ever created has a number from 1 on, and 0 stands for no entry. An
   entry knows the entries before it, so a log is just the number of its last entry. */

/* A set of nodes or of entries has a bit for each. */
#define only(x) (1 << (x))
#define has(set, x) ((set) >> (x) & 1)
#define without(set, others) ((set) & ~(others))
#define size(set) (has(set, 0) + has(set, 1) + has(set, 2) + has(set, 3) + has(set, 4))
#define hasQuorum(voters, agreeing) (2 * size((voters) & (agreeing)) > size(voters))
#define ALL_NODES (only(NODES) - 1)
#define NOBODY 9

/* -DWITHOUT=NAME removes a rule. */
#ifndef WITHOUT
#define WITHOUT 0
#endif
#define rule(name) (WITHOUT != name)

typedef Entry {
  byte term;
  byte index;
  byte previous;
  byte log;     /* This entry and all before it. */
  byte voters;  /* The configuration from this entry on. */
  byte holders; /* The nodes whose acceptance its leader may count. */
};

Entry entry[ENTRIES + 1];
byte entries;

/* The entries that their own leader has committed. */
byte chosen;

/* Those and all before them. */
byte committed;

/* Variables of loops, which are no part of the state. */
hidden byte e, f, n;

/* The node that takes a step, and the voters by the log of a node. */
#define me node[self]
#define votersOf(of) entry[node[of].last].voters

#define isUpToDate(candidate, voter) \
  (entry[candidate].term > entry[voter].term || \
   entry[candidate].term == entry[voter].term && entry[candidate].index >= entry[voter].index)

/* The leader `self` appends an entry. */
inline append(itsVoters) {
  entries++;
  printf("%d appends entry %d of term %d, voters %d\n", self, entries, me.term, itsVoters);
  entry[entries].term = me.term;
  entry[entries].index = entry[me.last].index + 1;
  entry[entries].previous = me.last;
  entry[entries].log = entry[me.last].log | only(entries);
  entry[entries].voters = itsVoters;
  entry[entries].holders = only(self);
  me.last = entries
}

/* Sets `e` to the first entry up to `sent` that the log of `self` lacks, or to 0. */
inline findFresh(sent) {
  e = 0;
  f = sent;
  do
  :: f > 0 && !has(entry[me.last].log, f) -> e = f; f = entry[f].previous
  :: else -> break
  od
}

/* Acceptances are of no use to a node that no longer leads. */
inline forgetHolders(ofTerm) {
  for (f : 1 .. ENTRIES) {
    if
    :: entry[f].term == ofTerm -> entry[f].holders = 0
    :: else
    fi
  }
}
