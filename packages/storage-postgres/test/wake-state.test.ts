import { describe, expect, it } from '@jest/globals'
import {
  initialState,
  longestWaitMs,
  transition,
  type Announcement,
  type WakeEvent,
  type WakeState,
} from '../src/signal/wake-state.ts'

const now = 10_000
const polling = initialState(true)
const listening: WakeState = { ...polling, mode: 'listening', isCaughtUp: true }
const states = {
  periodic: initialState(false),
  polling,
  throttled: { ...polling, mayListenAt: now + 1 },
  listening,
  signalled: { ...listening, activity: 'signalled' },
  behind: { ...listening, isCaughtUp: false },
  'notified in vain': { ...listening, notifications: 3 },
  leading: { ...listening, announcedAt: now - 199 },
  'leading for 200 ms': { ...listening, announcedAt: now - 200 },
  resigned: { ...listening, mayLeadAt: now + 1 },
  standby: { ...listening, leader: 'a' },
} satisfies Record<string, WakeState>

const found = { type: 'polled', hasRows: true, keepsUp: true, isCaughtUp: true, isNotified: true } as const
const empty = { ...found, hasRows: false }
const full = { ...found, keepsUp: false, isCaughtUp: false }
const named: WakeEvent = { type: 'notified', sequence: '7' }
const timedOut: WakeEvent = { type: 'timedOut', waitedMs: 20, isAlone: true }
const peer = (id: string, announcement: Announcement): WakeEvent => ({
  type: 'peerAnnounced',
  peer: id,
  announcement,
})

it.each<[from: keyof typeof states, event: WakeEvent, actions: string[], next: Partial<WakeState>]>([
  ['periodic', timedOut, [], { mode: 'periodic', activity: 'quiet' }],
  ['periodic', full, [], { mode: 'periodic' }],
  ['polling', timedOut, [], { mode: 'listening' }],
  ['polling', found, ['announce polls'], { mode: 'polling', isCaughtUp: true }],
  ['polling', named, ['poll'], { activity: 'signalled' }],
  ['throttled', timedOut, [], { mode: 'polling' }],
  ['listening', named, ['claim 7'], { epoch: 0 }],
  ['listening', { type: 'notified' }, ['poll'], { epoch: 1 }],
  ['listening', empty, [], listening],
  ['listening', found, ['announce notified'], { mode: 'listening' }],
  ['listening', { ...found, isNotified: false }, ['unsubscribe', 'announce polls'], { mode: 'polling' }],
  ['listening', full, ['unsubscribe'], { mode: 'polling', isCaughtUp: false, epoch: 1 }],
  ['listening', { type: 'overBudget' }, ['unsubscribe'], { mode: 'polling', mayListenAt: now + 250 }],
  ['listening', { type: 'subscribed' }, [], { recheckMs: 5 }],
  ['listening', { type: 'claimed' }, ['announce notified'], { announcedAt: now }],
  ['listening', { type: 'rowLeftBehind' }, [], { epoch: 1 }],
  ['listening', { type: 'succeeded', leasedInEpoch: 0 }, [], listening],
  ['listening', { type: 'succeeded', leasedInEpoch: -1 }, ['poll'], { epoch: 0 }],
  ['listening', { type: 'standbyEnded' }, [], listening],
  ['listening', peer('a', 'notified'), ['restartLeaderTimer'], { leader: 'a', mode: 'listening' }],
  ['listening', peer('a', 'polls'), ['restartLeaderTimer', 'unsubscribe'], { leader: 'a' }],
  ['signalled', { type: 'pollStarted', isAlone: true }, [], listening],
  ['signalled', empty, [], { activity: 'signalled' }],
  ['behind', named, ['poll'], { epoch: 1 }],
  ['notified in vain', empty, ['announce notified'], { notifications: 0 }],
  ['leading', found, [], states.leading],
  ['leading for 200 ms', found, ['announce notified'], { announcedAt: now }],
  ['leading', full, ['unsubscribe', 'announce left'], { mayLeadAt: now + 1000 }],
  ['leading', { type: 'failed' }, ['announce left'], { mayLeadAt: now + 1000 }],
  ['leading', { type: 'filterChanged' }, ['announce left'], { mayLeadAt: now }],
  ['resigned', found, [], states.resigned],
  ['standby', named, [], { epoch: 1 }],
  ['standby', found, [], states.standby],
  ['standby', { type: 'overBudget' }, ['unsubscribe'], { leader: 'a', mayListenAt: now + 250 }],
  ['standby', { type: 'localWork' }, ['poll'], { leader: 'a' }],
  ['standby', peer('b', 'notified'), ['restartLeaderTimer'], { leader: 'b' }],
  ['standby', peer('b', 'left'), [], states.standby],
  ['standby', peer('a', 'left'), ['poll'], { leader: undefined }],
  ['standby', { type: 'standbyEnded' }, ['poll'], { leader: undefined }],
  ['standby', { type: 'filterChanged' }, ['poll'], { leader: undefined }],
])('%s, on %j: %j', (from, event, expected, changes) => {
  const [next, ...actions] = transition(Object.freeze(states[from]), event, now)
  expect(actions.map((action) => Object.values(action).join(' '))).toEqual(expected)
  expect(next).toMatchObject(changes)
})

describe('the waits of an idle processor that polls every 5 seconds', () => {
  const [missed] = transition(states.signalled, { type: 'pollStarted', isAlone: false }, now)
  it.each([
    ['after work', polling, true, [20, 5, 20, 80, 320, 5000]],
    ['after another processor has consumed a signal', missed, false, [5, 20, 80, 320, 1280, 5000]],
    ['in standby', { ...polling, leader: 'a' }, true, [5000, 5000]],
    ['without a listener', states.periodic, false, [5000, 5000]],
  ])('%s', (_, from, isAlone, expected) => {
    let state: WakeState = from
    const waits = expected.map(() => {
      const waitedMs = Math.min(5000, longestWaitMs(state))
      state = transition(state, { type: 'timedOut', waitedMs, isAlone }, now)[0]
      return waitedMs
    })
    expect(waits).toEqual(expected)
  })
})
