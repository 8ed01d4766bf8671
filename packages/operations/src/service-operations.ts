import type { ActionRecord, Axis } from '@litebus/core/adapter'
import { createContractRegistry } from '@litebus/core/internal'
import { nameOfEntry } from './action-name.ts'
import { createActions } from './actions.ts'
import { intervals } from './activity.ts'
import { alarmList, createAlarmOperations, type AlarmEntry } from './alarms.ts'
import { readRequest } from './arguments.ts'
import { auditLists, replayList } from './audit.ts'
import { createDeadLetters } from './dead-letters.ts'
import { createErasure } from './erasure.ts'
import { createLimitOperations, limitList, type LimitEntry, type LimitOperations } from './limits.ts'
import { operationsOf } from './operations.ts'
import { readOptions, type ServiceContext } from './options.ts'
import { listGroups, listHeldKeys, listSchedules } from './overviews.ts'
import { readPage, type List } from './pages.ts'
import { stallsOf } from './partitions/checks.ts'
import { withPartitionFanOut } from './partitions/coverage.ts'
import { createReplayOperations } from './replay/replay.ts'
import type { RecoveryOperations, ReplayEntry } from './replay/types.ts'
import { createSagaOperations } from './sagas.ts'
import { matches, type AuditCriteria } from './selection/criteria.ts'
import { countMessages, listMessages } from './selection/select-messages.ts'
import type { ServiceOperations, ServiceOperationsOptions } from './service-types.ts'
import type { AuditEntry, Page, PageRequest } from './types.ts'
import { keysInUse } from './encryption/keys-in-use.ts'

type Audited = AuditEntry | ReplayEntry | ActionRecord

const minuteMs = 60_000

/**
 * Like {@link createOperations}, with browsing, actions, replay and history.
 *
 * @throws OptionsError naming every fault.
 */
export function createServiceOperations(
  options: ServiceOperationsOptions,
): ServiceOperations & LimitOperations & RecoveryOperations
/** Never chosen for a call. It keeps `ReturnType<typeof createServiceOperations>` a type that a fake can implement. */
export function createServiceOperations(options: ServiceOperationsOptions): ServiceOperations
export function createServiceOperations({
  contracts = [],
  ...options
}: ServiceOperationsOptions): ServiceOperations & LimitOperations & RecoveryOperations {
  const base = readOptions(options)
  // Refuses invalid contracts now, and not during an incident.
  createContractRegistry(contracts)
  return withPartitionFanOut(base, (context) => serviceOperationsOf({ ...context, contracts }))
}

function serviceOperationsOf(
  context: ServiceContext,
): ServiceOperations & LimitOperations & RecoveryOperations {
  const { work } = context
  const operations = operationsOf(context)
  const axisOf = (axis: Axis): Axis => readRequest('activity', { axis }).axis
  const audited: readonly List<Audited>[] = [...auditLists(context), replayList(context)]
  const batches: List<ActionRecord> = (range) => work.actions(undefined, range)
  const actions: List<ActionRecord> = (range) => work.wholeActions(range)
  return {
    ...operations,
    ...createActions(context, operations),
    ...createErasure(
      context.partitioned?.with({ only: undefined }) ?? context,
      context.partitioned ? createDeadLetters(context.partitioned.with({ only: undefined })) : operations,
    ),
    ...createReplayOperations(context),
    ...createLimitOperations(context),
    ...createAlarmOperations(context),
    ...createSagaOperations(context),
    stalls: () => stallsOf(context),
    async messages(request = {}) {
      const { axis, limit, after, ...filter } = readRequest('messages', request)
      return listMessages(context, axis, filter, { limit, after })
    },
    async counts(by, selection = {}) {
      const { axis, ...filter } = readRequest('counts', { ...selection, by })
      return countMessages(context, axis, filter, by)
    },
    encryptionKeys: () => keysInUse(work),
    heldKeys: (page = {}) => listHeldKeys(context, page),
    groups: async (axis = 'inbox') => listGroups(context, axisOf(axis)),
    scheduleStates: (page = {}) => listSchedules(context, page),
    auditLog: (page) => readAudit([...audited, batches], page),
    auditTrail: (page) =>
      readAudit<Audited | LimitEntry | AlarmEntry>(
        [...audited, actions, limitList(context), alarmList(context)],
        page,
      ),
    async history(request = {}) {
      const { axis, windowMs, group } = readRequest('history', request)
      const stepMs = Math.ceil(windowMs / intervals / minuteMs) * minuteMs
      const length = Math.ceil(windowMs / stepMs)
      const now = (await context.timers.state()).now
      const from = (Math.floor(now / stepMs) - length + 1) * stepMs
      const stored = await work.history(axis, { from: new Date(from), stepMs, group })
      return Array.from({ length }, (_, index) => from + index * stepMs).map(
        (time) =>
          stored.find(({ at }) => at.getTime() === time) ?? {
            at: new Date(time),
            succeeded: 0,
            deadLettered: 0,
            backlog: 0,
            oldestAgeMs: 0,
          },
      )
    },
    async pastFailures(axis, page = {}) {
      const request = readRequest('failures', page)
      return readPage(
        [(range) => work.pastFailures(axisOf(axis), undefined, range)],
        request,
        () => 0,
        (past) => matches(request, past),
      )
    },
  }
}

async function readAudit<T extends { readonly at: Date; readonly action: string; readonly actor: string }>(
  lists: readonly List<T>[],
  page: PageRequest & AuditCriteria = {},
): Promise<Page<T>> {
  const request = readRequest('audit', page)
  return readPage(
    lists,
    request,
    ({ at }) => -at.getTime(),
    ({ at, actor, ...entry }) =>
      [undefined, nameOfEntry(entry)].includes(request.action) &&
      actor === (request.actor ?? actor) &&
      matches(request, { at }),
  )
}
