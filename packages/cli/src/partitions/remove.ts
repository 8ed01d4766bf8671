import { isLiteBusError } from '@litebus/core'
import { json as toJson } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { approve, type PartitionCommandContext } from './approval.ts'
import { recordOf, requireStopped, storeOf } from './storage.ts'

/** Takes a partition out of the records of its service. One that is `--lost` has no database to check or change. */
export async function remove(run: PartitionCommandContext, name: string): Promise<void> {
  const { lost: isLost = false } = run.options
  const { partitions, terminal, json } = run
  if (name === partitions.home) throw new UsageError(`expected another partition than home, found ${name}`)
  const others = [...partitions.stores.keys()].filter((one) => one !== name)
  await (isLost ? requireLost(run, name, others) : requireEmpty(run, name))
  // Its own record goes last, so that an interrupted command can be repeated.
  const writesTo = isLost ? others : [...others, name]
  const records = await Promise.all(writesTo.map((one) => recordOf(partitions, one)))
  const note = await approve(run, {
    writesTo,
    intent: `1 partition would be removed.${isLost ? ' The service would forget all messages, timers and sagas in it.' : ''}`,
    count: 1,
    subject: `${isLost ? 'lost ' : ''}partition ${name}`,
  })
  if (note !== undefined) for (const record of records) await record.remove(name, note)
  if (json) terminal.out(toJson({ count: 1, partition: name }))
  else if (note !== undefined) terminal.out(`Partition ${name} is removed. Delete it from the module.`)
}

async function requireEmpty({ partitions }: PartitionCommandContext, name: string): Promise<void> {
  const { inbox, outbox, timers } = storeOf(partitions, name)
  if ((await inbox.partition?.read())?.name !== name)
    throw new UsageError(
      `expected the database of partition ${name}, found another one: check the module or, if that database is gone, add --lost`,
    )
  await requireStopped(partitions, name)
  const [tenant] = (await inbox.partition?.tenants({ limit: 1 })) ?? []
  if (tenant !== undefined)
    throw new UsageError(
      `expected no tenants in partition ${name}, found tenant ${tenant}: release each with litebus partitions forget`,
    )
  if ((await timers.state()).nextTimerAt !== undefined)
    throw new UsageError(`expected no timers in partition ${name}, found some: let them fire, or cancel them`)
  if ((await inbox.sagas.list({ status: 'running' }, { limit: 1 }))[0] !== undefined)
    throw new UsageError(
      `expected no running sagas in partition ${name}, found some: let them finish, or end them`,
    )
  for (const store of [inbox, outbox]) {
    const { awaiting, leased, retryScheduled, parked } = await store.statusCounts()
    if (awaiting + leased + retryScheduled + parked > 0)
      throw new UsageError(
        `expected no unfinished messages in partition ${name}, found some in its ${store.axis}: let them finish, or purge them`,
      )
  }
}

async function requireLost(
  { partitions }: PartitionCommandContext,
  name: string,
  others: readonly string[],
): Promise<void> {
  // An instance that has known the partition would record it again.
  for (const one of others) await requireStopped(partitions, one)
  const places = await Promise.all(others.map(async (one) => (await recordOf(partitions, one)).read()))
  if (!places.some((place) => place?.partitions.includes(name)))
    throw new UsageError(`There is no record of a partition ${name}: check the name`)
  const own = await partitions.stores
    .get(name)
    ?.inbox.partition?.read()
    .catch((error: unknown) => {
      if (!isLiteBusError(error, 'STORE_UNAVAILABLE')) throw error
    })
  if (own?.name === name)
    throw new UsageError(`expected partition ${name} to be lost, found its database: leave out --lost`)
}
