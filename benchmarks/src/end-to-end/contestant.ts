import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { median } from '../harness/measure.ts'
import { percentile } from '../harness/percentile.ts'
import { cpuMsOf } from '../harness/process-cpu.ts'
import type { Case } from './cases.ts'
import { createLedger } from './ledger.ts'
import { startDatabase, type Server } from './servers.ts'
import { startServices } from './services.ts'

/** The steady load. The other periods of a turn are in proportion to it. */
export interface Pace {
  readonly perSecond: number
  readonly ms: number
}

type CpuMs = Readonly<Record<'database' | 'sender' | 'receiver' | 'broker', number>>

/** The result of a turn. CPU time is in milliseconds per event of the steady load. */
export type Figures = CpuMs & Readonly<Record<'highestRate' | 'all' | 'p50Ms' | 'p99Ms', number>>

/** A case that stays running between its turns, so that V8 compiles its code only once. */
export interface Contestant {
  warmUp(): Promise<void>
  measure(): Promise<Figures>
}

/** The time for the work that follows the last handler, such as commits and acknowledgements. */
const afterworkMs = 250

/** Each case has a database server of its own, so that it is not charged for the idle work of another. */
export async function startContestant(
  scope: AsyncDisposableStack,
  one: Case,
  broker: Server,
  { perSecond, ms }: Pace,
): Promise<Contestant> {
  const database = await startDatabase(scope)
  const ledger = await createLedger(scope, database.url, one.label)
  const stream = `orders-${randomUUID().slice(0, 8)}`
  const services = await startServices(scope, {
    ...one,
    stream,
    databaseUrl: database.url,
    brokerUrl: broker.url,
  })
  const loadOf = (periodMs: number) => ({ messages: Math.ceil((perSecond * periodMs) / 1000), ms: periodMs })
  const cpuMs = (): CpuMs => ({
    database: cpuMsOf(database.pids),
    sender: cpuMsOf([services.pids.sender]),
    receiver: cpuMsOf([services.pids.receiver]),
    broker: cpuMsOf(broker.pids),
  })

  async function inTurn<T>(work: () => Promise<T>): Promise<T> {
    await services.turn('begin')
    const result = await work()
    await ledger.check(await services.turn('end'))
    await ledger.vacuum()
    return result
  }

  async function measureSteady(): Promise<Omit<Figures, 'highestRate'>> {
    const load = loadOf(ms)
    const before = cpuMs()
    const latencies = await services.steady(load)
    await delay(afterworkMs)
    const after = cpuMs()
    const each = (part: keyof CpuMs): number => (after[part] - before[part]) / load.messages
    const parts = {
      database: each('database'),
      sender: each('sender'),
      receiver: each('receiver'),
      broker: each('broker'),
    }
    const all = Object.values(parts).reduce((sum, part) => sum + part)
    return { ...parts, all, p50Ms: median(latencies), p99Ms: percentile(latencies, 0.99) }
  }

  return {
    async warmUp() {
      await inTurn(() => services.saturate(3 * ms))
    },
    measure: () =>
      inTurn(async () => {
        // Pools have closed their connections since the last turn.
        await services.saturate(ms / 15)
        const highestRate = await services.saturate(ms / 2)
        await ledger.vacuum()
        await services.steady(loadOf(ms / 15))
        return { highestRate, ...(await measureSteady()) }
      }),
  }
}
