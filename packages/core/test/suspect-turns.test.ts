import { describe, expect, it } from '@jest/globals'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import { SuspectGate, type Lease } from '../src/adapter.ts'
import { call, hours, lease } from './arrange-suspects.ts'

describe('turns of suspects and ordinary messages', () => {
  it('alternate when the suspects take longer than patienceMs', () => {
    const gate = new SuspectGate({ patienceMs: 500 })
    const decisions: string[] = []
    for (let nowMs = 0; nowMs < 2500; nowMs += 50) {
      const decision = call(gate, { claimant: 'a', suspects: true, leases: [lease(nowMs)] }, nowMs)
      if (decision !== 'closed') decisions.push(decision)
      gate.ended('inbox', [lease(nowMs)], nowMs)
    }
    const turns = decisions.filter((decision, index) => decision !== decisions[index - 1])
    expect(turns).toEqual(['shared', 'suspect', 'shared', 'suspect', 'shared', 'suspect'])
  })

  it('switch back to suspects when no processor has ordinary work', () => {
    const gate = new SuspectGate({ patienceMs: 500 })
    call(gate, { claimant: 'a', suspects: true }, 0)
    call(gate, { claimant: 'a', suspects: true, leases: [lease(1)], untilMs: hours }, 1)
    expect(call(gate, { claimant: 'b' }, 2)).toBe('closed')
    expect(call(gate, { claimant: 'b', leases: [lease(2)] }, 501)).toBe('shared')
    gate.ended('inbox', [lease(1), lease(2)], 502)
    // The other one found work, and may find more.
    expect(call(gate, { claimant: 'a', suspects: true }, 502)).toBe('shared')
    expect(call(gate, { claimant: 'a', suspects: true }, 503)).toBe('shared')
    expect(call(gate, { claimant: 'b' }, 504)).toBe('shared')
    expect(call(gate, { claimant: 'a' }, 505)).toBe('suspect')
  })

  it('let a rarely polling processor lease its suspect after the suspect turn has passed', () => {
    const gate = new SuspectGate({ patienceMs: 500 })
    call(gate, { claimant: 'b', leases: [lease(1)], untilMs: hours }, 0)
    call(gate, { claimant: 'a', suspects: true }, 0)
    expect(call(gate, { claimant: 'a' }, 60_000)).toBe('closed')
    expect(call(gate, { claimant: 'b' }, 60_500)).toBe('shared')
    expect(call(gate, { claimant: 'a' }, 120_000)).toBe('suspect')
  })

  it('do not wait for a stopped processor that had seen suspects', () => {
    const gate = new SuspectGate({ patienceMs: 500 })
    call(gate, { claimant: 'gone', suspects: true, leases: [lease(1)], untilMs: hours }, 0)
    expect(call(gate, { claimant: 'b' }, 1)).toBe('shared')
    expect(call(gate, { claimant: 'gone' }, 2)).toBe('closed')
    expect(call(gate, { claimant: 'b' }, 501)).toBe('closed')
    expect(call(gate, { claimant: 'b' }, 502)).toBe('shared')
    expect(call(gate, { claimant: 'b' }, 10_000)).toBe('shared')
  })

  it('rotate among the processors that see suspects, and skip a processor that is gone', () => {
    const gate = new SuspectGate({ patienceMs: 500 })
    const runs = (claimants: readonly string[], suspectMs: number): string => {
      let ran = ''
      for (let end = nowMs + 20_000; nowMs < end; nowMs += 10) {
        if (running !== undefined && nowMs >= running.endsMs) {
          gate.ended('inbox', [running.lease], nowMs)
          running = undefined
        }
        for (const claimant of claimants) {
          const fresh = lease(nowMs)
          const decision = gate.ask(claimant, nowMs)
          if (decision === 'closed') continue
          const leases = decision === 'suspect' ? [fresh] : []
          if (decision === 'suspect') {
            ran += claimant
            running = { lease: fresh, endsMs: nowMs + suspectMs }
          }
          const grant = { claimant, axis: 'inbox', untilMs: hours, suspectsWaiting: true } as const
          gate.granted({ ...grant, decision, leases }, nowMs)
        }
      }
      return ran
    }
    let nowMs = 0
    let running: { readonly lease: Lease; readonly endsMs: number } | undefined
    // Within a turn, and from one to the next.
    expect(runs(['a', 'b'], 20)).toMatch(/^(ab){100,}a?$/u)
    expect(runs(['a', 'b'], 1000)).toMatch(/^b?(ab){5,}a?$/u)
    expect(runs(['a'], 20).length).toBeGreaterThan(200)
  })

  it('do not spin on a suspect that is seen repeatedly but cannot be leased', () => {
    let changes = 0
    const gate = new SuspectGate({ onChange: () => (changes += 1) })
    let solo = 0
    // An idle processor asks again whenever the gate signals a change.
    for (let nowMs = 0; nowMs < 10_000; nowMs += 1) {
      if (nowMs % 1000 !== 0 && changes === 0) continue
      changes = 0
      for (let asks = 0; asks < 3; asks += 1) {
        const decision = gate.ask('a', nowMs)
        if (decision === 'closed') break
        if (decision === 'suspect') solo += 1
        const grant = { decision, claimant: 'a', axis: 'inbox', leases: [], untilMs: nowMs } as const
        if (!gate.granted({ ...grant, suspectsWaiting: decision === 'shared' }, nowMs)) break
      }
    }
    expect(solo).toBeLessThanOrEqual(10)
    expect(solo).toBeGreaterThan(4)
  })

  it('cause no wake-up loop between processors while a suspect waits for held leases', () => {
    let wakes = 0
    const gate = new SuspectGate({ onChange: () => (wakes += 1) })
    call(gate, { claimant: 'busy', leases: [lease(1)], untilMs: hours }, 0)
    for (const claimant of ['a', 'b', 'c']) call(gate, { claimant, suspects: true }, 0)
    // A woken processor asks immediately; the clock does not advance.
    for (let asks = 0; asks < 100; asks += 1) call(gate, { claimant: ['a', 'b', 'c'][asks % 3] ?? '' }, 1)
    expect(wakes).toBeLessThanOrEqual(1)
  })

  it('switch to ordinary messages as soon as the lease of the last suspect expires', () => {
    const gate = new SuspectGate()
    call(gate, { claimant: 'a', suspects: true }, 0)
    expect(call(gate, { claimant: 'a', leases: [lease(1)], untilMs: 400 }, 1)).toBe('suspect')
    expect([call(gate, { claimant: 'b' }, 399), call(gate, { claimant: 'b' }, 400)]).toEqual([
      'closed',
      'shared',
    ])
  })

  it('wait once, for at most patienceMs, for a processor that saw more suspects but stopped polling', () => {
    const gate = new SuspectGate({ patienceMs: 500 })
    call(gate, { claimant: 'a', suspects: true }, 0)
    expect(call(gate, { claimant: 'a', suspects: true, leases: [lease(1)] }, 1)).toBe('suspect')
    gate.ended('inbox', [lease(1)], 10)
    expect(call(gate, { claimant: 'b' }, 500)).toBe('closed')
    for (const nowMs of [501, 1002, 5000]) expect(call(gate, { claimant: 'b' }, nowMs)).toBe('shared')
  })

  it('run one suspect at a time, and never keep the gate closed longer than one suspect turn', async () => {
    const patienceMs = 1000
    const step = fc.record({
      claimant: fc.constantFrom('a', 'b', 'c'),
      suspects: fc.boolean(),
      ends: fc.boolean(),
      waitMs: fc.integer({ min: 0, max: 200 }),
      takesMs: fc.constantFrom(100, 1500, hours),
    })
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
        const gate = new SuspectGate({ patienceMs })
        let nowMs = 0
        let next = 0
        let closedMs = 0
        let running: { readonly lease: Lease; readonly suspect: boolean; readonly untilMs: number }[] = []
        for (const { claimant, suspects, ends, waitMs, takesMs } of steps) {
          nowMs += waitMs
          running = running.filter((held) => held.untilMs > nowMs)
          if (ends && running.length > 0) {
            gate.ended('inbox', [running[0]?.lease ?? lease(0)], nowMs)
            running.shift()
          }
          const fresh = lease(++next)
          const untilMs = nowMs + takesMs
          const decision = call(gate, { claimant, leases: [fresh], suspects, untilMs }, nowMs)
          closedMs = decision === 'closed' ? closedMs + waitMs : 0
          // The bound is one suspect turn, plus the time step in which it began.
          expect(closedMs).toBeLessThanOrEqual(patienceMs + 200)
          if (decision === 'closed') continue
          running.push({ lease: fresh, suspect: decision === 'suspect', untilMs })
          expect(running.filter((held) => held.suspect).length).toBeLessThanOrEqual(1)
        }
      }),
    )
  })
})
