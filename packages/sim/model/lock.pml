// Sessions and one lock above an abstract log. docs/internals/lock-safety.md says what this proves, and how to run it.
//
// Each d_step is one atomic step, and its comment names the functions that implement it. No step is ever forced to
// run, so any message, queue, timer or process can be late by any amount. Timers count down in ticks of the leader's
// clock. Set the bounds with -D:
//
//   CLIENTS       1 or 2. With 1, the rival is any other client: it takes the free lock and frees it at any time.
//   TTL           The TTL with which a session opens, in ticks.
//   EXTENSION     The ticks that a session can add to its TTL, once. Default: 0.
//   LOG           The number of uncommitted entries.
//   CHECKPOINTS   Whether the TTL is long enough for lease checkpoints.
//   WITHOUT       A rule to remove. Spin must then find a counterexample.

mtype:Rule = {
  DriftMargin, CountFromSend, CountPushFromRequest, SessionDeadline, HoldDeadline, AbortBeforeRelease,
  HoldCheckBarrier, RenewalBarrier, RenewalAwaitsExpiry, WriteRenews, WriteRenewsBeforeStart, DropOvertakenExpiry,
  ExpiryTerm, StartAfterEarlierTerms, RestartTtl, LockDelay, SessionLockDelay, RestartLockDelay,
  RenewalClearsCheckpoint, WriteClearsCheckpoint, LoadCheckpoints, CheckpointWhenProposed, OneCheckpointInFlight,
  KeepCheckpointInFlight, LoggedTtl, TtlAtSend, ReprieveBeforeDeadline, ReprieveShortTtl, ReprieveKeepsTtl,
  ConfirmBeforeTimeout, AbortBeforeExit
};
#ifndef WITHOUT
#define WITHOUT NONE
#endif
#ifndef EXTENSION
#define EXTENSION 0
#endif
#define rule(name) (WITHOUT != name)

#define NONE 0
mtype = { KEEPALIVE, QUERY, WRITE, EXPIRE, CHECKPOINT, CLEAR };  // Requests and log entries
mtype = { REPRIEVE };                                            // The response to a keepalive that renews nothing
mtype = { SENT, ARRIVED, CONFIRMED, QUEUED, LOGGED, ANSWERED };  // Their stages
mtype = { WAITING, HELD, DELAYED, ENDED };                       // States of a lock request

typedef Client {         // What the SDK believes.
  mtype lock;
  byte sessionLeft;
  byte holdLeft;
  byte holdExtension     // That of the request that last confirmed the hold.
};
typedef Request {        // The request whose response the client awaits.
  mtype kind;
  mtype stage;
  mtype lock;            // The state of the lock request, if the response reports it.
  byte trustLeft;        // Runs from when the request was sent.
  byte extension;        // The ticks that the TTL had grown by then.
  byte renewalLeft;      // Runs from when a keepalive reached the leader.
  bool isAtDeposed       // The leader that has the keepalive was deposed, and does not know it yet.
};
typedef Lease {          // What the current leader keeps in memory.
  byte left;
  mtype expiry;          // NONE, QUEUED or LOGGED.
  byte checkpoint;       // The remaining time that a later leader might load, or NONE.
  mtype inFlight;        // NONE, CHECKPOINT or CLEAR.
  bool isTouched         // A write was proposed before the leader started.
};
typedef Session {        // The state machine, after all committed entries.
  bool hasEnded;
  bool isExtended;
  byte checkpoint;
  mtype lock;
  byte delay;            // The length of the lock delay.
  bool wasGranted
};

Client clients[CLIENTS];
Request requests[CLIENTS];
Lease leases[CLIENTS];
Session sessions[CLIENTS];
#define client clients[c]
#define request requests[c]
#define lease leases[c]
#define session sessions[c]

chan log = [LOG] of { mtype, byte, byte };  // Uncommitted entries: kind, client and remaining time.
byte inherited;                             // How many of them precede the leader's first entry.
bool isStarted;                             // The leader has applied its first entry.
byte delayLeft;                             // The leader's timer for the lock delay.
bool isHeldByOther;                         // The rival has the lock, if CLIENTS is 1.
mtype deposedEnds;                          // What a deposed leader may yet end for client 0: HELD, DELAYED or NONE.
byte deposedLeft;                           // Its timer for that. Only without ConfirmBeforeTimeout.
bool hasStaleExpiry;                        // Only without ExpiryTerm.
byte queuedCheckpoint;                      // Only without CheckpointWhenProposed.

#define when(condition, action) if :: condition -> action :: else fi
#define eachClient(action) for (c : 0 .. CLIENTS - 1) { action }; c = 0
#define max(a, b) (a > b -> a : b)
#define countDown(timer) timer = max(timer, 1) - 1
#define hasRoom (len(log) < LOG)
#define isNext(kind) ((isStarted || inherited > 0) && log ? [kind, eval(c), _])
#define ttl (session.isExtended -> TTL + EXTENSION : TTL)
#define isTracked (isStarted && !session.hasEnded)
#define occupies(i) (sessions[i].lock == HELD || sessions[i].lock == DELAYED)
#define isFree (!occupies(0) && !occupies(CLIENTS - 1) && !isHeldByOther)

// P3 is checked for client 0. Client 1 is its rival, which needs no local deadlines and sends only its acquire.
#define isChecked (c == 0)

// The client's clock is as slow as allowed, and loses DRIFT ticks during a TTL. A faster clock would make the client
// give up earlier, which it may do anyway.
#define DRIFT 1
#define MARGIN (rule(DriftMargin) -> DRIFT : 0)  // `driftMarginMs`
// The client may not know of an extension yet, which would also only make it give up earlier (`SessionTtl.at`).
#define TRUST (isChecked -> (rule(LoggedTtl) -> ttl : TTL + EXTENSION) - MARGIN + DRIFT : 0)

inline send(what) {
  request.kind = what; request.stage = SENT; request.trustLeft = TRUST; request.extension = ttl - TTL
}
inline answer() { request.stage = ANSWERED; request.renewalLeft = 0; request.isAtDeposed = false }
inline forget() {
  answer(); request.kind = NONE; request.stage = NONE; request.lock = NONE; request.trustLeft = 0; request.extension = 0
}
inline commit(value) { log ? _, _, value; countDown(inherited) }
inline forgetDeposed() { deposedEnds = NONE; deposedLeft = 0 }
inline dropLease() { lease.left = 0; lease.expiry = NONE; lease.checkpoint = NONE; lease.isTouched = false }
inline grant(i) { when(sessions[i].lock == WAITING && isFree, sessions[i].lock = HELD; sessions[i].wasGranted = true) }
inline beginDelay() { session.lock = DELAYED; session.delay = ttl; delayLeft = (isStarted -> ttl : 0) }
inline endLease() {
  session.hasEnded = true; session.checkpoint = NONE; dropLease();
  when(session.lock != DELAYED, session.lock = ENDED);
  grant(CLIENTS - 1 - c)
}

active [CLIENTS] proctype Sdk() {
  byte c = _pid % CLIENTS;
  do
  // The first write is the acquire. Later ones are its retries, or any other write. `SessionIdentity.mutate`
  :: d_step { !request.kind && client.lock != ENDED && (isChecked || !session.lock) -> send(WRITE) }
  // A keepalive renews the session and checks the hold. `KeepaliveLoop.#renew`
  :: d_step { !request.kind && client.lock != ENDED && isChecked -> send(KEEPALIVE) }
  // A query only checks the hold. `verifyGuards`
  :: d_step { !request.kind && client.lock == HELD && isChecked -> send(QUERY) }
  // The request fails, or it or its response is lost. A write that is in the log stays there. `OutgoingRequest.fail`
  :: d_step { request.kind -> forget() }
  // A response counts even after the deadline, because the timer may not have fired. `LocalLease.confirm`
  :: d_step { request.stage == ANSWERED && request.kind != REPRIEVE ->
       when(!rule(CountFromSend), request.trustLeft = TRUST);
       when(request.kind != QUERY, client.sessionLeft = max(client.sessionLeft, request.trustLeft));
       when(request.lock, client.holdLeft = max(client.holdLeft, request.trustLeft));
       when(request.lock, client.holdExtension = request.extension);
       when(request.lock && client.lock != HELD, client.lock = request.lock);
       forget() }
#define prolong(timer, ticks) when(timer > 0 || !rule(ReprieveBeforeDeadline), timer = max(timer, ticks))
#define holdTrust (request.trustLeft - (rule(ReprieveKeepsTtl) -> request.extension - client.holdExtension : 0))
  // A reprieve only prolongs what is still valid. `SessionLiveness.reprieve`
  :: d_step { request.stage == ANSWERED && request.kind == REPRIEVE ->
       prolong(client.sessionLeft, request.trustLeft);
       when(client.lock == HELD, prolong(client.holdLeft, holdTrust));
       forget() }
  // A pushed grant counts from the last request that found the client waiting. `GrantWaiter.waitForGrant`
  :: d_step { client.lock == WAITING && session.wasGranted ->
       client.lock = HELD;
       when(!rule(CountPushFromRequest), client.holdLeft = TRUST) }
  // The signal aborts, for whatever reason, or a waiter's process exits. `Hold.end`, `SessionIdentity.exit`
  :: d_step { client.lock == HELD || (client.lock == WAITING && isChecked) ->
       client.lock = ENDED; client.sessionLeft = 0; client.holdLeft = 0; forget() }
  od
}

active [CLIENTS] proctype Leader() {
  byte c = _pid % CLIENTS;
  do
  // Any member checks the hold behind a read barrier, and passes a keepalive on. `Keepalives.#sendBatch`
  :: d_step { request.stage == SENT && request.kind != WRITE ->
       when(client.lock == HELD && (session.lock == HELD || !rule(HoldCheckBarrier)), request.lock = HELD);
       if
       :: request.kind == QUERY -> answer()
       :: else -> request.stage = ARRIVED; request.renewalLeft = ttl
       fi }
  // The member sent the keepalive to a leader that does not know that it was deposed. `Renewals.renew`
  :: d_step { request.stage == ARRIVED -> request.isAtDeposed = true; request.renewalLeft = 0 }
  // A quorum confirms the leader after the keepalive has arrived. `ReadBarrier.wait`
  :: d_step { request.stage == ARRIVED && (request.isAtDeposed -> !rule(RenewalBarrier) : isStarted) ->
       request.stage = CONFIRMED }
  // A quorum confirms a leader that has not started. `EarlyRenewals.#reprieveDue`
  :: d_step { request.stage == ARRIVED && !request.isAtDeposed && !isStarted &&
              (!CHECKPOINTS || !rule(ReprieveShortTtl)) ->
       answer(); request.kind = REPRIEVE; request.lock = NONE }
  // The renewal waits for the outcome of an expiry, and its response waits while there is a checkpoint. `Lessor.renew`
  :: d_step { request.stage == CONFIRMED && !request.isAtDeposed && isTracked &&
              (!lease.expiry || !rule(RenewalAwaitsExpiry)) ->
       lease.left = max(lease.left, request.renewalLeft);
       when(!lease.checkpoint || !rule(RenewalClearsCheckpoint), answer()) }
  // A deposed leader responds too, but its successor never learns of the renewal. `Lessor.renew`
  :: d_step { request.stage == CONFIRMED && request.isAtDeposed ->
       when(deposedEnds == HELD, forgetDeposed());  // It renews the session or expires it, but not both.
       answer() }
  // A write renews its session when it enters the log. `Proposer.#prepare`, `Lessor.touch`
  :: d_step { request.stage == SENT && request.kind == WRITE && !session.hasEnded && hasRoom ->
       when(isStarted && rule(WriteRenews), lease.left = ttl);
       when(!isStarted && rule(WriteRenewsBeforeStart), lease.isTouched = true);
       forgetDeposed();  // If the write commits, no entry that this leader lacks ever will.
       log ! WRITE, c, 0; request.stage = LOGGED }
  // The leader was paused or had no quorum. `Lessor.#extendAfterOutage`
  :: d_step { isTracked && !lease.expiry -> lease.left = ttl }
  // The deadline has passed. `Lessor.#tick`, `Lessor.#expire`
  :: d_step { isTracked && !lease.expiry && lease.left == 0 -> lease.expiry = QUEUED }
  // The expiry leaves the queue, and is dropped if a write has overtaken it. `Lessor.#proposeExpiry`
  :: d_step { lease.expiry == QUEUED && hasRoom ->
       if
       :: lease.left == 0 || !rule(DropOvertakenExpiry) -> log ! EXPIRE, c, 0; lease.expiry = LOGGED
       :: else -> lease.expiry = NONE
       fi }
#define remaining (queuedCheckpoint -> queuedCheckpoint : max(lease.left, 1))
  // A checkpoint is queued, but its value is not computed yet. `LeaseCheckpoints.tick`
  :: d_step { !rule(CheckpointWhenProposed) && isTracked -> queuedCheckpoint = max(lease.left, 1) }
  // The checkpoint enters the log. `LeaseCheckpoints.#buildEntry`
  :: d_step { CHECKPOINTS && isTracked && hasRoom && (!lease.inFlight || !rule(OneCheckpointInFlight)) &&
              remaining < (lease.checkpoint -> lease.checkpoint : ttl) ->
       lease.checkpoint = remaining; lease.inFlight = CHECKPOINT; log ! CHECKPOINT, c, lease.checkpoint }
  // A renewal has asked for the checkpoint to be cleared. `LeaseCheckpoints.clear`
  :: d_step { lease.checkpoint && !lease.inFlight && hasRoom -> lease.inFlight = CLEAR; log ! CHECKPOINT, c, NONE }
  od
}

// An entry commits, and the leader applies it in the same step.
active [CLIENTS] proctype StateMachine() {
  byte c = _pid % CLIENTS;
  do
  // A write clears the checkpoint. `applyCommand`, `lockAcquire`, `LeaseCheckpoints.cleared`
  :: d_step { isNext(WRITE) ->
       commit(_);
       if
       :: session.checkpoint && rule(WriteClearsCheckpoint) ->
          session.checkpoint = NONE;
          when(lease.inFlight != CHECKPOINT || !rule(KeepCheckpointInFlight), lease.checkpoint = NONE)
       :: else
       fi;
       when(!session.lock, session.lock = WAITING; grant(c));
       if  // The client awaits only its last write. An error renews nothing, so it counts as a lost response.
       :: request.stage == LOGGED && !(log ?? [WRITE, eval(c), _]) && !session.hasEnded ->
          answer();
          when(client.lock != HELD && (session.lock == WAITING || session.lock == HELD), request.lock = session.lock)
       :: else
       fi }
  // `leaseCheckpoint`, `LeaseCheckpoints.applied`
  :: d_step { isNext(CHECKPOINT) ->
       commit(session.checkpoint);
       when(session.hasEnded, session.checkpoint = NONE);
       when(lease.inFlight == CLEAR, lease.checkpoint = NONE);
       lease.inFlight = NONE }
  // The entry that frees the lock also grants it to the next waiter. `leaseExpire`, `grantWaiting`
  :: d_step { isNext(EXPIRE) -> commit(_); endLease() }

  // The leader keeps no state for the other entries while they are in the log. They can commit between any two.

  // A reelected leader proposes an expiry that it queued in an earlier term, which has no effect. `leaseExpire`
  :: d_step { !rule(ExpiryTerm) && hasStaleExpiry -> endLease() }
  // An entry that the new leader lacks can still commit, until one of its own has (Raft §5.4.2). `Lessor.#endDelay`
  :: d_step { deposedEnds && deposedLeft == 0 && isChecked ->
       if
       :: deposedEnds == DELAYED -> session.lock = ENDED; session.delay = 0; grant(CLIENTS - 1 - c)
       :: else -> when(request.stage == CONFIRMED && request.isAtDeposed, forget()); endLease()
       fi;
       forgetDeposed() }
  // The client releases the lock and leaves. `releaseLock`, `lockRelease`, `sessionClose`
  :: d_step { !session.hasEnded && (client.lock == ENDED || !rule(AbortBeforeRelease)) -> endLease() }
  // The client has said that it is exiting, and a connection has closed, which can happen at any time. Half a second is
  // less than any TTL. `Sessions.exit`, `Exits.clientClosed`, `sessionExit`
  :: d_step { !session.hasEnded && (client.lock == ENDED || !rule(AbortBeforeExit)) && isChecked ->
       when(session.lock == HELD, session.lock = DELAYED; session.delay = 1; delayLeft = (isStarted -> 1 : 0));
       endLease() }
  // The TTL grows. The real command also renews the session, but P3 does not depend on that. `sessionExtend`
  :: d_step { EXTENSION > 0 && !session.hasEnded && !session.isExtended ->
       session.isExtended = true;
       when(!rule(TtlAtSend) && client.sessionLeft > 0, client.sessionLeft = client.sessionLeft + EXTENSION);
       when(!rule(TtlAtSend) && client.holdLeft > 0, client.holdLeft = client.holdLeft + EXTENSION) }
  // An operator revokes the lock. The holder may never be told. `lockRevoke`
  :: d_step { session.lock == HELD -> beginDelay(); when(!rule(LockDelay), delayLeft = 0) }
  // An operator revokes the session. `leaseRevoke`, `chooseLockDelayMs`
  :: d_step { !session.hasEnded -> when(session.lock == HELD && rule(SessionLockDelay), beginDelay()); endLease() }
  // `Lessor.#endDelay`, `lockDelayEnd`
  :: d_step { session.lock == DELAYED && isStarted && delayLeft == 0 ->
       session.lock = ENDED; session.delay = 0; grant(CLIENTS - 1 - c) }
  // The rival of a single client takes the lock, or its hold ends in any way. `grant`, `endHold`
  :: d_step { CLIENTS == 1 && (isFree || isHeldByOther) -> isHeldByOther = !isHeldByOther; grant(c) }
  od
}

active proctype Cluster() {
  byte c, n, value;
  mtype kind;
  do
  // Time passes. `Clock.nowMs`
  :: d_step {
       eachClient(countDown(client.sessionLeft); countDown(client.holdLeft); countDown(request.trustLeft));
       eachClient(countDown(request.renewalLeft); countDown(lease.left));
       countDown(delayLeft); countDown(deposedLeft) }
  // A leader is elected, any number of times. No quorum confirms the deposed leader from now on, so only a timer that
  // has run out still counts. A renewal that waits for one of its entries is lost. `LeaderRole.transition`
  :: d_step {
       if
       :: isStarted && !CHECKPOINTS && (session.lock == DELAYED || !session.hasEnded) ->
          deposedLeft = (session.lock == DELAYED -> delayLeft : lease.left);
          if
          :: deposedLeft == 0 || !rule(ConfirmBeforeTimeout) ->
             deposedEnds = (session.lock == DELAYED -> DELAYED : HELD)
          :: else -> deposedLeft = 0
          fi
       :: else
       fi;
       for (c : 0 .. CLIENTS - 1) {
         if
         :: (request.stage == ARRIVED || request.stage == CONFIRMED) && !request.isAtDeposed ->
            request.isAtDeposed = true; request.renewalLeft = 0;
            when(session.hasEnded || lease.expiry == LOGGED || lease.checkpoint, forget())
         :: else
         fi;
         when(!rule(ExpiryTerm) && lease.expiry == QUEUED, hasStaleExpiry = true);
         dropLease(); lease.inFlight = NONE
       };
       inherited = len(log); isStarted = false; delayLeft = 0; queuedCheckpoint = NONE; c = 0 }
  // The new leader lacks the last uncommitted entry. If that is a write, it is retried. `ClientWrites.overwritten`
  :: d_step { !isStarted && inherited > 0 && inherited == len(log) ->
       inherited--;
       for (n : 1 .. inherited) { log ? kind, c, value; log ! kind, c, value };
       log ? kind, c, _;
       when(kind == WRITE && request.stage == LOGGED, request.stage = SENT);
       c = 0; n = 0; kind = NONE; value = 0 }
  // The leader applies its first entry, and loads leases and lock delays. `LeaderRole.applied`, `Lessor.start`
  :: d_step { !isStarted && (inherited == 0 || !rule(StartAfterEarlierTerms)) ->
       for (c : 0 .. CLIENTS - 1) {
         when(!session.hasEnded, lease.left = (rule(RestartTtl) -> ttl : ttl - 1));
         when(session.checkpoint && !lease.isTouched, lease.left = session.checkpoint);
         when(rule(LoadCheckpoints), lease.checkpoint = session.checkpoint);
         when(session.lock == DELAYED, delayLeft = (rule(RestartLockDelay) -> session.delay : session.delay - 1));
         lease.isTouched = false
       };
       forgetDeposed(); isStarted = true; c = 0 }
  od
}

#define sessionLasts (client.sessionLeft > 0 || !rule(SessionDeadline))
#define holdLasts (client.holdLeft > 0 || !rule(HoldDeadline))
#define trustsLock (client.lock == HELD && sessionLasts && holdLasts)
#define rivalHolds (CLIENTS == 1 -> isHeldByOther : sessions[CLIENTS - 1].lock == HELD)

active proctype Property() {
  byte c = 0;
  do
  // P3: the client has stopped trusting its lock before the rival gets it. `Hold.remainingMs`
  :: d_step { assert(!(trustsLock && rivalHolds)) }

  // The test expects Spin to list only the last of these states as unreached.
#define reach(state) atomic { state -> c = 0 }
  :: reach(trustsLock && inherited > 0)                       // A hold outlives its leader.
  :: reach(trustsLock && isStarted && request.isAtDeposed)    // Two members believe that they lead.
  :: reach(trustsLock && (lease.inFlight || !CHECKPOINTS))    // A live session is checkpointed.
  :: reach(trustsLock && (session.isExtended || !EXTENSION))  // A holder's TTL has grown.
  :: reach(trustsLock && lease.expiry == QUEUED)              // A write has overtaken the expiry.
  :: reach(trustsLock && session.hasEnded)                    // Only the lock delay protects the holder.
  :: reach(client.lock == HELD && rivalHolds)                 // Only its own clock stops a paused holder.
  :: reach(client.lock == WAITING && session.lock == HELD)    // The rival has passed the lock on.
  :: reach(trustsLock && isFree)                              // Impossible, which shows that the list works.
  od
}
