/*
 * When the processors of one group poll, as a pure state machine. `GroupSignal` reports the events and performs the
 * actions. A wrong decision costs polls or latency, never correctness. docs/contributing/leasing.md has the diagram.
 */

/** What a process tells its peers: it leads and is `notified` of work, leads and `polls` for it, or has `left` the lead. */
export type Announcement = 'notified' | 'polls' | 'left'

/** The state of one group in one process. */
export interface WakeState {
  /** `polling`: every 20 ms, so that senders need not notify. `listening`: senders notify. `periodic`: there is no listener. */
  readonly mode: 'polling' | 'listening' | 'periodic'
  /** The other process that polls for the same rows. While there is one, this process stands by. */
  readonly leader: string | undefined
  /** `signalled`: a poll is due. `quiet`: the last wait has timed out, so the next poll will probably find nothing. */
  readonly activity: 'signalled' | 'quiet' | 'unknown'
  /** Whether the last poll has left no row behind, so that new ones may be claimed. */
  readonly isCaughtUp: boolean
  /** The wait before the next recheck: a poll for rows whose signal may have been missed. */
  readonly recheckMs: number
  /** Increases with each sign of a row that this process has not leased, and that may wait for one of its runs. */
  readonly epoch: number
  /** Notifications since a process has last taken the lead. */
  readonly notifications: number
  readonly mayListenAt: number
  readonly mayLeadAt: number
  readonly announcedAt: number
}

/** The result of a poll. `keepsUp`: it took all ready rows, and a slot is free. `isNotified`: notifications arrive. */
type Polled = Readonly<Record<'hasRows' | 'keepsUp' | 'isCaughtUp' | 'isNotified', boolean>>

/** What has happened. `isAlone`: the listener works, and no other processor of this process polls the group. */
export type WakeEvent =
  | { readonly type: 'pollStarted'; readonly isAlone: boolean }
  | ({ readonly type: 'polled' } & Polled)
  | { readonly type: 'timedOut'; readonly waitedMs: number; readonly isAlone: boolean }
  | { readonly type: 'subscribed' } // Senders notify from now on.
  | { readonly type: 'notified'; readonly sequence?: string | undefined }
  | { readonly type: 'overBudget' } // Notifications slow the senders down.
  | { readonly type: 'localWork' } // There may be work of which a leader does not know.
  | { readonly type: 'rowLeftBehind' } // A row needs no poll now, but may after the current runs.
  | { readonly type: 'succeeded'; readonly leasedInEpoch: number }
  | { readonly type: 'claimed' } // A claim has taken a notified row.
  | { readonly type: 'failed' } // A message has failed or was released.
  | { readonly type: 'peerAnnounced'; readonly peer: string; readonly announcement: Announcement }
  | { readonly type: 'standbyEnded' } // The leader has fallen silent, or this process has replaced it.
  | { readonly type: 'filterChanged' } // This process no longer leases the same rows as its peers.

/** What the process has to do. */
export type WakeAction =
  | { readonly type: 'poll' | 'unsubscribe' | 'restartLeaderTimer' }
  | { readonly type: 'claim'; readonly sequence: string }
  | { readonly type: 'announce'; readonly announcement: Announcement }

type Transition = readonly [next: WakeState, ...actions: WakeAction[]]

/** How long an announcement holds, which is the longest delay that a dead or frozen leader causes. */
export const leadMs = 500
const renewLeadMs = 200
/** How long a process that has fallen behind leaves the lead to others. */
const resignMs = 1000
/** After this many, a process leads without having found work, as when they are all for other handlers. */
const notificationsToLead = 3
const pollingMs = 20
const overBudgetMs = 250
const recheck = { firstMs: 5, factor: 4, lastMs: 320 }

/** The state before the first poll. */
export function initialState(hasListener: boolean): WakeState {
  return {
    mode: hasListener ? 'polling' : 'periodic',
    leader: undefined,
    activity: 'unknown',
    isCaughtUp: false,
    recheckMs: Infinity,
    epoch: 0,
    notifications: 0,
    mayListenAt: -Infinity,
    mayLeadAt: -Infinity,
    announcedAt: -Infinity,
  }
}

/** The longest wait before the next poll, apart from the processor's own interval. */
export function longestWaitMs({ mode, leader, recheckMs }: WakeState): number {
  if (leader !== undefined) return Infinity
  return mode === 'polling' ? pollingMs : recheckMs
}

/** The next state, followed by the actions. `now` is monotonic, in milliseconds. */
export function transition(state: WakeState, event: WakeEvent, now: number): Transition {
  switch (event.type) {
    case 'pollStarted':
      if (state.activity !== 'signalled') return [state]
      // This poll consumes the signal, which may have been meant for another processor.
      return [{ ...state, activity: 'unknown', recheckMs: event.isAlone ? state.recheckMs : recheck.firstMs }]
    case 'polled':
      return onPolled(state, event, now)
    case 'timedOut':
      return [onTimedOut({ ...state, activity: 'quiet' }, event.waitedMs, event.isAlone, now)]
    case 'subscribed':
      // A transaction that wrote before the subscription commits without a notification.
      return [{ ...state, recheckMs: recheck.firstMs }]
    case 'notified':
      return onNotified(state, event.sequence)
    case 'overBudget':
      return stopListening({ ...state, mayListenAt: now + overBudgetMs })
    case 'localWork':
      return poll(nextEpoch(state))
    case 'rowLeftBehind':
      return [nextEpoch(state)]
    case 'succeeded':
      return event.leasedInEpoch === state.epoch ? [state] : poll(state)
    case 'claimed':
      return lead(state, now)
    case 'failed':
      // The cause may lie in this process, so it must not attract all work.
      return resign(state, now, resignMs)
    case 'peerAnnounced':
      return onPeerAnnounced(state, event.peer, event.announcement)
    case 'standbyEnded':
      return endStandby(state)
    case 'filterChanged':
      return andThen(resign(state, now, 0), endStandby)
  }
}

function onPolled(
  before: WakeState,
  { hasRows, keepsUp, isCaughtUp, isNotified }: Polled,
  now: number,
): Transition {
  const activity = hasRows && before.activity === 'quiet' ? 'unknown' : before.activity
  const state = { ...(isCaughtUp ? before : nextEpoch(before)), isCaughtUp, activity }
  const isBusy = hasRows && !(keepsUp && isNotified)
  return andThen(isBusy ? stopListening(state) : [state], (next) => {
    if (!keepsUp) return resign(next, now, resignMs)
    return hasRows || next.notifications >= notificationsToLead ? lead(next, now) : [next]
  })
}

function onTimedOut(state: WakeState, waitedMs: number, isAlone: boolean, now: number): WakeState {
  if (state.leader !== undefined || now < state.mayListenAt) return state
  if (state.mode === 'polling') return { ...state, mode: 'listening', recheckMs: recheck.firstMs }
  // A processor that has missed a signal may be in a long poll, so with several the rechecks only slow down.
  const isLast = isAlone && waitedMs >= recheck.lastMs
  return { ...state, recheckMs: isLast ? Infinity : Math.max(state.recheckMs, waitedMs * recheck.factor) }
}

function onNotified(before: WakeState, sequence: string | undefined): Transition {
  if (before.leader !== undefined) return [nextEpoch(before)]
  const state = { ...before, notifications: before.notifications + 1 }
  const mayClaim = sequence !== undefined && state.mode === 'listening' && state.isCaughtUp
  return mayClaim ? [state, { type: 'claim', sequence }] : poll(nextEpoch(state))
}

/** All processes receive announcements in the same order, so the last one decides. */
function onPeerAnnounced(state: WakeState, peer: string, announcement: Announcement): Transition {
  if (announcement === 'left') return peer === state.leader ? endStandby(state) : [state]
  const standby: Transition = [{ ...state, leader: peer, notifications: 0 }, { type: 'restartLeaderTimer' }]
  return announcement === 'polls' ? andThen(standby, stopListening) : standby
}

function poll(state: WakeState): Transition {
  return [{ ...state, activity: 'signalled' }, { type: 'poll' }]
}

function stopListening(state: WakeState): Transition {
  return state.mode === 'listening' ? [{ ...state, mode: 'polling' }, { type: 'unsubscribe' }] : [state]
}

function lead(state: WakeState, now: number): Transition {
  const isDue = now >= Math.max(state.mayLeadAt, state.announcedAt + renewLeadMs)
  if (state.leader !== undefined || !isDue) return [state]
  const announcement = state.mode === 'listening' ? 'notified' : 'polls'
  const next = { ...state, announcedAt: now, notifications: 0 }
  return [next, { type: 'announce', announcement }]
}

function resign(state: WakeState, now: number, forMs: number): Transition {
  const next = { ...state, announcedAt: -Infinity, mayLeadAt: now + forMs }
  return now < state.announcedAt + leadMs ? [next, { type: 'announce', announcement: 'left' }] : [next]
}

function endStandby(state: WakeState): Transition {
  return state.leader === undefined ? [state] : poll(nextEpoch({ ...state, leader: undefined }))
}

function nextEpoch(state: WakeState): WakeState {
  return { ...state, epoch: state.epoch + 1 }
}

function andThen([state, ...actions]: Transition, step: (state: WakeState) => Transition): Transition {
  const [next, ...more] = step(state)
  return [next, ...actions, ...more]
}
