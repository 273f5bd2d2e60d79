/*
 * The epoch protocol of the cluster file system (design note 0006), with one tracked change.
 * Property: once that change is acknowledged, every later majority epoch and every round of all
 * nodes starts from a tree that has it. docs/internals/epoch-model.md lists the abstractions.
 *
 * One step is a whole round. Any nodes may be its members, and each of them may get any distance
 * before the round ends. Sets of nodes are bit masks. Comments name the code that a rule copies.
 */

/* ---- The configuration. NODES (2 to 4) and EPOCHS (the highest epoch number) are required. */

#ifndef DEVICE
#define DEVICE 0 /* the QDevice's votes */
#endif
#ifndef HEAVY
#define HEAVY 1 /* the first node's votes */
#endif
#ifndef LOWERED
#define LOWERED 0 /* 1: an operator may lower the expected votes */
#endif
#ifndef RESIZE
#define RESIZE 0 /* nodes are added and removed, beginning with this many */
#endif
#ifndef REMOVED
#define REMOVED 0 /* votes that were removed from the configuration during epoch 1 */
#endif
#ifndef ABSENCES
#define ABSENCES 0 /* 1: the group may lack nodes that Corosync counts */
#endif
#ifndef PAUSES
#define PAUSES 0 /* 1: a paused node may lose the QDevice's vote without losing quorum */
#endif
#ifndef DISKS
#define DISKS 0 /* 1: a disk may lag behind its process, and a member may fail to promise */
#endif
#ifndef ROUNDS
#define ROUNDS 0 /* search for a readable counterexample with at most this many rounds */
#endif

#define REPLAY (ROUNDS > 0) /* take only steps that the simulator can replay */

/* ---- The faults; FAULT selects one. */

#define EARLY_UNBROKEN    1 /* a node may continue alone as soon as it has entered an epoch */
#define NO_DEVICE_GUARD   2 /* a new connection to qnetd is trusted at once */
#define LOWERED_IS_STRONG 3 /* lowered votes and the QDevice's vote make a majority epoch */
#define MISSED_REFUSAL    4 /* a node is not told that it lost quorum */
#define RANK_BY_EPOCH     5 /* a later weak epoch beats a tree with more of the epoch before it */
#define WEAK_UNBROKEN     6 /* a weak epoch lets its nodes continue alone */
#define LEAVER_UNBROKEN   7 /* so may a process that has left the group */
#define UNNOTICED_SILENCE 8 /* so may a process that was excluded for its silence */
#define ABSENCE_SUFFICES  9 /* a node that is not in the group is taken to be unable to continue */
#define ANY_OUTSIDER     10 /* so is a node outside the leader's last epoch */
#define STALE_EVIDENCE   11 /* so is a node that was seen to leave in an earlier ring */
#define WEAK_AFTER_REMOVAL 12 /* a majority is measured against a vote that was removed */
#define RECOUNT_SUFFICES   13 /* a recount excuses a node although the last epoch is incomplete */
#define REGAIN_UNCONFIRMED 14 /* a loss of quorum is forgotten without an acknowledged request */
#define REGAIN_LOWERED     15 /* or after one that was acknowledged under lowered votes */
#ifndef FAULT
#define FAULT 0
#endif

/* A trail regains quorum only if its fault needs that step. */
#define WITH_REGAIN (!REPLAY || FAULT == REGAIN_UNCONFIRMED || FAULT == REGAIN_LOWERED)

/* ---- Sets */

#define ALL          ((1 << NODES) - 1)
#define BIT(n)       (1 << (n))
#define IN(n, s)     (((s) >> (n)) & 1)
#define WITHIN(a, b) (((a) & ~(b)) == 0)
#define COUNT(s)     (IN(0, s) + IN(1, s) + IN(2, s) + IN(3, s))
#define MAX(a, b)    ((a) > (b) -> (a) : (b))
#define EACH(s)      for (n : 0 .. NODES - 1) { if :: IN(n, s) ->
#define END          :: else fi }; n = 0

/* Chooses any subset. */
inline choose(subset, set) {
  subset = (set);
  do
  :: break
  :: IN(0, subset) && n < 1 -> subset = subset & ~1; n = 1
  :: IN(1, subset) && n < 2 -> subset = subset & ~2; n = 2
  :: IN(2, subset) && n < 3 -> subset = subset & ~4; n = 3
  :: IN(3, subset) && n < 4 -> subset = subset & ~8; n = 4
  od;
  n = 0
}

/* SHOW prints a line of a counterexample. REACHED shows that a search was not vacuous. */
#if ROUNDS
#define SHOW(word, s) \
  if :: (s) -> printf(word); EACH(s) printf(" %d", n + 1) END; printf("\n") :: else fi
#define REACHED(what) skip
#else
#define SHOW(word, s) skip
#define REACHED(what) c_code { static int seen; if (!seen) { seen = 1; puts("reached " what); } }
#endif

/* ---- The state between rounds */

/* A tree and its history (EpochRecord), reduced to what the rules read. */
typedef Tree {
  byte strong;     /* the last majority epoch */
  byte majorityOf; /* the configured votes at that time */
  byte held;       /* how much of it: the flags WITH_CHANGE and COMPLETE */
  byte weak;       /* the last weak epoch after it; 0 without one */
  byte changed;    /* the last of those that has a change */
  byte nodes;      /* the members of the last epoch of any kind */
  bit has          /* the tracked change */
};
#define WITH_CHANGE 1
#define COMPLETE    2

Tree tree[NODES];       /* in the process */
#if DISKS
Tree disk[NODES];
#endif
byte promised[NODES];
byte configured[NODES]; /* the votes in the node's corosync.conf */
byte cluster;           /* the nodes that exist */
bit resizing;           /* the last addition or removal is not acknowledged yet */
byte unbroken;          /* Epochs.unbroken */
byte steady;            /* DeviceGuard.isSteady, whenever the node has the vote */
byte inEpoch;           /* RoundProgress.open: from entering until the next round or a restart */
bit acknowledged;
byte sawLeave[NODES];   /* only with STALE_EVIDENCE: the nodes that this one saw leave */
byte rounds, previous;  /* only with ROUNDS: their number, and the members of the last */

/* ---- The state of one round; zero between rounds */

byte members;                  /* the processes in the group */
byte counted;                  /* the nodes that Corosync counts */
byte recounted;                /* those of them in Absentees.dropped, and no longer in lagging */
byte witness, expected, total; /* Votes.witness, Corosync's expected votes, Votes.configured */
byte leader, number;
Tree past;                     /* the leader's */
bit may, strong;
byte got, stored;              /* the members that got this far in the process, and on disk */
byte some, n;
int best;

/* ---- The rules */

#define VOTES(s)    (COUNT(s) + (HEAVY - 1) * IN(0, s))
#define EXPECTED    (expected < total - DEVICE -> expected : total)     /* VotesReader.count */
#define MAJORITY(s) (2 * VOTES(s) > EXPECTED)                           /* Votes.isMajority */
#define OUTRIGHT(s) (2 * VOTES(s) > total)                              /* ...OfConfigured */
#define SUFFICE(s)  (2 * (VOTES(s) + witness) > expected)               /* Votes.suffice */
#define SAFE(s)     (MAJORITY(s) || (s) == members && SUFFICE(members)) /* Round.safeWith */

/* TreeRank. Its other keys depend on untracked changes, so any member may win a tie. */
#if FAULT == RANK_BY_EPOCH
#define KEYS(t) (32 * t.strong + 2 * t.weak + t.has)
#else
#define HELD(t) (t.changed && t.held >= COMPLETE -> COMPLETE : t.held & WITH_CHANGE)
#define KEYS(t) (128 * t.strong + 32 * HELD(t) + 2 * t.changed + (t.changed && t.has))
#endif
#define RANK(n)  (REPLAY -> 64 * KEYS(tree[n]) + 4 * tree[n].weak + 3 - n : KEYS(tree[n]))
#define LEADS(n) (IN(n, members) && RANK(n) == best)

/* TreeRank.hasAllOf */
#define HAS_ALL ((past.nodes & members) && \
  (COUNT(past.nodes & ~members) <= 1 || 2 * COUNT(past.nodes & members) >= past.majorityOf))

/* Round.mayAct, once accountForAbsent() has the evidence that Round.isCountedBy asks for. */
#define INHERITS  WITHIN(past.nodes, members)
#define CONTINUES (IN(leader, unbroken) && (IN(leader, steady) || FAULT == NO_DEVICE_GUARD))
#define MAY_ACT   (SUFFICE(members) && (MAJORITY(members) || INHERITS || CONTINUES))

/* Round.majorityOf */
#define KNOWN     MAX(total, past.majorityOf - (FAULT != WEAK_AFTER_REMOVAL))
#define IS_STRONG (2 * (VOTES(members) + witness) > KNOWN && \
  (OUTRIGHT(members) || (MAJORITY(members) -> FAULT == LOWERED_IS_STRONG : !past.weak)))

/* Epochs.mayContinueEpoch and Epochs.hasTakenPart */
#define MAY_CONTINUE (strong || FAULT == WEAK_UNBROKEN)
#define TOOK_PART    ((SAFE(stored) || FAULT == EARLY_UNBROKEN) && (MAY_CONTINUE || OUTRIGHT(stored)))

/* The nodes that are still in this one's epoch: the last round of each included the other. */
#define LISTS(i, x) (IN(x, tree[i % NODES].nodes) << i)
#define PEERS(x)    (inEpoch & tree[x].nodes & (LISTS(0, x) | LISTS(1, x) | LISTS(2, x) | LISTS(3, x)))

/*
 * Epochs.confirmed and Epochs.hasRegainedQuorum, if the nodes s store the request of node x.
 * Lowered votes would let any of them acknowledge it.
 */
#define MOST(x, s)     (2 * VOTES(s) > configured[x])
#define CONFIRMS(x, s) (MOST(x, s) || (s) == tree[x].nodes || LOWERED && FAULT == REGAIN_LOWERED && (s))
#define REGAINS(x, s)  (IN(x, inEpoch) && MOST(x, tree[x].nodes) && \
  (CONFIRMS(x, s) || FAULT == REGAIN_UNCONFIRMED))

inline copy(to, from) {
  to.strong = from.strong; to.majorityOf = from.majorityOf; to.held = from.held;
  to.weak = from.weak; to.changed = from.changed; to.nodes = from.nodes; to.has = from.has
}

inline clear(t) {
  t.strong = 0; t.majorityOf = 0; t.held = 0; t.weak = 0; t.changed = 0; t.nodes = 0; t.has = 0
}

/* Some of the members that got this far also write it to disk. */
inline store() {
#if DISKS
  choose(stored, got);
  d_step { EACH(stored) copy(disk[n], tree[n]) END }
#else
  stored = got
#endif
}

/* ---- Corosync and the QDevice */

/* Corosync expects the highest number of votes that one of the nodes has configured. */
inline countVotes() {
  d_step { total = 0; EACH(members) total = MAX(total, configured[n]) END; expected = total }
}

/*
 * Before qnetd votes for a ring, every other node has been refused and has lost quorum, or was
 * paused and has lost its connection (design note 0010). A majority of nodes needs no vote, and the
 * nodes outside it may notice nothing.
 */
inline vote() {
  witness = DEVICE;
  choose(some, ABSENCES * ALL & ~members);
  counted = members | some;
  choose(some, PAUSES * unbroken & steady & ~counted);
  d_step {
    SHOW("vote", counted);
    SHOW("pause", some);
    steady = steady & ~some;
    unbroken = (FAULT == MISSED_REFUSAL -> unbroken : unbroken & (counted | some))
  }
}

/* Other values have the same effect as one of these. */
inline lowerVotes() {
  if
  :: skip
  :: counted == members && VOTES(members) < total - DEVICE ->
     expected = VOTES(members);
     d_step { SHOW("lower", members) }
  :: !REPLAY && DEVICE && !witness -> expected = total - DEVICE /* also after Corosync's start */
  fi
}

/* ---- A round */

inline elect() {
  d_step { EACH(members) best = MAX(best, RANK(n)); sawLeave[n] = sawLeave[n] & ~members END }
  if
  :: LEADS(0) -> leader = 0
  :: LEADS(1) -> leader = 1
#if NODES > 2
  :: LEADS(2) -> leader = 2
#endif
#if NODES > 3
  :: LEADS(3) -> leader = 3
#endif
  fi
}

/*
 * Absentees.isHarmless for nodes that left the ring and are counted again. In between, they may
 * have had any rounds. The model does not rely on the recount being current: if all nodes are
 * counted, vote() refuses none.
 */
inline recount() {
  if
  :: skip
  :: (!REPLAY || FAULT == RECOUNT_SUFFICES) && counted != members &&
     (WITHIN(tree[leader].nodes, members) || FAULT == RECOUNT_SUFFICES) ->
     d_step { recounted = counted & ~members; SHOW("recount", recounted) }
  fi
}

/*
 * Absentees. The leader needs evidence that each node that is counted but is no member cannot
 * continue. None can if all nodes of the last epoch are members. Otherwise it must have left the
 * group or been excluded for its silence, and either ends `unbroken`.
 */
inline accountForAbsent() {
  some = counted & ~members & ~recounted & ~sawLeave[leader];
  some = (INHERITS -> 0 : (FAULT == ANY_OUTSIDER -> some & past.nodes : some));
#if FAULT == ABSENCE_SUFFICES
  some = 0
#elif FAULT == UNNOTICED_SILENCE
  SHOW("exclude", some)
#elif FAULT == LEAVER_UNBROKEN
  SHOW("leave", some)
#else
  SHOW("leave", some);
  unbroken = unbroken & ~some
#endif
}

/* A member of the first round has left the group and rejoined. The other nodes saw it only leave. */
inline leaveAndRejoin() {
  if
  :: rounds == 1 ->
     select(some : 0 .. NODES - 1);
     some = BIT(some) & members;
     if :: some && members != ALL :: else -> goto ended fi;
     d_step {
       SHOW("rejoin", some);
       unbroken = unbroken & ~some;
       EACH(ALL & ~members) sawLeave[n] = some END
     }
  :: else
  fi
}

/* A member takes the leader's tree even if no epoch opens. Two members at a time cover all cases. */
inline adopt() {
  got = members & ~BIT(leader);
  d_step {
    SHOW("adopt", got);
    EACH(got) copy(tree[n], past); promised[n] = MAX(promised[n], promised[leader]) END
  }
  store()
}

/* Epochs.opened; and Epochs.proceed, when enough members have stored the epoch. */
inline enter() {
  d_step {
    SHOW("enter", got);
    EACH(got)
      copy(tree[n], past);
      tree[n].nodes = members;
      if
      :: strong ->
         tree[n].strong = number; tree[n].majorityOf = total;
         tree[n].held = 0; tree[n].weak = 0; tree[n].changed = 0
      :: else ->
         tree[n].weak = (ROUNDS -> number : 1); /* the number only breaks ties */
         tree[n].held = (!past.weak && HAS_ALL -> past.held | COMPLETE : past.held)
      fi
    END
  }
  store();
  d_step {
    inEpoch = (DEVICE && WITH_REGAIN -> inEpoch | got : 0);
    if :: !MAY_CONTINUE -> unbroken = unbroken & ~got :: else fi;
    if :: DEVICE && TOOK_PART -> unbroken = unbroken | got :: else fi;
    if :: DEVICE && SAFE(stored) -> steady = steady | got :: else fi; /* a request is acknowledged */
    if
    :: REPLAY && !IN(leader, got) -> /* only a crash keeps the leader from its own OPEN */
       SHOW("restart", BIT(leader)); unbroken = unbroken & ~BIT(leader)
    :: else
    fi
  }
}

/* The tracked change. One that is not acknowledged is like any untracked change. */
inline change() {
  choose(stored, got);
  if
  :: SAFE(stored) && (IN(leader, stored) || !REPLAY) ->
     choose(some, DISKS * got & ~stored);
     d_step {
       SHOW("change", stored);
       EACH(stored | some)
         tree[n].has = 1;
         if :: strong -> tree[n].held = WITH_CHANGE :: else -> tree[n].changed = number fi
       END;
#if DISKS
       EACH(stored) copy(disk[n], tree[n]) END;
#endif
       acknowledged = 1
     }
     REACHED("acknowledged");
     if :: counted != members && !INHERITS -> REACHED("absent") :: else fi;
     if :: recounted -> REACHED("recounted") :: else fi;
     if :: witness -> REACHED("device") :: else fi;
     if :: RESIZE && COUNT(cluster) > RESIZE -> REACHED("added") :: else fi;
     if :: RESIZE && COUNT(cluster) < RESIZE -> REACHED("removed") :: else fi
  :: else
  fi
}

/* An untracked change. Its epoch's number matters only if the tracked one can be in a weak epoch. */
inline changeWeakEpoch() {
  choose(some, got);
  d_step { SHOW("untracked", some); EACH(some) tree[n].changed = (LOWERED -> 1 : number) END }
}

/*
 * An operator adds an empty node, or removes one that is permanently off. Members store the new
 * corosync.conf one by one, and the next such change waits until this one is acknowledged.
 */
inline resize() {
  if
  :: !resizing ->
     select(some : 0 .. NODES - 1);
     if
     :: !IN(some, members) ->
        d_step {
          cluster = cluster ^ BIT(some);
          resizing = 1;
          clear(tree[some]);
          promised[some] = 0;
          configured[some] = IN(some, cluster) * COUNT(cluster)
        }
     :: else
     fi
  :: else
  fi;
  choose(some, got);
  d_step { EACH(some) configured[n] = COUNT(cluster) END; resizing = resizing && !SAFE(some) }
  countVotes()
}

/* The members promise the epoch, the leader opens it, and some of them enter it. */
inline open() {
#if DISKS
  choose(some, members);
#else
  some = members;
#endif
  d_step { EACH(some) promised[n] = number END }
  if :: SAFE(some) :: else -> goto ended fi;
  choose(got, some);
  if :: got :: else -> goto ended fi;
  enter();
  if :: !strong && expected < total && acknowledged -> REACHED("lowered") :: else fi;
  if :: skip :: !strong -> changeWeakEpoch() fi;
#if RESIZE
  if :: skip :: SAFE(got) -> resize() fi;
#endif
  if
  :: !acknowledged && expected == total && (strong || !LOWERED) -> change()
  :: skip
  fi
}

/*
 * States that differ only in the names of the nodes are equivalent. Sorting the nodes after each
 * round merges most of them; a poor key costs time, but omits nothing.
 */
#define SWAP(a, b)   some = a; a = b; b = some
#define SWAP_BITS(s) s = (IN(n, s) == IN(n + 1, s) -> s : s ^ (3 << n))
#define ORDER(i) ((((KEYS(tree[i]) * 2 + tree[i].weak) * 16 + promised[i]) * 8 + configured[i]) * 64 + \
  COUNT(tree[i].nodes) * 8 + IN(i, tree[i].nodes) * 4 + IN(i, unbroken) * 2 + IN(i, steady))
inline sortNodes() {
  do
  :: n < NODES - 1 && ORDER(n) > ORDER(n + 1) ->
     copy(past, tree[n]); copy(tree[n], tree[n + 1]); copy(tree[n + 1], past);
     SWAP(promised[n], promised[n + 1]); SWAP(configured[n], configured[n + 1]);
     SWAP_BITS(cluster); SWAP_BITS(unbroken); SWAP_BITS(steady); SWAP_BITS(inEpoch);
     for (got : 0 .. NODES - 1) { SWAP_BITS(tree[got].nodes) }
     n = 0
  :: n < NODES - 1 && ORDER(n) <= ORDER(n + 1) -> n++
  :: else -> break
  od;
  n = 0
}

/* An open epoch matters only while enough of its nodes remain. Forgetting it then saves states. */
inline forgetEpochs() {
  EACH(inEpoch) inEpoch = (REGAINS(n, PEERS(n)) -> inEpoch : inEpoch & ~BIT(n)) END
}

inline round() {
  choose(members, cluster);
  if :: members == 0 -> goto ended :: else fi;
  d_step { SHOW("round", members); counted = members; inEpoch = inEpoch & ~members }
  countVotes();
#if FAULT == STALE_EVIDENCE
  leaveAndRejoin();
#endif
  if
  :: skip
  :: DEVICE && !OUTRIGHT(members) && 2 * (VOTES(members) + DEVICE) > total -> vote()
  fi;
#if LOWERED
  lowerVotes();
#endif
  elect();
  recount();
  d_step {
    copy(past, tree[leader]);
    accountForAbsent();
    EACH(members) number = MAX(number, promised[n] + 1) END;
    may = MAY_ACT;
    strong = IS_STRONG
  }
  if :: REPLAY && some && (members | some) != previous -> goto ended :: else fi; /* it was not there */
  assert(past.has || !acknowledged || !(members == cluster || may && strong));
  if
  :: may && number <= EPOCHS -> open()
  :: (!REPLAY || FAULT == STALE_EVIDENCE) && COUNT(members) == 2 && !witness && expected == total -> adopt()
  :: else
  fi;
  previous = (ROUNDS -> members : 0);
ended:
  skip;
  d_step {
    if :: inEpoch -> forgetEpochs() :: else fi;
#if !ROUNDS
    steady = steady & unbroken; /* the epoch that restores one restores both */
#endif
#if !ROUNDS && !DISKS && HEAVY == 1
    sortNodes();
#endif
    members = 0; counted = 0; witness = 0; expected = 0; total = 0; leader = 0; number = 0;
    clear(past); may = 0; strong = 0; got = 0; stored = 0; some = 0; best = 0; recounted = 0
  }
}

#if DISKS
/* A disk catches up with its process, or the process restarts from the disk. */
inline flushOrRestart() {
  select(some : 0 .. NODES - 1);
  if
  :: d_step { SHOW("flush", BIT(some)); copy(disk[some], tree[some]); some = 0 }
  :: d_step {
       SHOW("restart", BIT(some));
       copy(tree[some], disk[some]);
       inEpoch = inEpoch & ~BIT(some); forgetEpochs();
       unbroken = unbroken & ~BIT(some); steady = steady & ~BIT(some); some = 0
     }
  fi
}
#endif

/*
 * A node whose epoch is still open has quorum again, and makes a request. It was refused in a round
 * of other nodes, or has just received a late report of an earlier loss. That report needs no step
 * of its own, because a node that stays without `unbroken` can only do less.
 */
inline regainQuorum() {
  select(some : 0 .. NODES - 1);
  choose(stored, PEERS(some));
  if
  :: REGAINS(some, stored) ->
     d_step {
       SHOW("regain", BIT(some));
#if FAULT == REGAIN_LOWERED
       SHOW("expect", stored);
#endif
#if DISKS
       EACH(stored) copy(disk[n], tree[n]) END;
#endif
       unbroken = unbroken | BIT(some); steady = steady | BIT(some)
     }
     REACHED("regained")
  :: else
  fi;
  some = 0; stored = 0
}

/* All nodes begin in epoch 1. */
active proctype world() {
  d_step {
    cluster = (RESIZE -> BIT(RESIZE) - 1 : ALL);
    previous = (ROUNDS -> cluster : 0);
    unbroken = (DEVICE -> ALL : 0);
    steady = unbroken;
    inEpoch = (WITH_REGAIN -> unbroken : 0);
    EACH(cluster)
      configured[n] = VOTES(cluster) + DEVICE;
      promised[n] = 1;
      tree[n].strong = 1; tree[n].nodes = cluster;
      tree[n].majorityOf = configured[n] + REMOVED;
#if DISKS
      copy(disk[n], tree[n])
#endif
    END;
    printf("cluster %d %d %d %d\n", NODES, DEVICE, HEAVY, REMOVED)
  }
  do
  :: atomic { !ROUNDS || rounds < ROUNDS -> rounds = (ROUNDS -> rounds + 1 : 0); round() }
#if DISKS
  :: atomic { flushOrRestart() }
#endif
  :: atomic { inEpoch -> regainQuorum() }
  :: ROUNDS && rounds == ROUNDS -> break
  od
}
