import {
  postgresTransportDefaults,
  type PostgresQueue,
  type PostgresQueues,
} from '@litebus/transport-postgres'
import type { Command } from 'commander'
import { openPostgresTransport } from '../connections.ts'
import type { Settings } from '../settings.ts'
import { ageOf, json as toJson, table, type Column, type Terminal } from '../terminal.ts'
import { withTransportLogin } from '../transport-location.ts'
import { UsageError } from '../usage-error.ts'
import { migrateSchema, warningsTo } from './migrate.ts'

type Act = (options: Settings, work: (settings: Settings, json: boolean) => Promise<void>) => Promise<void>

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

interface Deletion {
  readonly kind: keyof typeof deletions
  readonly name: string
  readonly confirm?: string
  readonly json: boolean
}

const columns: readonly Column<PostgresQueue>[] = [
  { title: 'queue', value: ({ name }) => name },
  { title: 'messages', value: ({ messages }) => messages },
  { title: 'oldest', value: ({ messages, oldestAgeMs }) => (messages === 0 ? '-' : ageOf(oldestAgeMs)) },
  { title: 'dead letters', value: ({ deadLetters }) => deadLetters },
  { title: 'readers', value: ({ readers }) => readers },
]

/** Adds the options that locate the PostgreSQL transport. */
export function withTransportOptions(command: Command): Command {
  return command
    .option(
      '--transport-database <url>',
      'database of the PostgreSQL transport (LITEBUS_TRANSPORT_DATABASE_URL)',
    )
    .option(
      '--transport-schema <name>',
      `its schema, "${postgresTransportDefaults.schema}" by default (LITEBUS_TRANSPORT_SCHEMA)`,
    )
}

/** Adds `litebus transport` and its commands. */
export function addTransportCommands(program: Command, terminal: Terminal, act: Act): void {
  const parent = withTransportOptions(
    program.command('transport').description('queues of the PostgreSQL transport, by default in --database'),
  )
  parent
    .command('queues')
    .description('list the queues of all services')
    .action(() =>
      act(parent.opts(), async (settings, json) => {
        await using transport = openPostgresTransport(withTransportLogin(settings))
        const queues = await existing(transport.queues)
        terminal.out(json ? toJson({ queues }) : table(queues, columns, terminal))
      }),
    )
  for (const kind of ['purge', 'remove'] as const)
    parent
      .command(`${kind} <queue>`)
      .description(deletions[kind].description)
      .option('--confirm <queue>', 'its name again, instead of typing it')
      .action((name: string, options: Pick<Deletion, 'confirm'>) =>
        act(parent.opts(), async (settings, json) => {
          await using transport = openPostgresTransport(withTransportLogin(settings))
          await confirmAndDelete(transport.queues, terminal, { ...options, kind, name, json })
        }),
      )
  parent
    .command('migrate')
    .description('bring the shared schema to the version of this program')
    .option('--sql', 'print the SQL and change nothing')
    .action(({ sql = false }: { sql?: boolean }) =>
      act(parent.opts(), async (settings, json) => {
        await using transport = openPostgresTransport(withTransportLogin(settings), warningsTo(terminal))
        await migrateSchema(transport.schema, terminal, { json, sql })
      }),
    )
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
  { kind, name, confirm, json }: Deletion,
): Promise<void> {
  const { effect, done } = deletions[kind]
  const all = await existing(queues)
  const queue = all.find((one) => one.name === name)
  if (queue === undefined)
    throw new UsageError(
      `expected the queue ${name}, found only these: ${all.map((one) => one.name).join(', ')}`,
    )
  terminal.err(table([queue], columns, terminal))
  const answer = confirm ?? (await terminal.ask(`Type ${name} to ${effect}: `))?.trim()
  if (answer !== name)
    throw new UsageError(
      `expected ${name} to be typed, or --confirm ${name}, found neither: nothing was changed`,
    )
  const deleted = await queues[kind](name)
  terminal.out(
    json ? toJson({ queue: name, deleted }) : `${done} ${name}. Messages deleted: ${String(deleted)}.`,
  )
}
