import { describe, expect, it } from '@jest/globals'
import { SuspectGate } from '../src/adapter.ts'
import { call, hours, lease } from './arrange-suspects.ts'

describe('the gate for suspects', () => {
  it('allows ordinary leases while no processor has seen a suspect', () => {
    const gate = new SuspectGate()
    expect(call(gate, { claimant: 'a', leases: [lease(1)] }, 0)).toBe('shared')
    expect(call(gate, { claimant: 'b', leases: [lease(2)] }, 0)).toBe('shared')
    expect(gate.heldCount).toBe(2)
  })

  it('closes for all processors once a suspect waits, until inbox and outbox leases have ended', () => {
    const gate = new SuspectGate()
    call(gate, { claimant: 'b', axis: 'outbox', leases: [lease(7)] }, 0)
    call(gate, { claimant: 'a', suspects: true }, 0)
    expect(call(gate, { claimant: 'a' }, 1)).toBe('closed')
    expect(call(gate, { claimant: 'b' }, 1)).toBe('closed')
    gate.ended('outbox', [lease(7)], 2)
    expect(call(gate, { claimant: 'b' }, 2)).toBe('closed')
    expect(call(gate, { claimant: 'a', leases: [lease(1)] }, 2)).toBe('suspect')
  })

  it('grants no lease while a suspect runs, and reopens after the last suspect ends', () => {
    const gate = new SuspectGate()
    call(gate, { claimant: 'a', suspects: true }, 0)
    expect(call(gate, { claimant: 'a', leases: [lease(1)], suspects: true }, 1)).toBe('suspect')
    expect(call(gate, { claimant: 'a' }, 2)).toBe('closed')
    expect(call(gate, { claimant: 'b' }, 2)).toBe('closed')
    gate.ended('inbox', [lease(1)], 3)
    expect(call(gate, { claimant: 'a' }, 3)).toBe('suspect')
    expect(call(gate, { claimant: 'b' }, 3)).toBe('shared')
  })

  it('waits for in-flight lease calls as well as held leases', () => {
    const gate = new SuspectGate()
    expect(gate.ask('b', 0)).toBe('shared')
    call(gate, { claimant: 'a', suspects: true }, 0)
    expect(gate.ask('a', 1)).toBe('closed')
    gate.granted(
      { decision: 'shared', claimant: 'b', axis: 'inbox', leases: [], untilMs: 0, suspectsWaiting: false },
      1,
    )
    expect(gate.ask('a', 2)).toBe('suspect')
  })

  it('treats a lease as ended at local lease expiry, but not when another generation ends', () => {
    const gate = new SuspectGate()
    call(gate, { claimant: 'b', leases: [lease(1, 5)] }, 0)
    call(gate, { claimant: 'a', suspects: true }, 0)
    gate.ended('inbox', [lease(1, 4)], 1)
    expect(call(gate, { claimant: 'a' }, 900)).toBe('closed')
    gate.renewed('inbox', [lease(1, 5)], 1500)
    expect(call(gate, { claimant: 'a' }, 1400)).toBe('closed')
    expect(call(gate, { claimant: 'a' }, 1500)).toBe('suspect')
  })

  it('waits at most half of patienceMs for long-running work before it admits a suspect', () => {
    const gate = new SuspectGate({ patienceMs: 1000 })
    call(gate, { claimant: 'b', leases: [lease(1)], untilMs: hours }, 0)
    call(gate, { claimant: 'a', suspects: true }, 0)
    expect(call(gate, { claimant: 'a' }, 10)).toBe('closed')
    expect(call(gate, { claimant: 'a' }, 509)).toBe('closed')
    expect(call(gate, { claimant: 'a', leases: [lease(2)], untilMs: hours }, 510)).toBe('suspect')
    gate.ended('inbox', [lease(2)], 515)
    // That was the last suspect, so ordinary messages resume immediately.
    expect(call(gate, { claimant: 'b' }, 515)).toBe('shared')
  })

  it('admits ordinary messages, but no second suspect, alongside a long-running suspect', () => {
    const gate = new SuspectGate({ patienceMs: 1000 })
    call(gate, { claimant: 'a', suspects: true }, 0)
    const suspect = { claimant: 'a', leases: [lease(1)], untilMs: hours, suspects: true }
    expect(call(gate, suspect, 1)).toBe('suspect')
    expect(call(gate, { claimant: 'b' }, 1000)).toBe('closed')
    expect(call(gate, { claimant: 'b', suspects: true }, 1001)).toBe('shared')
    for (const nowMs of [1002, 5000, 500_000]) {
      expect(call(gate, { claimant: 'a', suspects: true }, nowMs)).toBe('shared')
      expect(call(gate, { claimant: 'b', suspects: true }, nowMs)).toBe('shared')
    }
    gate.ended('inbox', [lease(1)], 500_001)
    expect(call(gate, { claimant: 'b' }, 500_001)).toBe('suspect')
  })

  it('calls onChange when a refused processor should ask again', () => {
    let changes = 0
    const gate = new SuspectGate({ onChange: () => (changes += 1) })
    const changesIn = (work: () => unknown): number => {
      const before = changes
      work()
      return changes - before
    }
    expect(changesIn(() => call(gate, { claimant: 'b', leases: [lease(1), lease(2)] }, 0))).toBe(0)
    expect(changesIn(() => call(gate, { claimant: 'a', suspects: true }, 0))).toBe(0)
    expect(changesIn(() => call(gate, { claimant: 'a' }, 0))).toBe(0)
    expect(
      changesIn(() => {
        gate.ended('inbox', [lease(1)], 1)
      }),
    ).toBe(0)
    // The suspect may run.
    expect(
      changesIn(() => {
        gate.ended('inbox', [lease(2)], 1)
      }),
    ).toBe(1)
    call(gate, { claimant: 'a', leases: [lease(3)], suspects: true }, 2)
    // The next suspect may run.
    expect(
      changesIn(() => {
        gate.ended('inbox', [lease(3)], 3)
      }),
    ).toBe(1)
    // No suspect is left.
    expect(changesIn(() => call(gate, { claimant: 'a' }, 4))).toBe(1)
  })

  it('reopens for ordinary leases if a lease call for a suspect hangs', () => {
    const gate = new SuspectGate({ patienceMs: 500 })
    call(gate, { claimant: 'a', suspects: true }, 0)
    expect(gate.ask('a', 1)).toBe('suspect')
    expect([gate.ask('b', 500), gate.ask('b', 501), gate.ask('a', 502)]).toEqual([
      'closed',
      'shared',
      'shared',
    ])
  })

  it('requests another poll after an empty lease if a suspect or ordinary messages can be leased immediately', () => {
    const gate = new SuspectGate()
    const grant = { claimant: 'a', axis: 'inbox', leases: [], untilMs: 0 } as const
    gate.ask('a', 0)
    expect(gate.granted({ ...grant, decision: 'shared', suspectsWaiting: false }, 0)).toBe(false)
    gate.ask('a', 1)
    expect(gate.granted({ ...grant, decision: 'shared', suspectsWaiting: true }, 1)).toBe(true)
    expect(gate.ask('a', 2)).toBe('suspect')
    expect(gate.granted({ ...grant, decision: 'suspect', suspectsWaiting: false }, 2)).toBe(true)
    expect(gate.ask('a', 2)).toBe('shared')
  })
})
