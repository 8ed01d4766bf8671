import { isLiteBusError } from '@litebus/core'
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander'
import * as deadLetters from './commands/dead-letters.ts'
import { migrate } from './commands/migrate.ts'
import { status } from './commands/status.ts'
import { readSettings, secretsOf, type Settings } from './settings.ts'
import { inOptions, masked, withoutSecrets } from './said.ts'
import { plain, type Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

/** How a command ended. */
export const exitCodes: {
  /** All is done. */
  readonly done: 0
  /** It failed: a database or broker cannot be used, for example. */
  readonly failed: 1
  /** It was asked for something that cannot be done; nothing was changed. */
  readonly usage: 2
  /** A redrive or purge has left something where it was, or has not looked at all letters of a place. */
  readonly incomplete: 3
} = { done: 0, failed: 1, usage: 2, incomplete: 3 }

/** Errors of the packages that say how a call was wrong. */
const usageCodes: ReadonlySet<string> = new Set(['INVALID_OPERATION', 'ARGUMENT_INVALID', 'OPTIONS_INVALID'])

type Globals = Settings & { readonly config?: string; readonly json?: boolean }

/** Runs one command line, without the name of the program, and answers the exit code. */
export async function run(args: readonly string[], given: Terminal): Promise<number> {
  let code: number = exitCodes.done
  let secrets: readonly string[] = []
  const terminal: Terminal = {
    ...given,
    err: (text) => {
      given.err(withoutSecrets(inOptions(text), secrets))
    },
  }
  const program = createProgram(terminal, async (given, work) => {
    const { json = false, ...options } = given
    const settings = await readSettings(options, terminal)
    secrets = secretsOf(settings)
    if ((await work(settings, json)) === false) code = exitCodes.incomplete
  })
  try {
    await program.parseAsync(args, { from: 'user' })
    return code
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exitCodes.done : exitCodes.usage
    const text = plain(error instanceof Error ? error.message : String(error))
    terminal.err(masked(text))
    const isUsage = error instanceof UsageError || (isLiteBusError(error) && usageCodes.has(error.code))
    return isUsage ? exitCodes.usage : exitCodes.failed
  }
}

type Act = (settings: Settings, json: boolean) => Promise<boolean | void>

function createProgram(terminal: Terminal, act: (given: Globals, work: Act) => Promise<void>): Command {
  const program = new Command('litebus')
  if (terminal.version !== undefined) program.version(terminal.version)
  program
    .description('Look at inbox, outbox and dead letters; redrive them; migrate the schema.')
    .exitOverride()
    .configureOutput({
      writeOut: (text) => {
        terminal.out(text.trimEnd())
      },
      writeErr: (text) => {
        terminal.err(masked(text.trimEnd()))
      },
    })
    .configureHelp({ showGlobalOptions: true })
    .showHelpAfterError('See litebus help')
    .option('--database <url>', 'PostgreSQL with inbox and outbox (LITEBUS_DATABASE_URL)')
    .option('--schema <name>', 'schema in it, "litebus" by default (LITEBUS_SCHEMA)')
    .option('--table-prefix <prefix>', 'prefix of its tables (LITEBUS_TABLE_PREFIX)')
    .option('--config <file>', 'JSON file with the same names, in camel case')
    .option('--json', 'print JSON')
  const globals = (): Globals => program.opts()

  program
    .command('status')
    .description('what waits, runs and is dead')
    .action(() => act(globals(), (settings, json) => status(settings, terminal, json)))
  program
    .command('migrate')
    .description('bring the schema to the version of this program')
    .option('--sql', 'print the SQL and change nothing')
    .action(({ sql = false }: { sql?: boolean }) =>
      act(globals(), (settings, json) => migrate(settings, terminal, { json, sql })),
    )

  const letters = program
    .command('dead-letters')
    .description('dead letters of the database, and of queues with --queue')
    .option('--amqp <url>', 'RabbitMQ (LITEBUS_AMQP_URL)')
    .option('--kafka <brokers>', 'Kafka, host:port with commas (LITEBUS_KAFKA_BROKERS)')
    .option('--sqs <url>', 'Amazon SQS (LITEBUS_SQS_URL)')
    .option('--servicebus <connection>', 'Azure Service Bus (LITEBUS_SERVICEBUS_CONNECTION_STRING)')
    .option(
      '--keeps-returned',
      'queues of RabbitMQ keep what is looked at: classic ones, or with x-delivery-limit -1',
    )
    .addOption(
      atLeast(1, '--max-message-bytes <n>', 'largest message that RabbitMQ, Kafka or Service Bus takes'),
    )
    .addOption(several('--queue <name>', 'queue or topic of dead letters; may be repeated (LITEBUS_QUEUES)'))
    .addOption(
      several(
        '--application <user>',
        'user of the application, who may only look (LITEBUS_APPLICATION_USERS)',
      ),
    )
  const withLetters = (): Globals => ({ ...globals(), ...letters.opts() })

  meaning(letters.command('groups').description('by cause, the largest group first')).action(
    (options: deadLetters.LetterOptions) =>
      act(withLetters(), (settings, json) => deadLetters.groups(settings, terminal, { ...options, json })),
  )
  meaning(letters.command('list').description('one by one')).action((options: deadLetters.LetterOptions) =>
    act(withLetters(), (settings, json) => deadLetters.list(settings, terminal, { ...options, json })),
  )
  letters
    .command('show <message-id>')
    .description('all that is known of one, but its payload')
    .action((messageId: string) =>
      act(withLetters(), (settings, json) => deadLetters.show(settings, terminal, { json, messageId })),
    )
  approved(
    meaning(
      letters.command('redrive').description('try again, in stages of 1, 10 and the others of each group'),
    ),
  )
    .option('--target <name>', 'where messages go, instead of where they were consumed')
    .addOption(atLeast(1, '--rate <n>', 'most messages a second, 100 by default'))
    .addOption(atLeast(1, '--max-redrives <n>', 'a message that was redriven so often stays, 3 by default'))
    .addOption(atLeast(0, '--max-failures <n>', 'how many of a group may fail again, 0 by default'))
    .addOption(atLeast(0, '--watch <seconds>', 'how long a stage waits for its messages, 30 by default'))
    .option('--no-stages', 'do not wait for what becomes of the first 1 and 10')
    .option('--resume <id>', 'go on with a redrive')
    .action((options: deadLetters.ActOptions) =>
      act(withLetters(), (settings, json) => deadLetters.redrive(settings, terminal, { ...options, json })),
    )
  approved(meaning(letters.command('purge').description('delete'))).action(
    (options: deadLetters.ActOptions) =>
      act(withLetters(), (settings, json) => deadLetters.purge(settings, terminal, { ...options, json })),
  )
  return program
}

function meaning(command: Command): Command {
  return command
    .addOption(several('--group <id>', 'of these groups'))
    .addOption(several('--place <name>', 'in these places'))
    .addOption(several('--contract <name>', 'of these contracts'))
    .addOption(several('--tenant <id>', 'of these tenants'))
    .addOption(several('--message <id>', 'with these ids'))
    .addOption(several('--offsets <range>', 'in these ranges of a Kafka topic, as partition:first-last'))
    .option('--from <time>', 'dead since then')
    .option('--before <time>', 'dead before then')
    .addOption(atLeast(1, '--limit <n>', 'most letters that are looked at in each place'))
}

function approved(command: Command): Command {
  return command
    .option('--dry-run', 'show what would happen and change nothing')
    .option('--approver <name>', 'who approves it, you by default')
    .option('--reason <text>', 'why')
    .addOption(atLeast(0, '--confirm <count>', 'the count that would be typed, for scripts'))
}

function several(flags: string, description: string): Option {
  return new Option(flags, description).argParser((value: string, before: readonly string[] | undefined) => [
    ...(before ?? []),
    value,
  ])
}

function atLeast(least: 0 | 1, flags: string, description: string): Option {
  return new Option(flags, description).argParser((value: string) => {
    if (/^\d{1,9}$/.test(value) && Number(value) >= least) return Number(value)
    throw new InvalidArgumentError(
      least === 0 ? 'expected a whole number.' : 'expected a whole number above 0.',
    )
  })
}
