import { OptionsError, type Logger } from '@litebus/core'
import {
  createMessageWriter,
  errorFields,
  liteBusNamespace,
  sleep,
  uuidV5,
  type NewMessage,
  type ScheduleRow,
} from '@litebus/core/adapter'
import { copyForGroup, createLogThrottle, withTimeoutOr } from '@litebus/core/internal'
import type { StopBudget } from '@litebus/host'
import { pick } from '../bus-options.ts'
import type { BusPlan } from '../plan.ts'
import type { Subscriptions } from '../subscriptions.ts'
import { readSchedules, type ResolvedSchedule } from './schedules.ts'

/** A tick that is later than this counts as missed. */
const graceMs = 60_000
const maxCountedTicks = 1000
/** Wait after a pass in which the due timers were locked by others. */
const lockedMs = 100

/** Moves due timers and ticks to the inbox. Every instance runs one; there is no leader. */
export interface Scheduler {
  /** Runs one pass, and returns the milliseconds until the next is needed. `offsetMs` is added to the time of schedules. */
  pass(offsetMs?: number): Promise<number>
  start(): Promise<void>
  stop(budget: StopBudget): Promise<void>
}

/** Creates the scheduler of a bus that runs handlers. */
export function createScheduler<TTransaction>(
  { options, storage, jobs }: BusPlan<TTransaction>,
  subscriptions: Subscriptions,
  logger: Logger,
): Scheduler | undefined {
  const { clock } = options
  const { timers, inbox } = storage
  const schedules = readSchedules(options.schedules, jobs, clock.now())
  if (timers === undefined && schedules.length > 0)
    throw new OptionsError('bus', ['expected a storage with timers for schedules, found one without'])
  if (timers === undefined || options.sendOnly || options.handlers.length === 0) return undefined
  const writer = createMessageWriter('inbox', {
    ...pick(options, 'strictPayloads', 'maxMessageBytes', 'logger'),
    store: inbox,
    contracts: jobs,
  })
  const pollMs = options.worker?.pollMs ?? 1000
  const throttle = createLogThrottle(clock, 60_000)
  const stopping = new AbortController()
  let running: Promise<void> | undefined

  const rowsOf = (message: NewMessage): readonly NewMessage[] => {
    const groups = subscriptions.groupsOf(message.contractName)
    return groups.length === 0
      ? [message]
      : groups.map((group) =>
          copyForGroup(message, group, subscriptions.lineageOf(message.contractName, group)),
        )
  }
  /** The id depends on name and time, so that two expressions with a common tick write one message. */
  const rowsOfTick = async (
    { name, contract, message }: ResolvedSchedule,
    time: number,
  ): Promise<readonly NewMessage[]> => {
    const at = new Date(time)
    const messageId = uuidV5(liteBusNamespace, JSON.stringify(['tick', name, contract.name, time]))
    const row = await writer.prepare({
      contract,
      message: message(at),
      options: { messageId, headers: { 'scheduled-at': at.toISOString() } },
    })
    return rowsOf({ ...row, idNamesSend: true })
  }
  const isRunning = async (schedule: ResolvedSchedule, { lastAt }: ScheduleRow): Promise<boolean> => {
    if (lastAt === undefined) return false
    const records = await Promise.all((await rowsOfTick(schedule, lastAt)).map(({ id }) => inbox.get(id)))
    return records.some((record) => record !== undefined && record.endedAt === undefined)
  }
  /** Writes the tick of a schedule if it is due, and returns the time of the next. */
  const tick = async (
    schedule: ResolvedSchedule,
    row: ScheduleRow | undefined,
    now: number,
  ): Promise<number> => {
    const { name, expression } = schedule
    if (row === undefined) {
      await timers.advance({ name, expression, nextAt: schedule.after(now) }, undefined, [])
      return now
    }
    if (row.nextAt > now) return row.nextAt
    const isMissed = now - row.nextAt > graceMs
    const isSkipped =
      (isMissed && schedule.missed === 'skip') ||
      (schedule.overlap === 'skip' && (await isRunning(schedule, row)))
    const nextAt = schedule.after(isMissed ? now - graceMs : row.nextAt)
    await subscriptions.refresh()
    const rows = isSkipped ? [] : await rowsOfTick(schedule, row.nextAt)
    if (
      !(await timers.advance(
        { ...row, nextAt, lastAt: isSkipped ? row.lastAt : row.nextAt },
        row.nextAt,
        rows,
      ))
    )
      return nextAt
    let count = isSkipped ? 1 : 0
    for (let at = schedule.after(row.nextAt); at < nextAt && count < maxCountedTicks; at = schedule.after(at))
      count += 1
    if (count > 0)
      logger.warn('ticks of a schedule were skipped', {
        schedule: name,
        count,
        reason: isMissed ? 'missed' : 'overlap',
      })
    return nextAt
  }
  const fire = async (): Promise<number> => {
    await subscriptions.refresh()
    return (await timers.fire(rowsOf)) > 0 ? 0 : lockedMs
  }
  /** Logs a failure, unless the whole store is unavailable: the worker reports that. */
  const report = async (error: unknown): Promise<number> => {
    const count = throttle()
    if (
      count > 0 &&
      (await inbox.probe().then(
        () => true,
        () => false,
      ))
    )
      logger.error('timers or schedules could not be run: trying again', { count, ...errorFields(error) })
    return pollMs
  }
  const pass = async (offsetMs = 0): Promise<number> => {
    const { now, nextTimerAt = Number.POSITIVE_INFINITY, schedules: rows } = await timers.state()
    const waits = [nextTimerAt <= now ? await fire().catch(report) : nextTimerAt - now]
    const time = now + offsetMs
    for (const schedule of schedules) {
      const row = rows.find(
        ({ name, expression }) => name === schedule.name && expression === schedule.expression,
      )
      waits.push(await tick(schedule, row, time).then((nextAt) => nextAt - time, report))
    }
    return Math.max(0, Math.min(...waits))
  }
  const run = async (): Promise<void> => {
    while (!stopping.signal.aborted)
      await sleep(clock, Math.min(pollMs, await pass().catch(report)), stopping.signal)
  }
  return {
    pass,
    async start() {
      // An invalid payload fails the start, not the first tick.
      for (const schedule of schedules) await rowsOfTick(schedule, schedule.after(clock.now()))
      running = run()
    },
    async stop(budget) {
      stopping.abort()
      // A pass is atomic, so it need not be awaited for long.
      if (running !== undefined)
        await withTimeoutOr(running, { clock, limitMs: Math.min(500, budget.graceMs) }, undefined)
    },
  }
}
