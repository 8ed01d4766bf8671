import { isUuid, type Axis, type BlockedKey } from '@litebus/core/adapter'
import { intervals, pointsOf } from './activity.ts'
import { axes, readArguments } from './arguments.ts'
import { auditLists } from './audit.ts'
import { createDeadLetters } from './dead-letters.ts'
import { runDoctor } from './doctor.ts'
import { explainMessage, findMessages } from './messages.ts'
import { readOptions, type OperationsOptions } from './options.ts'
import { readPage, type List } from './pages.ts'
import { createReplayOperations } from './replay/replay.ts'
import type { ReplayOperations } from './replay/types.ts'
import type { Operations } from './types.ts'
import { listWorkers, setState } from './workers.ts'

/**
 * Creates the operations API of one service. It opens no connections of its own, and does not close the storage.
 *
 * @throws OptionsError naming every fault.
 */
export function createOperations(options: OperationsOptions): Operations & ReplayOperations {
  const context = readOptions(options)
  const { storage, store, control } = context
  const idOf = (axis: Axis, id: string): string => readArguments('message', { axis, id }).id.toLowerCase()
  return {
    ...createDeadLetters(context),
    ...createReplayOperations(context),
    async overview() {
      const [inbox, outbox] = await Promise.all([storage.inbox.statusCounts(), storage.outbox.statusCounts()])
      return { inbox, outbox, pauses: await control.pauses(), instances: (await store.instances()).length }
    },
    activity: async (axis, windowMs) =>
      pointsOf(await store.activity(axis, readArguments('activity', { axis, windowMs }).windowMs, intervals)),
    find: (text, request) => findMessages(context, text, request),
    message: async (axis, id) => explainMessage(context, axis, idOf(axis, id)),
    async payload(axis, given) {
      const id = idOf(axis, given)
      const record = isUuid(id) ? await storage[axis].get(id) : undefined
      if (record?.payload !== 'stored') return undefined
      return { body: record.message.body, headers: record.message.headers ?? {} }
    },
    async blockedKeys(page = {}) {
      const lists = axes.map(
        (axis): List<BlockedKey> =>
          (range) =>
            store.blockedKeys(axis, range),
      )
      return readPage(lists, readArguments('page', page), ({ blockedBy }) => blockedBy.createdAt.getTime())
    },
    workers: () => listWorkers(context),
    async timers(request = {}) {
      const { key, ...page } = readArguments('timers', request)
      return readPage([(range) => store.timers(key, range)], page, ({ dueAt }) => dueAt.getTime())
    },
    async schedules() {
      const { schedules = [] } = (await storage.timers?.state()) ?? {}
      return schedules
        .toSorted((a, b) => a.nextAt - b.nextAt)
        .map(({ name, expression, nextAt, lastAt }) => ({
          name,
          expression,
          nextAt: new Date(nextAt),
          ...(lastAt === undefined ? {} : { lastAt: new Date(lastAt) }),
        }))
    },
    audit: async (page = {}) =>
      readPage(auditLists(context), readArguments('page', page), ({ at }) => -at.getTime()),
    pause: (request) => setState(context, 'paused', request),
    resume: (request) => setState(context, 'running', request),
    doctor: () => runDoctor(context),
  }
}
