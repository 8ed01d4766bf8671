import type { StatusCounts } from '@litebus/core'
import { isUuid, type Axis, type BlockedKey } from '@litebus/core/adapter'
import { skipsDeadLetters } from '@litebus/core/internal'
import { intervals, pointsOf } from './activity.ts'
import { axes, readArguments } from './arguments.ts'
import { auditLists } from './audit.ts'
import { createDeadLetters } from './dead-letters.ts'
import { runDoctor } from './doctor.ts'
import { explainMessage, findMessages } from './messages.ts'
import { readOptions, type Context, type OperationsOptions } from './options.ts'
import { readPage, type List } from './pages.ts'
import { factsOf, matches } from './selection/criteria.ts'
import { readRequest } from './service-arguments.ts'
import type { Operations } from './types.ts'
import { listWorkers, setState } from './workers.ts'
import { assertListsByKey } from './encryption/keys-in-use.ts'
import { decryptPayload } from './encryption/decrypt-payload.ts'

/**
 * Creates the operations API of one service. It opens no connections of its own, and does not close the storage.
 *
 * @throws OptionsError naming every fault.
 */
export function createOperations(options: OperationsOptions): Operations {
  return operationsOf(readOptions(options))
}

/** The operations that every storage supports. */
export function operationsOf(context: Context): Operations {
  const { storage, store, control } = context
  const idOf = (axis: Axis, id: string): string => readArguments('message', { axis, id }).id.toLowerCase()
  return {
    ...createDeadLetters(context),
    async overview() {
      const instances = await store.instances()
      /** A store does not know which groups pass their dead letters, as those of sagas do. */
      const countsOf = async (axis: Axis): Promise<StatusCounts> => {
        const counts = await storage[axis].statusCounts()
        const keys = counts.keysBlocked === 0 ? [] : await store.blockedKeys(axis, { limit: 1000 })
        const passed = keys.filter(({ item }) => skipsDeadLetters(instances, item.blockedBy))
        return { ...counts, keysBlocked: Math.max(0, counts.keysBlocked - passed.length) }
      }
      const [inbox, outbox] = await Promise.all([countsOf('inbox'), countsOf('outbox')])
      return { inbox, outbox, pauses: await control.pauses(), instances: instances.length }
    },
    activity: async (axis, windowMs) =>
      pointsOf(await store.activity(axis, readArguments('activity', { axis, windowMs }).windowMs, intervals)),
    find: (text, request) => findMessages(context, text, request),
    message: async (axis, id) => explainMessage(context, axis, idOf(axis, id)),
    async payload(axis, given) {
      const id = idOf(axis, given)
      const record = isUuid(id) ? await storage[axis].get(id) : undefined
      if (record?.payload !== 'stored') return undefined
      const originalBody = await store.work?.originalBody(axis, id)
      const { progress, result } = (await storage[axis].jobs?.read([id]))?.[0] ?? {}
      return decryptPayload(context.cipher, record.message, {
        body: record.message.body,
        headers: record.message.headers ?? {},
        ...(originalBody && { originalBody }),
        ...(progress && { progress }),
        ...(result && { result }),
      })
    },
    async blockedKeys(page = {}) {
      const lists = axes.map(
        (axis): List<BlockedKey> =>
          (range) =>
            store.blockedKeys(axis, range),
      )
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
      assertListsByKey(store, page)
      const search = (wanted?: string): ReturnType<Operations['timers']> =>
        readPage(
          [(range) => store.timers(wanted, range)],
          page,
          ({ dueAt }) => dueAt.getTime(),
          (timer) => matches(page, { ...timer, at: timer.dueAt, keyIds: [timer.encryptionKey] }),
        )
      const found = await search(key)
      return found.items.length > 0 || key === key?.trim() ? found : search(key?.trim())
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
