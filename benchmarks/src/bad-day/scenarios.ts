import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { queryObjects } from 'node:v8'
import { createBus, scheduleRecurring } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  postpone,
  reject,
  silentLogger as logger,
  type AnyMessageHandler,
} from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import type { BenchmarkContext } from '../harness/benchmark.ts'
import { median } from '../harness/measure.ts'
import { costOf } from './database-cost.ts'

/** A probe is a message that is measured; the others are the backlog. */
const job = defineContract<{ readonly isProbe: boolean }>({ name: 'job', version: 1 })

/** Medians of the rounds beside a backlog. */
export type BacklogFigures = Readonly<
  Record<'latencyMs' | 'idleCores' | 'coresAtTenPerSecond' | 'statementsAtTenPerSecond', number>
>

/** Measures healthy messages beside keys that are postponed for an hour, or blocked by a dead letter. */
export async function besideBacklog(
  context: BenchmarkContext,
  kind: 'waiting' | 'blocked',
  keyCount: number,
): Promise<BacklogFigures> {
  await using scope = new AsyncDisposableStack()
  let stopped = 0
  let sent = 0
  const handledAt: number[] = []
  const handler = defineHandler({
    contract: job,
    handle({ isProbe }) {
      if (isProbe) {
        handledAt.push(performance.now())
        return undefined
      }
      stopped += 1
      return kind === 'waiting' ? postpone({ afterMs: 3_600_000 }) : reject({ code: 'BROKEN' })
    },
  })
  const { monitor, fill, probe } = await startBus(scope, context, [handler])
  const keys = Array.from({ length: keyCount }, () => randomUUID())
  await fill(kind === 'waiting' ? keys : [...keys, ...keys])
  await untilReaches(() => stopped, keyCount)
  // The last outcomes are written after their handlers have returned.
  await delay(1000)
  await monitor.query('vacuum analyze')
  await delay(2000)

  const rounds: BacklogFigures[] = []
  while (rounds.length < context.rounds) {
    const idle = await costOf(monitor, () => delay(5000))
    const latencies: number[] = []
    while (latencies.length < 15) {
      const sentAt = performance.now()
      await probe(randomUUID())
      await untilReaches(() => handledAt.length, (sent += 1))
      latencies.push((handledAt.at(-1) ?? Number.NaN) - sentAt)
      await delay(130)
    }
    const busy = await costOf(monitor, () =>
      Promise.all(
        Array.from({ length: 50 }, (_, n) =>
          delay(n * 100)
            .then(() => probe(randomUUID()))
            .then(() => delay(100)),
        ),
      ),
    )
    await untilReaches(() => handledAt.length, (sent += 50))
    rounds.push({
      latencyMs: median(latencies),
      idleCores: idle.cores,
      coresAtTenPerSecond: busy.cores,
      statementsAtTenPerSecond: busy.statementsPerSecond,
    })
  }
  const medianOf = (name: keyof BacklogFigures): number => median(rounds.map((round) => round[name]))
  return {
    latencyMs: medianOf('latencyMs'),
    idleCores: medianOf('idleCores'),
    coresAtTenPerSecond: medianOf('coresAtTenPerSecond'),
    statementsAtTenPerSecond: medianOf('statementsAtTenPerSecond'),
  }
}

/** Counts the newer messages that start before one of an old key, under rising keys. Gives up after `limit`. */
export async function overtaking(
  context: BenchmarkContext,
  limit: number,
): Promise<{ readonly isHandled: boolean; readonly overtakenBy: number }> {
  await using scope = new AsyncDisposableStack()
  const progress = { handled: 0, isProbeHandled: false }
  const handler = defineHandler({
    contract: job,
    async handle({ isProbe }) {
      progress.isProbeHandled ||= isProbe
      if (!progress.isProbeHandled) progress.handled += 1
      await delay(10)
    },
  })
  const { fill, probe } = await startBus(scope, context, [handler])
  const keyOf = (order: number): string => `order-${String(order).padStart(9, '0')}`
  let sent = 0
  const keepBacklogUntil = (count: number): Promise<void> =>
    untilReaches(async () => {
      await fill(Array.from({ length: 600 - (sent - progress.handled) }, () => keyOf(sent++)))
      return progress.isProbeHandled ? count : progress.handled
    }, count)
  await keepBacklogUntil(500)
  await probe(keyOf(0))
  const older = sent
  await keepBacklogUntil(older + limit)
  return { isHandled: progress.isProbeHandled, overtakenBy: Math.max(0, progress.handled - older) }
}

/** The statements per second of a bus with this many handler groups and no messages. */
export async function idleStatements(context: BenchmarkContext, groups: number): Promise<number> {
  await using scope = new AsyncDisposableStack()
  const handlers = Array.from({ length: groups }, (_, n) =>
    defineHandler({
      contract: defineContract({ name: `job-${String(n)}`, version: 1 }),
      ...(n === 0 ? {} : { group: `group-${String(n)}` }),
      handle: () => undefined,
    }),
  )
  const { monitor } = await startBus(scope, context, handlers)
  // The statements of the start do not count.
  await delay(8000)
  return (await costOf(monitor, () => delay(context.rounds * 15_000))).statementsPerSecond
}

/** The cost of an idle bus beside this many recurring timers, none of which is due. */
export async function besideSchedules(
  context: BenchmarkContext,
  count: number,
): Promise<Readonly<Record<'count' | 'statementsPerSecond' | 'cores' | 'heapBytes', number>>> {
  await using scope = new AsyncDisposableStack()
  const { bus, monitor } = await startBus(scope, context, [
    defineHandler({ contract: job, handle: () => undefined }),
  ])
  for (let from = 0; from < count; from += 1000)
    await bus.transaction(async () => {
      for (let n = from; n < Math.min(count, from + 1000); n += 1)
        await scheduleRecurring(
          bus,
          job,
          { isProbe: false },
          { key: 'digest', tenantId: String(n), missed: 'once', everyMs: 86_400_000 },
        )
    })
  await monitor.query('vacuum analyze')
  // The statements of the setup do not count.
  await delay(12_000)
  const cost = await costOf(monitor, () => delay(context.rounds * 15_000))
  // Forces a full garbage collection.
  queryObjects(Map)
  return { count, ...cost, heapBytes: process.memoryUsage().heapUsed }
}

/** Starts a bus with default options on an empty database. */
async function startBus(
  scope: AsyncDisposableStack,
  context: BenchmarkContext,
  handlers: readonly AnyMessageHandler<PostgresTransaction>[],
) {
  const connection = await context.createDatabase()
  const monitor = scope.adopt(new pg.Client(connection), (client) => client.end())
  const bus = scope.use(
    createBus({ service: 'shop', storage: postgresStorage({ connection, logger }), handlers, logger }),
  )
  await Promise.all([monitor.connect(), bus.start()])
  const inbox = createInbox({ store: bus.storage.inbox, contracts: [job] })
  const entryOf = (orderingKey: string) => ({
    contract: job,
    message: { isProbe: false },
    options: { orderingKey },
  })
  return {
    bus,
    monitor,
    probe: (orderingKey: string) => bus.send(job, { isProbe: true }, { orderingKey }),
    fill: async (keys: readonly string[]) => {
      for (let from = 0; from < keys.length; from += 1000)
        await inbox.acceptBatch(keys.slice(from, from + 1000).map(entryOf))
    },
  }
}

async function untilReaches(count: () => number | Promise<number>, target: number): Promise<void> {
  const deadline = performance.now() + 900_000
  for (let found = await count(); found < target; found = await count()) {
    if (performance.now() > deadline)
      throw new Error(
        `expected ${String(target)} handled messages in 15 minutes, found ${String(found)}: lower --keys`,
      )
    await delay(20)
  }
}
