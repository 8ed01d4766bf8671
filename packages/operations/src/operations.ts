import type { StoredMessage, StatusCounts } from '@litebus/core'
import type { Axis, BlockedKey, LiveInstance } from '@litebus/core/adapter'
import { isUuid } from '@litebus/core/internal'
import { findProblems, skipsDeadLetters, type Cipher } from '@litebus/processing/internal'
import { intervals, pointsOf } from './activity.ts'
import { axes, readRequest } from './arguments.ts'
import { auditLists } from './audit.ts'
import { createDeadLetters } from './dead-letters.ts'
import { explainMessage, findMessages } from './messages.ts'
import { readOptions, type Context, type OperationsOptions } from './options.ts'
import { readPage, type List } from './pages.ts'
import { checkPartitions } from './partitions/checks.ts'
import { withPartitionFanOut } from './partitions/coverage.ts'
import { factsOf, matches } from './selection/criteria.ts'
import type { Operations, MessagePayload, Overview } from './types.ts'
import { listWorkers, setState } from './workers.ts'
import { addStatusCounts } from './partitions/merge.ts'
import { onlyStoreOf } from './partitions/each-store.ts'
import { readJobRecord, readOutput } from './inbox-reads.ts'

/**
 * Creates the operations API of one service. It opens no connections of its own, and does not close the storage.
 *
 * @throws OptionsError naming every fault.
 */
export function createOperations(options: OperationsOptions): Operations {
  return withPartitionFanOut(readOptions(options), operationsOf)
}

/** The operations of {@link createOperations}. */
export function operationsOf(context: Context): Operations {
  const { storage, store } = context
  const idOf = (axis: Axis, id: string): string => readRequest('message', { axis, id }).id.toLowerCase()
  return {
    ...createDeadLetters(context),
    overview: () => readOverview(context),
    activity: async (axis, windowMs) =>
      pointsOf(await store.activity(axis, readRequest('activity', { axis, windowMs }).windowMs, intervals)),
    find: (text, request) => findMessages(context, text, request),
    message: async (axis, id) => explainMessage(context, axis, idOf(axis, id)),
    async payload(axis, given) {
      const id = idOf(axis, given)
      const record = isUuid(id) ? await storage[axis].get(id) : undefined
      if (record?.payload !== 'stored') return undefined
      const originalBody = await store.work.originalBody(axis, id)
      const { progress, result, hasOutput } = (await readJobRecord(context, axis, id)) ?? {}
      const payload = await decryptPayload(context.cipher, record.message, {
        body: record.message.body,
        headers: record.message.headers ?? {},
        ...(originalBody && { originalBody }),
        ...(progress && { progress }),
        ...(result && { result }),
      })
      return hasOutput === true ? { ...payload, ...(await readOutput(context, id)) } : payload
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
      const search = (wanted?: string): ReturnType<Operations['timers']> =>
        readPage(
          [(range) => store.timers(wanted, range, true)],
          page,
          ({ dueAt }) => dueAt.getTime(),
          (timer) => matches(page, { ...timer, at: timer.dueAt, keyIds: [timer.encryptionKey] }),
        )
      const found = await search(key)
      return found.items.length > 0 || key === key?.trim() ? found : search(key?.trim())
    },
    async schedules() {
      const { schedules } = await storage.timers.state()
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
      readPage(auditLists(context), readRequest('page', page), ({ at }) => -at.getTime()),
    pause: (request) => setState(context, 'paused', request),
    resume: (request) => setState(context, 'running', request),
    doctor: () =>
      context.partitioned ? checkPartitions(context.partitioned) : findProblems(onlyStoreOf(context)),
  }
}

/** Decrypts the parts of a payload. A part that cannot be decrypted stays as it is stored. */
async function decryptPayload(
  cipher: Cipher,
  { contractName, contractVersion }: StoredMessage,
  stored: MessagePayload,
): Promise<MessagePayload> {
  const payload = { ...stored }
  const decrypt = async (name: 'body' | 'originalBody' | 'progress' | 'result'): Promise<void> => {
    const body = stored[name]
    if (body === undefined) return
    const clear =
      typeof body === 'string'
        ? await cipher.decryptText(name, body)
        : (await cipher.decryptMessage({ contractName, contractVersion, body }))?.body
    Object.assign(payload, { [name]: clear ?? body })
  }
  const parts = await Promise.allSettled(
    (['body', 'originalBody', 'progress', 'result'] as const).map(decrypt),
  )
  const failed = parts.find((part) => part.status === 'rejected')
  return failed === undefined ? payload : { ...payload, decryptionError: (failed.reason as Error).message }
}

/** Counts the messages and instances of a service. */
async function readOverview(context: Context): Promise<Overview> {
  const { store, control, partitioned } = context
  const instances = await store.instances()
  const retryingSteps = await store.work.countRetryingSteps()
  const service = {
    pauses: await control.pauses(),
    instances: instances.length,
    ...(retryingSteps > 0 && { retryingSteps }),
  }
  if (partitioned === undefined) return { ...(await countMessages(context, instances)), ...service }
  const partitions = await partitioned.each.read(async (one, name) => ({
    name,
    isHome: name === partitioned.reach.partitions.home,
    ...(await countMessages(one, instances)),
  }))
  const total = (axis: Axis): StatusCounts => partitions.map((one) => one[axis]).reduce(addStatusCounts)
  return { inbox: total('inbox'), outbox: total('outbox'), ...service, partitions }
}

/** A store does not know which groups pass their dead letters, as those of sagas do. */
async function countMessages(
  { storage, store }: Context,
  instances: readonly LiveInstance[],
): Promise<Pick<Overview, Axis>> {
  const countsOf = async (axis: Axis): Promise<StatusCounts> => {
    const counts = await storage[axis].statusCounts({ mayEstimate: true })
    const keys = counts.keysBlocked === 0 ? [] : await store.blockedKeys(axis, { limit: 1000 })
    const passed = keys.filter(({ item }) => skipsDeadLetters(instances, item.blockedBy))
    return { ...counts, keysBlocked: Math.max(0, counts.keysBlocked - passed.length) }
  }
  const [inbox, outbox] = await Promise.all([countsOf('inbox'), countsOf('outbox')])
  return { inbox, outbox }
}
