/* A service as a serverless function. */
import { setTimeout } from 'node:timers/promises'
import { Instance } from '../application.ts'
import type { Command } from '../history.ts'
import type { Service, System } from '../system.ts'
import type { World } from '../worlds.ts'
import { errandGroup } from './errands.ts'
import { errandLimits, type Invocation } from './journal.ts'

const states = ['awaiting', 'leased', 'retryScheduled'] as const
const limit = 1000

/** During `work`, the only instance of all services is one that is never started. */
export async function whileShortLived(
  service: Service,
  system: System,
  work: () => Promise<void>,
): Promise<void> {
  const { journal, services, instances } = system
  // Nothing is on time without a running instance.
  journal.isInstant = false
  await system.endFaults()
  for (const one of services) await system.finishDeployment(one)
  for (const instance of instances) await system.stop(instance)
  const warm = new Instance(system.environment, service.current)
  // Each invocation ends with a stop.
  warm.isStopping = true
  instances.add(warm)
  await system.complete('prepare', warm.bus.prepare())
  const phase = journal.begin()
  journal.workers.phases.push(phase)
  await work()
  await system.stop(warm)
  phase.end = journal.step()
  for (const one of services) await system.rollOut(one)
}

/** Calls `runOnce` on the warm instance, or `drain` on a new one, which then stops. */
export async function invoke(
  warm: Instance,
  service: Service,
  { invoke: method, timeoutMs }: Extract<Command, { invoke: unknown }>,
  label: string,
  system: System,
): Promise<void> {
  const { journal, environment } = system
  const { clock } = environment.world
  const { inbox } = service.storage
  const instance = method === 'drain' ? new Instance(environment, warm.release) : warm
  const call = async (): Promise<Omit<Invocation, 'end'>> => {
    const { records } = await inbox.query({ groups: [errandGroup], states: ['succeeded'], limit })
    const [start, startMs] = [journal.step(), clock.now()]
    const ids = records
      .filter(({ endedAt }) => Number(endedAt) + errandLimits.retentionMs + 1000 < startMs)
      .map(({ message }) => message.id)
    const report = await (method === 'drain'
      ? instance.bus.drain(timeoutMs)
      : instance.bus.runOnce({ timeoutMs }))
    const times = {
      startMs,
      endMs: clock.now(),
      busyUntilMs: Math.max(startMs, ...journal.runs.map(({ endedMs = 0 }) => endedMs)),
    }
    const left = await readLeft(service, system)
    const expired = ids.length === 0 ? [] : (await inbox.query({ ids, limit })).records
    return {
      ...{ label, method, timeoutMs, start, report, ...times, ...left },
      expired: expired.map(({ payload }) => ({ hasPayload: payload === 'stored' })),
    }
  }
  const calling = call()
  await passSlowly(environment.world, calling, timeoutMs + 30_000)
  await system.complete(label, calling)
  if (instance !== warm) await system.stop(instance)
  journal.workers.invocations.push({ ...(await calling), end: journal.step() })
}

/** A drain polls its broker in real time, so the clock must not run far ahead. */
export async function passSlowly(world: World, work: Promise<unknown>, limitMs: number): Promise<void> {
  const state = { isDone: false }
  void Promise.allSettled([work]).then(() => (state.isDone = true))
  for (let ms = 0; !state.isDone && ms < limitMs; ms += 500)
    await Promise.all([world.pass(500, () => state.isDone), setTimeout(10)])
}

async function readLeft(
  { name, current, storage, operator: { operations } }: Service,
  { journal, environment }: System,
): Promise<Pick<Invocation, 'rows' | 'timers' | 'outboxRows'>> {
  const { clock } = environment.world
  const { items: timers } = await operations.timers({ limit })
  const { records } = await storage.inbox.query({ states: [...states, 'parked'], limit })
  const laneOf = ({ message: { group, tenantId, id, orderingKey = id } }: (typeof records)[number]): string =>
    [group, tenantId, orderingKey].join()
  const lanes = Map.groupBy(records, laneOf)
  const isOpen = (group = 'default'): boolean =>
    current.limit?.toLowerCase().endsWith('rate') !== true &&
    !current.removed.some((one) => one.group === group) &&
    !journal.pauses.some((one) => one.service === name && one.group === group && one.untilMs === Infinity)
  return {
    timers: timers.map(({ key, dueAt }) => ({ name: `the timer ${key}`, dueMs: Number(dueAt) })),
    outboxRows: (await storage.outbox.query({ states, limit })).records.length,
    rows: records
      .filter(({ state }) => state !== 'parked')
      .map((record) => {
        const { message, state, dueAt = message.createdAt } = record
        // A leased row has lost its due time. After a drain, the bus goes on and can lease a retry that has only then become due.
        const lease = journal.batches.findLast(({ messageIds }) =>
          messageIds.includes(message.originalId ?? message.id),
        )
        const lane = lanes.get(laneOf(record)) ?? []
        return {
          name: message.headers?.['label'] ?? message.contractName,
          isLeased: state === 'leased',
          isFree: lane[0] === record && lane.every((one) => one.state !== 'parked') && isOpen(message.group),
          dueMs:
            state === 'leased' && lease !== undefined
              ? lease.startMs + clock.now() - clock.monotonic()
              : Number(dueAt),
        }
      }),
  }
}
