import type { StatusCounts } from '@litebus/core'
import type { Axis, LiveInstance } from '@litebus/core/adapter'
import { skipsDeadLetters } from '@litebus/processing/internal'
import type { Context } from './options.ts'
import { addStatusCounts } from './partitions/merge.ts'
import type { Overview } from './types.ts'

/** Counts the messages and instances of a service. */
export async function readOverview(context: Context): Promise<Overview> {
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
