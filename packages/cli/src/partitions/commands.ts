import type { Command } from 'commander'
import { confirmed, guarded, type ActionOptions } from '../operations/perform.ts'
import type { Settings, WithSettings } from '../settings.ts'
import { json as toJson, table, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { approve, type PartitionCommandContext } from './approval.ts'
import { remove } from './remove.ts'
import { planSplit } from './split.ts'
import { recordOf } from './storage.ts'

type Work = (run: PartitionCommandContext, ...args: string[]) => Promise<void>

/** Adds `litebus partitions`. */
export function addPartitionCommands(program: Command, terminal: Terminal, withSettings: WithSettings): void {
  const parent = program.command('partitions').description('change which partition has a tenant')
  const add = (usage: string, description: string, work: Work): Command => {
    const command = guarded(confirmed(parent.command(usage).description(description)))
    return command.action(() => {
      const { application, ...options } = command.opts<ActionOptions & Pick<Settings, 'application'>>()
      return withSettings({ application }, async (settings, json) => {
        const partitions = settings.exported?.partitions
        if (partitions === undefined)
          throw new UsageError(
            'expected a partitioned storage, found none: pass a module that exports one as --storage',
          )
        await work({ partitions, settings, terminal, json, options }, ...command.args)
      })
    })
  }
  add(
    'split <source> <copy>',
    'divide the tenants between a stopped partition and a copy of its database',
    split,
  )
  add('forget <partition> <tenant>', 'allow a tenant without unfinished work to be mapped elsewhere', forget)
  add('remove <partition>', 'take a partition without tenants out of the service', remove).option(
    '--lost',
    'its database is gone: remove it without a check',
  )
}

async function split(run: PartitionCommandContext, source: string, copy: string): Promise<void> {
  const { partitions, terminal, json } = run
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
  if (isDone) terminal.err('These partitions are split already.')
  else {
    const note = await approve(run, {
      writesTo: [source, copy],
      intent: `${String(count)} rows would be dropped. The other partition has each of them.`,
      count,
      subject: `split of partition ${copy} from ${source}`,
    })
    if (note !== undefined) {
      await execute(note)
      terminal.err('The partitions are split. Back up both, and start the service with this storage.')
    }
  }
  if (json) terminal.out(toJson({ count, partitions: losses }))
}

async function forget(run: PartitionCommandContext, name: string, tenant: string): Promise<void> {
  const { partitions, terminal, json } = run
  const record = await recordOf(partitions, name)
  const requireIdle = (state: Awaited<ReturnType<typeof record.forget | typeof record.stateOf>>): void => {
    if (state === 'notFound')
      throw new UsageError(`Partition ${name} has no record of tenant ${tenant}: check the names`)
    if (state === 'unfinished')
      throw new UsageError(
        `expected no unfinished work of tenant ${tenant} in partition ${name}, found messages, dead letters, timers or sagas: let them finish, or remove them`,
      )
  }
  requireIdle(await record.stateOf(tenant))
  const note = await approve(run, {
    writesTo: [name],
    intent:
      '1 tenant would be forgotten. Another partition will not recognize duplicates of its earlier messages.',
    count: 1,
    subject: `record of tenant ${tenant}`,
  })
  if (note !== undefined) requireIdle(await record.forget(tenant, note))
  if (json) terminal.out(toJson({ count: 1, partition: name, tenant }))
  else if (note !== undefined) terminal.out(`Partition ${name} no longer has the tenant.`)
}
