import type { Axis } from '@litebus/core/adapter'
import { findProblems, skipsDeadLetters } from '@litebus/processing/internal'
import { emptyPoint, intervals, pointsOf } from './activity.ts'
import { readRequest, readShape } from './arguments.ts'
import { readAudit } from './audit.ts'
import { createDeadLetters } from './redrives/dead-letters.ts'
import { explainMessage, findMessages } from './messages.ts'
import { readOptions, type Context, type OperationsOptions } from './options.ts'
import { listsOfAxes, readPage } from './pages.ts'
import { checkPartitions, stallsOf } from './partitions/checks.ts'
import { withPartitionFanOut } from './partitions/coverage.ts'
import { factsOf, matches } from './selection/criteria.ts'
import type { Operations } from './operations-type.ts'
import { listWorkers, setState } from './workers.ts'
import { onlyStoreOf } from './partitions/each-store.ts'
import { createActions } from './actions/actions.ts'
import { acknowledge } from './alarms.ts'
import { createErasure } from './erasure.ts'
import { createLimitOperations } from './limit-operations.ts'
import { listGroups, listHeldKeys, listSchedules } from './overviews.ts'
import { createReplayOperations } from './replay/replay.ts'
import { createSagaOperations } from './sagas.ts'
import { countMessages, listMessages } from './selection/select-messages.ts'
import { keysInUse } from './encryption/keys-in-use.ts'
import { readOutputPage } from './output.ts'
import { readOverview } from './overview.ts'
import { readPayload, withPayloads } from './payload.ts'
import { createListQueries } from './selection/list-queries.ts'
import { createSendQueries } from './sends/sends.ts'
import { readStepValues } from './workflows/step-queries.ts'
import {
  type ExplainedMessage,
  type MessageSelection,
  type MessagesRequest,
  type WithContract,
} from './service-types.ts'

const minuteMs = 60_000

/**
 * Creates the operations API of one service. It opens no connections of its own, and does not close the storage.
 *
 * @throws OptionsError naming every fault.
 */
export function createOperations(options: OperationsOptions): Operations {
  return withPartitionFanOut(readOptions(options), operationsOf)
}

function operationsOf(context: Context): Operations {
  const { store, work } = context
  const axisOf = (axis: Axis): Axis => readRequest('activity', { axis }).axis
  const idOf = (axis: Axis, id: string): string => readRequest('message', { axis, id }).id.toLowerCase()
  const actions = createActions(context)
  return {
    ...createDeadLetters(context),
    ...actions,
    ...createListQueries(context),
    ...createSendQueries(context),
    ...createErasure(context.partitioned?.with({ only: undefined }) ?? context),
    ...createReplayOperations(context, actions),
    ...createLimitOperations(context, actions),
    ...createSagaOperations(context),
    auditTrail: (page) => readAudit(context, page),
    stalls: () => stallsOf(context),
    async messages<TPayload>(request: WithContract<MessagesRequest, TPayload> = {}) {
      const { axis, limit, after, withPayload, ...filter } = readRequest(
        'messages',
        request as MessagesRequest,
      )
      const page = await listMessages(context, axis, filter, { limit, after })
      const named = typeof request.contract === 'object' ? request.contract : undefined
      const items = withPayload === true ? await withPayloads(context, page.items, named) : page.items
      return { ...page, items: items as readonly ExplainedMessage<TPayload>[] }
    },
    async counts(by, selection = {}) {
      const { axis, ...filter } = readRequest('counts', { ...(selection as MessageSelection), by })
      return countMessages(context, axis, filter, by)
    },
    encryptionKeys: () => keysInUse(work),
    stepCounts: () => work.stepLoads(),
    heldKeys: (page = {}) => listHeldKeys(context, page),
    groups: async (axis = 'inbox', options = {}) =>
      listGroups(context, axisOf(axis), readShape({ withDeadLetters: 'boolean?' }, options)),
    scheduleStates: (page = {}) => listSchedules(context, page),
    async history(request = {}) {
      const { axis, windowMs, group } = readRequest('history', request)
      const stepMs = Math.ceil(windowMs / intervals / minuteMs) * minuteMs
      const length = Math.ceil(windowMs / stepMs)
      const now = (await context.timers.state()).now
      const from = (Math.floor(now / stepMs) - length + 1) * stepMs
      const stored = await work.history(axis, { from: new Date(from), stepMs, group })
      return Array.from({ length }, (_, index) => from + index * stepMs).map(
        (time) => stored.find(({ at }) => at.getTime() === time) ?? emptyPoint(time),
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
    overview: () => readOverview(context),
    activity: async (axis, windowMs) =>
      pointsOf(await store.activity(axis, readRequest('activity', { axis, windowMs }).windowMs, intervals)),
    find: (text, request) => findMessages(context, text, request),
    message: async (axis, id) => explainMessage(context, axis, idOf(axis, id)),
    payload: async (axis, id) => readPayload(context, axis, idOf(axis, id)),
    stepValues: async (id) => readStepValues(context, idOf('inbox', id)),
    output: async (id, request = {}) => readOutputPage(context, idOf('inbox', id), request),
    acknowledge: (request) => acknowledge(context, request),
    async blockedKeys(page = {}) {
      const lists = listsOfAxes((axis, range) => store.blockedKeys(axis, range))
      const request = readRequest('blockedKeys', page)
      const instances = await store.instances()
      return readPage(
        lists,
        request,
        ({ blockedBy }) => blockedBy.createdAt.getTime(),
        ({ blockedBy }) => !skipsDeadLetters(instances, blockedBy) && matches(request, factsOf(blockedBy)),
      )
    },
    workers: () => listWorkers(context),
    async timers(request = {}) {
      const { key, ...page } = readRequest('timers', request)
      const search = (wanted?: string): ReturnType<Operations['timers']> =>
        readPage(
          [(range) => store.timers(wanted, range, true)],
          page,
          ({ dueAt }) => dueAt.getTime(),
          (timer) =>
            timer.key.includes(page.keyContains ?? '') &&
            matches(page, { ...timer, at: timer.dueAt, keyIds: [timer.encryptionKey] }),
        )
      const found = await search(key)
      return found.items.length > 0 || key === key?.trim() ? found : search(key?.trim())
    },
    pause: (request) => setState(context, 'paused', request),
    resume: (request) => setState(context, 'running', request),
    doctor: () =>
      context.partitioned ? checkPartitions(context.partitioned) : findProblems(onlyStoreOf(context)),
  }
}
