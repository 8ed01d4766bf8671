import { uuidV7 } from '@litebus/core'
import type { PartitionRecord } from '@litebus/core/adapter'
import type { Command } from 'commander'
import { confirmCount } from '../confirmation.ts'
import { approvalOf, confirmed, type ActionOptions } from '../operations/perform.ts'
import type { Settings } from '../settings.ts'
import { json as toJson, table, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { planSplit } from './split.ts'
import { requireStopped, storeOf, type PartitionedStorage } from './storage.ts'

interface Run extends Pick<PartitionedStorage, 'partitions'> {
  readonly terminal: Terminal
  readonly json: boolean
  readonly options: ActionOptions
}

/** Adds `litebus partitions`. */
export function addPartitionCommands(
  program: Command,
  terminal: Terminal,
  withSettings: (work: (settings: Settings, json: boolean) => Promise<void>) => Promise<void>,
): void {
  const withRun = (options: ActionOptions, work: (run: Run) => Promise<void>): Promise<void> =>
    withSettings(async ({ partitioned }, json) => {
      if (partitioned === undefined)
        throw new UsageError('expected a partitioned storage, found none: pass --storage MODULE')
      await work({ partitions: partitioned.partitions, terminal, json, options })
    })
  const partitions = program.command('partitions').description('change which partition has a tenant')
  confirmed(
    partitions
      .command('split <source> <copy>')
      .description('divide the tenants between a stopped partition and a copy of its database'),
  ).action((source: string, copy: string, options: ActionOptions) =>
    withRun(options, (run) => split(run, source, copy)),
  )
  const audited = (usage: string, description: string): Command =>
    partitions
      .command(usage)
      .description(description)
      .option('--approver <name>', 'who approves it, $USER by default')
      .option('--reason <text>', 'the reason, for the audit log')
  audited(
    'forget <partition> <tenant>',
    'allow a tenant without unfinished work to be mapped elsewhere',
  ).action((name: string, tenant: string, options: ActionOptions) =>
    withRun(options, (run) => forget(run, name, tenant)),
  )
  audited('remove <partition>', 'take a partition without tenants out of the service').action(
    (name: string, options: ActionOptions) => withRun(options, (run) => remove(run, name)),
  )
}

async function split(run: Run, source: string, copy: string): Promise<void> {
  const { partitions, terminal, json, options } = run
  const { losses, isDone, execute } = await planSplit(partitions, source, copy)
  const count = losses.reduce((sum, { rows }) => sum + rows, 0)
  if (!json)
    terminal.out(
      table(
        losses,
        [
          { title: 'partition', value: ({ partition }) => partition },
          { title: 'tenants to drop', value: ({ tenants }) => tenants },
          { title: 'rows to drop', value: ({ rows }) => rows },
        ],
        terminal,
      ),
    )
  terminal.err(
    isDone
      ? 'These partitions are split already.'
      : `${String(count)} rows would be dropped. The other partition has each of them.`,
  )
  if (!isDone && options.dryRun !== true) {
    const approval = approvalOf(run)
    await confirmCount(terminal, { count, confirm: options.confirm, purpose: 'confirm' })
    await execute({ ...approval, subject: `split of partition ${copy} from ${source}`, actionId: uuidV7() })
    terminal.err('The partitions are split. Back up both, and start the service with this storage.')
  }
  if (json) terminal.out(toJson({ count, partitions: losses }))
}

async function forget(run: Run, name: string, tenant: string): Promise<void> {
  const record = await recordOf(run, name)
  const outcome = await record.forget(tenant, { ...approvalOf(run), subject: `record of tenant ${tenant}` })
  if (outcome === 'notFound')
    throw new UsageError(
      `expected tenant ${tenant} in partition ${name}, found no record of it: check the names`,
    )
  if (outcome === 'unfinished')
    throw new UsageError(
      `expected no unfinished work of tenant ${tenant} in partition ${name}, found messages, dead letters, timers or sagas: let them finish, or remove them`,
    )
  run.terminal.out(
    run.json
      ? toJson({ partition: name, tenant })
      : `Partition ${name} no longer has the tenant. Another partition will not recognize duplicates of its earlier messages.`,
  )
}

async function remove(run: Run, name: string): Promise<void> {
  const { partitions, terminal, json } = run
  if (name === partitions.home) throw new UsageError(`expected another partition than home, found ${name}`)
  const record = await recordOf(run, name)
  await requireStopped(partitions, name)
  const [tenant] = await record.tenants({ limit: 1 })
  if (tenant !== undefined)
    throw new UsageError(
      `expected no tenants in partition ${name}, found tenant ${tenant}: release each with litebus partitions forget`,
    )
  const { inbox, outbox, timers } = storeOf(partitions, name)
  if ((await timers?.state())?.nextTimerAt !== undefined)
    throw new UsageError(`expected no timers in partition ${name}, found some: let them fire, or cancel them`)
  for (const store of [inbox, outbox]) {
    const { awaiting, leased, retryScheduled, parked } = await store.statusCounts()
    if (awaiting + leased + retryScheduled + parked > 0)
      throw new UsageError(
        `expected no unfinished messages in partition ${name}, found some in its ${store.axis}: let them finish, or purge them`,
      )
  }
  const note = { ...approvalOf(run), subject: `partition ${name}` }
  const others = await Promise.all(
    [...partitions.stores.keys()].filter((one) => one !== name).map((one) => recordOf(run, one)),
  )
  // Its own record goes last, so that an interrupted command can be repeated.
  for (const one of [...others, record]) await one.remove(name, note)
  terminal.out(
    json ? toJson({ partition: name }) : `Partition ${name} is removed. Delete it from the module.`,
  )
}

async function recordOf(
  { partitions }: Run,
  name: string,
): Promise<Required<Omit<PartitionRecord, 'split'>>> {
  const record = storeOf(partitions, name).inbox.partition
  if (record?.forget === undefined || record.remove === undefined || (await record.read())?.name !== name)
    throw new UsageError(
      `expected the PostgreSQL database of partition ${name}, found another store: check the module`,
    )
  return record as Required<PartitionRecord>
}
