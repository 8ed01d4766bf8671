import { uuidV7 } from '@litebus/core'
import type { Command } from 'commander'
import { confirmCount } from '../confirmation.ts'
import { approvalOf, confirmed, type ActionOptions } from '../operations/perform.ts'
import type { Settings } from '../settings.ts'
import { json as toJson, table, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { planSplit, storeOf } from './split.ts'
import type { PartitionedStorage } from './storage.ts'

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
  const action = (work: typeof split) => (first: string, second: string, options: ActionOptions) =>
    withSettings(async ({ partitioned }, json) => {
      if (partitioned === undefined)
        throw new UsageError('expected a partitioned storage, found none: pass --storage MODULE')
      await work({ partitions: partitioned.partitions, terminal, json, options }, first, second)
    })
  const partitions = program.command('partitions').description('change which partition has a tenant')
  confirmed(
    partitions
      .command('split <source> <copy>')
      .description('divide the tenants between a stopped partition and a copy of its database'),
  ).action(action(split))
  partitions
    .command('forget <partition> <tenant>')
    .description('allow a tenant without unfinished work to be mapped to another partition')
    .option('--approver <name>', 'who approves it, $USER by default')
    .option('--reason <text>', 'the reason, for the audit log')
    .action(action(forget))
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
  const record = storeOf(run.partitions, name).inbox.partition
  if ((await record?.read())?.name !== name || record?.forget === undefined)
    throw new UsageError(
      `expected the PostgreSQL database of partition ${name}, found another store: check the module`,
    )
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
    run.json ? toJson({ partition: name, tenant }) : `Partition ${name} no longer has the tenant.`,
  )
}
