import type { Axis, WorkCount, WorkItem, StepRecord, LimitReader } from '@litebus/core/adapter'
import { pauseOf, contractOfScope } from '@litebus/core/internal'
import {
  actionsFor,
  canHandle,
  isServedBy,
  processorsOf,
  isLimitedGroup,
  limitReportsOf,
  readSituation,
  reasonOf,
  scheduleDigest,
  scheduleStateOf,
  skipsDeadLetters,
  type Situation,
} from '@litebus/processing/internal'
import { readRequest } from './arguments.ts'
import { limitStatusOf } from './limits.ts'
import type { Context } from './options.ts'
import { listsOfAxes, readPage } from './pages.ts'
import { factsOf, matches, type Criteria, type KeyCriteria } from './selection/criteria.ts'
import type { ExplainedMessage, GroupOverview, HeldKey, ScheduleOverview } from './service-types.ts'
import type { Page, PageRequest } from './types.ts'
import { countInstances } from './workers.ts'

/** Adds its reason and its actions to a message. */
export async function explain(
  item: WorkItem,
  situation: Situation,
  { isSkipped = false, steps }: { readonly isSkipped?: boolean; readonly steps?: readonly StepRecord[] } = {},
): Promise<ExplainedMessage> {
  const found = await reasonOf(item, situation, steps)
  const reason = isSkipped && found ? { ...found, isSkipped, text: skippedText } : found
  return {
    message: item.message,
    reason,
    allowedActions: actionsFor({ ...item, reason }),
    ...(item.keyId !== undefined && { encryptionKey: item.keyId }),
  }
}

const skippedText =
  'An operator has skipped it, so its work may have been done by hand. It blocks nothing. A redrive takes it only by its id.'

/** Lists the held keys of the inbox, and then those of the outbox. */
export async function listHeldKeys(
  context: Context,
  given: PageRequest & KeyCriteria & Pick<Criteria, 'why'>,
): Promise<Page<HeldKey>> {
  const request = readRequest('heldKeys', given)
  const situation = await readSituation(context)
  const keyOf = async ({ count, ...item }: WorkItem & { readonly count: number }): Promise<HeldKey> =>
    item.letter === undefined || skipsDeadLetters(situation.instances, item.message)
      ? { ...(await explain(item, situation)), waiting: count - 1 }
      : { ...(await explain({ message: item.letter }, situation)), waiting: count }
  const lists = listsOfAxes(async (axis, range) => {
    const { items, stoppedAt } = await context.work.heldKeys(axis, range)
    const keys = items.map(async (one) => ({ ...one, item: await keyOf(one.item) }))
    return { items: await Promise.all(keys), stoppedAt }
  })
  return readPage(
    lists,
    request,
    () => 0,
    ({ message, reason, waiting }) => waiting > 0 && matches(request, factsOf(message, reason)),
  )
}

const noLoad = { awaiting: 0, leased: 0, retryScheduled: 0, oldestAgeMs: 0, tenants: [] }

/** Lists every group of which the storage has a trace. */
export async function listGroups(
  { work, store, storage, control }: Context,
  axis: Axis,
  { withDeadLetters = false }: { readonly withDeadLetters?: boolean },
): Promise<readonly GroupOverview[]> {
  const [loads, rates, timings, instances] = await Promise.all([
    work.loads(axis),
    work.throughput(axis),
    work.timings(axis),
    store.instances(),
  ])
  const countParked = async (parked: 'failed' | 'cancelled'): Promise<readonly WorkCount[]> =>
    withDeadLetters ? work.count(axis, { state: 'parked', parked }, 'group') : []
  const [failed, cancelled] = [await countParked('failed'), await countParked('cancelled')]
  const pauses =
    axis === 'inbox'
      ? (await control.pauses()).filter(({ group }) => contractOfScope(group) === undefined)
      : []
  const changes = axis === 'inbox' ? await control.limits.current() : []
  const subscriptions = axis === 'inbox' ? await storage.subscriptions.list() : []
  const names = new Set([
    ...[...failed, ...cancelled].map(({ name }) => name),
    ...[...loads, ...pauses, ...changes, ...subscriptions].flatMap(({ group }) => group ?? []),
    ...instances.flatMap(({ groups = [], stepGroups = [], processors = [] }) =>
      axis === 'inbox'
        ? [...groups, ...stepGroups]
        : processors.filter((one) => one.axis === axis).map(({ group }) => group),
    ),
  ])
  const waits = new Map<string, Pick<GroupOverview, 'heldUntil' | 'waitingSteps'>>()
  for (const group of axis === 'inbox' ? names : [])
    if (isLimitedGroup(instances, group)) waits.set(group, await limitWaitsOf(storage.inbox.limits, group))
  return [...names].sort().map((group) => {
    const processors = processorsOf(instances, { axis, group })
    const pause = pauseOf(pauses, group)
    const countIn = (counts: readonly WorkCount[]): number =>
      counts.find(({ name }) => name === group)?.count ?? 0
    const sum = timings.find(({ name }) => name === group)
    return {
      ...(loads.find((load) => load.group === group) ?? { group, ...noLoad }),
      ...(pause && { pause }),
      ...(axis === 'inbox'
        ? countInstances(instances, group)
        : { instances: instances.filter((one) => isServedBy(one, axis, group)).length, pausedInstances: 0 }),
      ...(sum && {
        timing: {
          waitMs: sum.waitMs / sum.count,
          runMs: sum.runMs / sum.count,
          attempts: sum.attempts / sum.count,
          maxRunMs: sum.maxRunMs,
        },
      }),
      ...(withDeadLetters && { parked: countIn(failed), cancelled: countIn(cancelled) }),
      perMinute: countIn(rates),
      ...(axis === 'inbox'
        ? limitStatusOf(group, instances, changes)
        : { limits: processors.at(-1)?.limits }),
      ...waits.get(group),
      // The store knows of a hold, and of its end, before the instances report it.
      waitsFor: waits.get(group)?.heldUntil
        ? 'hold'
        : (axis === 'inbox' ? limitReportsOf(instances, group) : processors).find(
            ({ waitsFor }) => waitsFor !== undefined && waitsFor !== 'hold',
          )?.waitsFor,
      subscriptions: subscriptions
        .filter((one) => one.group === group)
        .map(({ contract }) => ({
          contract,
          isHandled: instances.some((one) => canHandle(one, group, contract)),
        })),
    }
  })
}

const maxCountedSteps = 10_000

async function limitWaitsOf(
  limits: LimitReader,
  group: string,
): Promise<Pick<GroupOverview, 'heldUntil' | 'waitingSteps'>> {
  const hold = await limits.holdOf(group)
  const waitingSteps = await limits.countTickets(group, maxCountedSteps)
  return { ...(hold && { heldUntil: hold.until }), ...(waitingSteps > 0 && { waitingSteps }) }
}

/** Lists one page of the schedules. */
export async function listSchedules(context: Context, request: PageRequest): Promise<Page<ScheduleOverview>> {
  const range = readRequest('page', request)
  const situation = await readSituation(context)
  const all = situation.schedules
    .map((item) => ({
      item,
      position: ['0', `${item.name.slice(0, 900).toWellFormed()} ${scheduleDigest(item)}`] as const,
    }))
    .sort((a, b) => (a.position[1] < b.position[1] ? -1 : 1))
  const page = await readPage(
    [
      ({ limit, after }) =>
        Promise.resolve(all.filter(({ position }) => position[1] > (after?.[1] ?? '')).slice(0, limit)),
    ],
    range,
    () => 0,
  )
  const ids = page.items.flatMap(({ outcome }) => outcome?.messageId ?? [])
  const messages = await context.work.browse('inbox', { ids }, { limit: range.limit })
  const items = page.items.map(async (row): Promise<ScheduleOverview> => {
    const { name, expression, nextAt, lastAt, requestedAt } = row
    const { messageId, error, servedAt } = row.outcome ?? {}
    const last = messages.find(({ item }) => item.message.id === messageId)
    return {
      name,
      expression,
      nextAt: new Date(nextAt),
      ...(lastAt === undefined ? {} : { lastAt: new Date(lastAt) }),
      state: scheduleStateOf(row, situation),
      last: last && (await explain(last.item, situation)),
      lastError: error && { at: new Date(error.at), text: error.text },
      isRequested: requestedAt !== undefined && requestedAt !== servedAt,
    }
  })
  return { ...page, items: await Promise.all(items) }
}
