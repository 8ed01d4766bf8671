/*
 * This file decides when the processors of one group poll for new rows.
 *
 * Problem. A new row should start within milliseconds, without costing much. Frequent polls waste statements
 * while a group is idle. Notifications are expensive under load, because each notifying commit takes a
 * server-wide lock. And if ten processes react to each notification, nine of them poll in vain.
 *
 * Terms.
 * - In the mode `listening`, a process has subscribed to notifications by writing a row to the table `sleeper`.
 *   Senders notify a group only while it has such a row. In the mode `polling`, the process has unsubscribed, and
 *   polls every 20 ms.
 * - A process keeps up if a poll has taken all ready rows and left a slot free.
 * - A leader is a process that keeps up, and announces this to its peers: the processes with the same group and the
 *   same filter (tenants and contracts). The peers then stand by, and ignore notifications. An announcement holds for
 *   500 ms.
 * - A recheck is an extra poll after 5, 20, 80 and 320 ms. It finds the rows of transactions that wrote before the
 *   process subscribed, and so commit without a notification.
 * - The epoch is a counter. It increases whenever this process learns that rows may exist which it has not leased,
 *   for example from a notification, or from a poll that left rows behind. The epoch lets the process skip a poll.
 *   After a message succeeds, the process normally polls for the next row of that ordering key. Such a row was either
 *   left behind by the poll that leased the message, or came later with a notification. Both raise the epoch. So if
 *   the epoch is the same as before that poll, there is no next row to poll for.
 *
 * Invariant. This state machine only adds polls to the processor's periodic poll (`pollMs`), which runs in
 * every state. So a wrong decision or a lost notification costs statements or latency, but never loses a
 * message.
 *
 * Example. Processes A and B are idle and listening.
 * - A sender commits a row and notifies. Both react, and A gets the row. A keeps up, and announces that it
 *   leads. B stands by, so the next notification costs one statement instead of two.
 * - Then 1000 rows arrive, and a poll fills all slots of A. A unsubscribes, and announces that it has left
 *   the lead. B polls at once, and unsubscribes too when its slots are full. From then on, senders do not
 *   notify.
 * - When the backlog is gone, and a wait of 20 ms passes without work, each process subscribes again and
 *   rechecks.
 *
 * Further conditions.
 * - A process is busy if a batch fills its slots or leaves rows behind, or its handlers have had no break for 500 ms.
 *   It then polls instead of listening.
 * - It is over budget if notifying commits take more than a quarter of the time, and then polls for at least 250 ms. It
 *   cannot measure the commits of others, so it uses the duration of its own lease calls as an estimate.
 * - It also rechecks if another processor of the group has consumed a notification.
 * - A listening process polls on a notification, unless it is caught up and can claim the row (`lease/claim.ts`). A
 *   process that stands by claims only rows that it commits itself, and one in the mode `polling` claims none.
 * - After a success, a process that is caught up polls only if the group has ordering keys or delayed rows, and the
 *   epoch has changed.
 * - A leader announces itself at most every 200 ms, by a notification outside the senders' commits. If it becomes busy
 *   or a message fails, it resigns for a second. It does not resign because of high CPU load, since the competition
 *   would raise that load further.
 * - Without a leader, all processes compete for each message. A process with several processors for one group always
 *   competes.
 *
 * This file is a pure function from state and event to actions. `GroupSignal` in `work-signal.ts` reports the events
 * and performs the actions. "Polling" in docs/contributing/leasing.md has the diagram. Waking a workflow is a separate
 * mechanism, explained in `schema/current/wake-ups.ts`.
 */

/**
 * What a process tells its peers: it leads and listens for notifications (`notified`), it leads and polls
 * every 20 ms (`polls`), or it has given up the lead (`left`).
 */
export type Announcement = 'notified' | 'polls' | 'left'

/** The state of one group in one process. */
export interface WakeState {
  /**
   * How the process learns of new rows. `polling`: it polls every 20 ms, so that senders need not notify.
   * `listening`: senders notify. `periodic`: there is no listener, and only the periodic poll finds rows.
   */
  readonly mode: 'polling' | 'listening' | 'periodic'
  /**
   * The id of the leader: another process that has announced that it takes the group's new rows. While there is a
   * leader, this process does not poll in response to notifications (it stands by).
   */
  readonly leader: string | undefined
  /**
   * What the next poll is expected to find. `signalled`: there was a sign of work, so a poll is due. `quiet`:
   * the processor's last wait for work has timed out, so the next poll will probably find nothing. `unknown`:
   * neither applies.
   */
  readonly activity: 'signalled' | 'quiet' | 'unknown'
  /**
   * Whether the last poll has leased all ready rows. Only then may new rows be claimed, since a claim does not
   * search the queue, and would overtake older rows.
   */
  readonly isCaughtUp: boolean
  /** The wait before the next recheck: a poll for rows whose notification may have been missed. */
  readonly recheckMs: number
  /**
   * A counter that increases whenever this process learns that rows may exist which it has not leased. Such a
   * row may be waiting for a running message with the same ordering key. So when a message succeeds, the
   * process polls if the counter has changed since that message was leased.
   */
  readonly epoch: number
  /**
   * The number of notifications since any process last announced itself as leader. The leader is the process that
   * takes the group's new rows. See `notificationsToLead`.
   */
  readonly notifications: number
  readonly mayListenAt: number
  readonly mayLeadAt: number
  readonly announcedAt: number
}

/**
 * The result of a poll. `keepsUp`: the poll took all ready rows, and a slot is still free. `isNotified`: this
 * process is subscribed to notifications.
 */
type Polled = Readonly<Record<'hasRows' | 'keepsUp' | 'isCaughtUp' | 'isNotified', boolean>>

/** What has happened. `isAlone`: the listener works, and no other processor of this process polls the group. */
export type WakeEvent =
  | { readonly type: 'pollStarted'; readonly isAlone: boolean }
  | ({ readonly type: 'polled' } & Polled)
  | { readonly type: 'timedOut'; readonly waitedMs: number; readonly isAlone: boolean }
  // Senders notify from now on.
  | { readonly type: 'subscribed' }
  | { readonly type: 'notified'; readonly sequence?: string | undefined }
  // Notifications slow the senders down.
  | { readonly type: 'overBudget' }
  // This process has learned of possible work by itself, for example by releasing or redriving messages. Normally it
  // may leave polling to another process, the leader. But the leader may not know of this work, so this process polls
  // anyway.
  | { readonly type: 'localWork' }
  // A row may have been left in the queue, for example by a claim. It may be waiting behind a running message of its
  // ordering key, so the process does not poll now, but when a running message succeeds. If no message is running, a
  // later poll finds the row, at the latest the periodic one.
  | { readonly type: 'rowLeftBehind' }
  | { readonly type: 'succeeded'; readonly leasedInEpoch: number }
  // A claim has leased a row that a notification had named.
  | { readonly type: 'claimed' }
  // A message has failed or was released.
  | { readonly type: 'failed' }
  | { readonly type: 'peerAnnounced'; readonly peer: string; readonly announcement: Announcement }
  // The leader has fallen silent, or this process has replaced it.
  | { readonly type: 'standbyEnded' }
  // This process no longer leases the same rows as its peers.
  | { readonly type: 'filterChanged' }

/** What the process has to do. */
export type WakeAction =
  | { readonly type: 'poll' | 'unsubscribe' | 'restartLeaderTimer' }
  | { readonly type: 'claim'; readonly sequence: string }
  | { readonly type: 'announce'; readonly announcement: Announcement }

type Transition = readonly [next: WakeState, ...actions: WakeAction[]]

/**
 * How long the announcement of a leader holds. This is the longest delay that a dead or frozen leader can
 * cause.
 */
export const leadMs = 500
const renewLeadMs = 200
/** How long a process that has fallen behind leaves the lead to others. */
const resignMs = 1000
/**
 * The number of notifications after which a process becomes leader even though it has found no work.
 *
 * Normally a process becomes leader when it finds work, and the other processes then ignore notifications. But if no
 * listening process can handle the new rows, none finds work. Without this limit, they would all keep polling in vain
 * at each notification.
 */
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
      // This poll clears `signalled`. If the group has several processors in this process (`isAlone` is false), that
      // signal may have been meant for another processor, which now misses it. To make up for that, reset `recheckMs`
      // to its minimum, so the other processor soon polls without a signal.
      return [{ ...state, activity: 'unknown', recheckMs: event.isAlone ? state.recheckMs : recheck.firstMs }]
    case 'polled':
      return onPolled(state, event, now)
    case 'timedOut':
      return [onTimedOut({ ...state, activity: 'quiet' }, event.waitedMs, event.isAlone, now)]
    case 'subscribed':
      // A transaction may have written rows before this process asked for notifications. Its commit sends no
      // notification, so extra polls at growing intervals (rechecks) have to find those rows.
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
      // The cause of the failure may lie in this process, so it lets its peers compete for the next rows.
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
  // Lengthens the wait before the next recheck, an extra poll for rows whose notification may have been missed. If
  // the group has a single processor in this process, the rechecks end once the wait has reached `lastMs`. With
  // several processors, the rechecks become rarer but never end, because one of the processors may be stuck in a slow
  // poll, miss a notification, and need a recheck whenever that poll returns.
  const isLast = isAlone && waitedMs >= recheck.lastMs
  return { ...state, recheckMs: isLast ? Infinity : Math.max(state.recheckMs, waitedMs * recheck.factor) }
}

function onNotified(before: WakeState, sequence: string | undefined): Transition {
  if (before.leader !== undefined) return [nextEpoch(before)]
  const state = { ...before, notifications: before.notifications + 1 }
  const mayClaim = sequence !== undefined && state.mode === 'listening' && state.isCaughtUp
  return mayClaim ? [state, { type: 'claim', sequence }] : poll(nextEpoch(state))
}

/**
 * Applies another process's announcement that it starts or stops being the leader, which takes the group's new rows.
 * All processes receive announcements in the same order, so they agree on the leader: the process that announced a
 * start last.
 */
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
