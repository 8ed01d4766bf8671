/* Rows are dropped only while the other store has identical ones, so a split can be interrupted and repeated at any point. */
import type {
  ActionNote,
  PartitionPlace,
  PartitionRecord,
  Partitions,
  PartitionSplit,
} from '@litebus/core/adapter'
import { UsageError } from '../usage-error.ts'
import { requireStopped, storeOf, type PartitionStore } from './storage.ts'

/** Tenants per transaction. Each portion reads the tables again. */
const portion = 50_000

interface Side {
  readonly name: string
  readonly record: PartitionRecord
  readonly place: PartitionPlace | undefined
  readonly steps: PartitionSplit
}

/** What one store leaves to the other. */
interface Handover {
  readonly from: Side
  readonly to: Side
  readonly includes: (tenantId: string) => boolean
}

/** What a split drops from one partition. */
interface Loss {
  readonly partition: string
  readonly tenants: number
  readonly rows: number
}

interface SplitPlan {
  readonly losses: readonly Loss[]
  readonly isDone: boolean
  readonly execute: (note: ActionNote) => Promise<void>
}

/** Compares a store with its copy, and changes nothing. The copy is to get the tenants that are mapped to it, and nothing else. */
export async function planSplit(
  partitions: Partitions<PartitionStore>,
  sourceName: string,
  copyName: string,
): Promise<SplitPlan> {
  const { home } = partitions
  const source = await openSide(partitions, sourceName)
  const copy = await openSide(partitions, copyName)
  await checkSides(source, copy, home)
  const moves = (tenantId: string): boolean => {
    try {
      return tenantId !== '' && partitions.partitionOf(tenantId) === copyName
    } catch {
      return false
    }
  }
  // A job reports only within its store.
  const [saga, job] = (await source.steps.links()).find(([one, other]) => moves(one) !== moves(other)) ?? []
  if (saga !== undefined)
    throw new UsageError(
      `expected each saga to stay with its jobs, found a saga of tenant ${JSON.stringify(saga)} that waits for a job of tenant ${JSON.stringify(job)}: map both to one partition, or let the job finish and copy again. Nothing was changed`,
    )
  // The source stays complete for as long as possible.
  const handovers: readonly Handover[] = [
    { from: copy, to: source, includes: (tenantId) => !moves(tenantId) },
    { from: source, to: copy, includes: moves },
  ]
  const losses = await Promise.all(handovers.map(compare))
  // The copy is asked, because an interrupted split may have dropped these tenants from the source.
  if ((await portionsOf({ from: copy, to: source, includes: moves }).next()).done === true)
    throw new UsageError(
      `expected partitionOf to map a tenant to ${copyName}, found none of those in ${sourceName}: correct the mapping, and load it before the module exports the storage. Nothing was changed`,
    )
  return {
    losses,
    isDone: copy.place?.name === copyName && losses.every(({ rows }) => rows === 0),
    async execute(note) {
      // From here on, the former layout cannot start. The new one can once the copy has its name.
      const place = await source.record.record({ name: sourceName, home, partitions: [sourceName, copyName] })
      // A start before the split has given it that name too early.
      if (copy.place?.name === copyName) await copy.record.remove?.(copyName, note)
      for (const handover of handovers)
        for await (const tenants of portionsOf(handover)) {
          const { digest } = await handover.to.steps.survey(tenants)
          if (!(await handover.from.steps.drop(tenants, digest, note)))
            throw new Error(
              `expected partitions ${sourceName} and ${copyName} to stay unchanged during the split, found new or changed rows. Nothing is lost: keep both databases, stop the writer, and see "Interrupted splits" in the manual`,
            )
        }
      await copy.steps.adopt({ ...place, name: copyName }, note)
    },
  }
}

async function openSide(partitions: Partitions<PartitionStore>, name: string): Promise<Side> {
  const { inbox } = storeOf(partitions, name)
  const record = inbox.partition
  if (record?.split === undefined)
    throw new UsageError(
      `expected a storage that can be split as partition ${name}, found another one: use postgresStorage`,
    )
  await requireStopped(partitions, name)
  return { name, record, place: await record.read(), steps: record.split }
}

async function checkSides(source: Side, copy: Side, home: string): Promise<void> {
  if ((await source.steps.identity()) === (await copy.steps.identity()))
    throw new UsageError(
      `expected a copy of ${source.name} as partition ${copy.name}, found the same database: correct its connection`,
    )
  if (copy.name === home)
    throw new UsageError(
      `expected a new partition as the copy, found home (${home}): name the original first`,
    )
  // A single store has the schedules, and the messages without a tenant.
  const recorded = source.place ?? { name: home, home }
  if (recorded.name !== source.name || recorded.home !== home)
    throw new UsageError(
      `expected the source to be partition ${source.name} with home ${home}, found ${source.place ? `partition ${recorded.name} with home ${recorded.home}` : 'a single store, which has to become home'}: correct the module`,
    )
  if (copy.place !== undefined && ![source.name, copy.name].includes(copy.place.name))
    throw new UsageError(
      `expected a copy of ${source.name} as partition ${copy.name}, found the database of ${copy.place.name}: correct its connection`,
    )
}

async function* portionsOf({ from, includes }: Handover): AsyncGenerator<readonly string[]> {
  let page: readonly string[] = []
  do {
    page = await from.steps.tenants({ after: page.at(-1), limit: portion })
    const tenants = page.filter(includes)
    if (tenants.length > 0) yield tenants
  } while (page.length === portion)
}

async function compare(handover: Handover): Promise<Loss> {
  const { from, to } = handover
  const loss = { partition: from.name, tenants: 0, rows: 0 }
  for await (const tenants of portionsOf(handover)) {
    const [own, other] = await Promise.all([from.steps.survey(tenants), to.steps.survey(tenants)])
    if (own.count > 0 && own.digest !== other.digest)
      throw new UsageError(
        `expected partition ${to.name} to have the ${String(own.count)} rows that ${from.name} would drop, found ${String(other.count)} that differ from them: the copy must be made after the last write. Nothing was changed. If an earlier split was interrupted, keep both databases, and see the manual`,
      )
    loss.tenants += tenants.filter(Boolean).length
    loss.rows += own.count
  }
  return loss
}
