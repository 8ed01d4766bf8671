import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import { sleep, type LeaseGuard } from '@litebus/core/adapter'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import { namesOf } from '../src/sql/names.ts'
import { OwnerSession } from '../src/signal/owner-session.ts'

const timeoutMs = 10_000
const stepMs = 500
const delays = fc.constantFrom(0, 0, 0, 300, 1200, 1500, 2500, 9000, 12_000)
/** How long a statement and its response travel, and whether the client gives up on it at once. */
const trip = fc.record({ there: delays, back: delays, fails: fc.constantFrom(false, false, false, true) })

/** The owner table and the advisory locks, as a process that sweeps continuously sees them. */
function server(now: () => number) {
  const locks = new Set<bigint>()
  const missedAt = new Map<bigint, number>()
  return {
    locks,
    register(values: readonly unknown[]) {
      const [first = 0n, session = 0n, locked, before = 0n] = [0, 1, 2, 6].map((at) =>
        BigInt((values[at] ?? 0) as string),
      )
      for (const row of missedAt.keys())
        if (row >= first && row < before && row !== locked) missedAt.delete(row)
      if (!missedAt.has(session)) missedAt.set(session, locks.has(session) ? Infinity : now())
    },
    unlock(session: bigint) {
      if (locks.delete(session) && missedAt.has(session)) missedAt.set(session, now())
    },
    isGone: () => missedAt.size > 0 && Math.max(...missedAt.values()) + timeoutMs <= now(),
    hasLockedRow: () => [...missedAt.values()].includes(Infinity),
  }
}

it('an owner never trusts its leases while it counts as dead, and recovers, however its statements are delayed', async () => {
  const resets = fc.array(fc.array(trip, { maxLength: 6 }), { minLength: 1, maxLength: 3 })
  const property = fc.property(resets, async (rounds) => {
    const clock = manualClock()
    const database = server(() => clock.monotonic())
    let trips: (typeof rounds)[number] = []
    const send = async (execute: () => void): Promise<never[]> => {
      const { there = 0, back = 0, fails = false } = trips.shift() ?? {}
      if (there === 0) execute()
      else clock.schedule(there, execute)
      if (fails) throw new Error('no response')
      if (there + back > 0) await sleep(clock, there + back)
      return []
    }
    const owner = new OwnerSession({
      database: {
        run: (_doing, _text, values) =>
          send(() => {
            database.register(values)
          }),
      },
      names: namesOf('litebus', ''),
      clock,
      logger: silentLogger,
      timeoutMs,
    })
    const connect = () => {
      const ending = new AbortController()
      let session = 0n
      const drop = (): void => {
        database.unlock(session)
        ending.abort()
      }
      const query = async (text: string, values: unknown[] = []) => {
        const statement = { hasRun: false }
        const rows = await send(() => {
          if (ending.signal.aborted) return
          statement.hasRun = true
          if (text.includes('pg_advisory_lock(')) database.locks.add((session = BigInt(values[0] as string)))
          else if (text.includes('insert')) database.register(values)
        })
        if (!statement.hasRun) throw new Error('the connection has ended')
        return { rows }
      }
      const direct = { query, drop, ended: ending.signal }
      owner.begin(direct).catch(drop)
      return direct
    }
    const guards = new Set<LeaseGuard>()
    // Work starts only under a valid guard, and runs until that is revoked.
    const inUse = new Set<LeaseGuard>()
    owner.leases('worker')
    let connection = connect()
    await clock.advance(stepMs)
    for (const round of rounds) {
      const trustedAt: number[] = []
      trips = [...round]
      connection.drop()
      for (let calmMs = 0; calmMs < 4 * timeoutMs; calmMs = trips.length > 0 ? 0 : calmMs + stepMs) {
        if (connection.ended.aborted) connection = connect()
        owner.guard().then((guard) => guards.add(guard), String)
        await clock.advance(stepMs)
        for (const guard of guards) if (guard.isValid()) inUse.add(guard)
        if (database.isGone() && [...inUse].some(({ revoked }) => !revoked.aborted))
          trustedAt.push(clock.monotonic())
      }
      expect(trustedAt).toEqual([])
      expect([database.hasLockedRow(), (await owner.guard()).isValid()]).toEqual([true, true])
    }
  })
  await fc.assert(property, { numRuns: 100 })
})
