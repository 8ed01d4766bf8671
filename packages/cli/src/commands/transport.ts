import { definedOptions } from '@litebus/core/internal'
import type {
  PostgresQueue,
  PostgresQueues,
  PostgresTransport,
  QueueDeletion,
} from '@litebus/transport-postgres'
import type { Command } from 'commander'
import { withTransportOptions } from '../broker-options.ts'
import { openPostgresQueues } from '../connections.ts'
import type { WithSettings } from '../settings.ts'
import { ageOf, json as toJson, table, warningsTo, type Column, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { migrateSchema } from './migrate.ts'

const deletions = {
  purge: {
    description: 'delete the messages of a queue, but not its dead letters',
    effect: 'delete its messages',
    done: 'Purged',
  },
  remove: {
    description: 'delete the queue of a retired service, with its messages',
    effect: 'delete it with its messages',
    done: 'Removed',
  },
} as const

type Work = (transport: PostgresTransport, options: Options) => Promise<void>

interface Options {
  readonly sql?: boolean
  readonly name: string
  readonly confirm?: string
  readonly reason?: string
  readonly approver?: string
  readonly json: boolean
}

const columns: readonly Column<PostgresQueue>[] = [
  { title: 'queue', value: ({ name }) => name },
  { title: 'messages', value: ({ messages }) => messages },
  { title: 'oldest', value: ({ messages, oldestAgeMs }) => (messages === 0 ? '-' : ageOf(oldestAgeMs)) },
  { title: 'dead letters', value: ({ deadLetters }) => deadLetters },
  { title: 'readers', value: ({ readers }) => readers },
]

const auditColumns: readonly Column<QueueDeletion>[] = [
  { title: 'time', value: ({ at }) => at.toISOString() },
  { title: 'action', value: ({ action }) => action },
  { title: 'queue', value: ({ queue }) => queue },
  { title: 'messages', value: ({ deleted }) => deleted ?? 'unfinished' },
  { title: 'by', value: ({ actor }) => actor },
  { title: 'reason', value: ({ reason }) => reason },
]

/** Adds `litebus transport` and its commands. */
export function addTransportCommands(program: Command, terminal: Terminal, act: WithSettings): void {
  const parent = withTransportOptions(
    program.command('transport').description('queues of the PostgreSQL transport, by default in --database'),
  )
  const add = (usage: string, description: string, work: Work): Command => {
    const command = parent.command(usage).description(description)
    return command.action(() =>
      act(parent.opts(), async (settings, json) => {
        await using transport = await openPostgresQueues(settings, warningsTo(terminal))
        await work(transport, { ...command.opts(), name: command.args[0] ?? '', json })
      }),
    )
  }
  add('queues', 'list the queues of all services', async (transport, { json }) => {
    const queues = await existing(transport.queues)
    terminal.out(json ? toJson({ queues }) : table(queues, columns, terminal))
  })
  for (const kind of ['purge', 'remove'] as const)
    add(`${kind} <queue>`, deletions[kind].description, ({ queues }, options) =>
      confirmAndDelete(queues, terminal, kind, options),
    )
      .option('--confirm <queue>', 'its name again, instead of typing it')
      .option('--reason <text>', 'why, for the audit')
      .option('--approver <name>', 'who approves it, $USER by default')
  add('audit', 'list who has purged or removed queues, and why', async ({ queues }, { json }) => {
    const entries = await queues.audit()
    if (json) terminal.out(toJson({ entries }))
    else if (entries.length === 0) terminal.out('No queue was purged or removed.')
    else terminal.out(table(entries, auditColumns, terminal))
  })
  add(
    'migrate',
    'bring the shared schema to the version of this program',
    ({ schema }, { json, sql = false }) => migrateSchema(schema, terminal, { json, sql }),
  ).option('--sql', 'print the SQL and change nothing')
}

/** An empty list from the wrong database would look like a drained transport. */
async function existing(queues: PostgresQueues): Promise<readonly PostgresQueue[]> {
  const found = await queues.list()
  if (found.length > 0) return found
  throw new UsageError(
    'expected queues of the PostgreSQL transport, found none: check --transport-database and --transport-schema',
  )
}

/** The name confirms it, and not the count, which keeps growing. */
async function confirmAndDelete(
  queues: PostgresQueues,
  terminal: Terminal,
  kind: keyof typeof deletions,
  { name, confirm, json, reason, approver }: Options,
): Promise<void> {
  const { effect, done } = deletions[kind]
  const all = await existing(queues)
  const queue = all.find((one) => one.name === name)
  if (queue === undefined)
    throw new UsageError(
      `expected the queue ${name}, found only these: ${all.map((one) => one.name).join(', ')}`,
    )
  terminal.err(table([queue], columns, terminal))
  if (reason === undefined) terminal.err('warning: no --reason was given, so the audit will not say why.')
  const answer = confirm ?? (await terminal.ask(`Type ${name} to ${effect}: `))?.trim()
  if (answer !== name)
    throw new UsageError(
      `expected ${name} to be typed, or --confirm ${name}, found neither: nothing was changed`,
    )
  const actor = approver ?? terminal.env['USER']
  const deleted = await queues[kind](name, definedOptions({ actor: actor || undefined, reason }))
  terminal.out(
    json ? toJson({ queue: name, deleted }) : `${done} ${name}. Messages deleted: ${String(deleted)}.`,
  )
}
