import process from 'node:process'
import type { Permission } from '@litebus/console'
import type { Command } from 'commander'
import { openStorage } from '../connections.ts'
import { atLeast, several } from '../option-parsers.ts'
import { credentialsOf, type Settings } from '../settings.ts'
import type { Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'

interface ConsoleFlags {
  readonly port?: number
  readonly approver?: string
  readonly payloads?: boolean
  readonly readOnly?: boolean
}

/** Adds `litebus console`. `withSettings` merges the given settings with the global ones. */
export function addConsoleCommand(
  program: Command,
  terminal: Terminal,
  withSettings: (
    given: Settings,
    work: (settings: Settings, json: boolean) => Promise<void>,
  ) => Promise<void>,
): void {
  program
    .command('console')
    .description('serve the web console on 127.0.0.1 until interrupted')
    .addOption(atLeast(0, '--port <n>', 'port, a free one by default'))
    .option('--approver <name>', 'your name for the audit, $USER by default')
    .option('--payloads', 'show message bodies and headers')
    .option('--read-only', 'allow no redrive, pause or resume')
    .addOption(
      several('--application <user>', 'user of the application; may not redrive (LITEBUS_APPLICATION_USERS)'),
    )
    .action(({ application, ...flags }: ConsoleFlags & Pick<Settings, 'application'>) =>
      withSettings(application === undefined ? {} : { application }, (settings, json) =>
        serve(settings, terminal, flags, json),
      ),
    )
}

async function serve(
  settings: Settings,
  terminal: Terminal,
  flags: ConsoleFlags,
  json: boolean,
): Promise<void> {
  const { port, payloads = false, readOnly = false } = flags
  const actor = flags.approver ?? terminal.env['USER'] ?? (readOnly ? 'viewer' : undefined)
  if (actor === undefined)
    throw new UsageError('expected your name for the audit, found none: pass --approver NAME, or --read-only')
  const permissions: Permission[] = ['view']
  if (payloads) permissions.push('payloads')
  if (!readOnly) permissions.push('act')

  await using storage = openStorage(settings)
  // Reports a wrong address or schema here, and not in the browser.
  await storage.control?.pauses()
  const { serveConsole } = await import('@litebus/console')
  await using server = await serveConsole({
    storage,
    title: settings.service ?? settings.schema,
    port,
    actor,
    permissions,
    ...credentialsOf(settings),
  })
  const interrupted = untilInterrupted()
  terminal.out(json ? JSON.stringify({ url: server.url }) : server.url)
  terminal.err('Open this URL in a browser. It contains a secret token. Press Ctrl+C to stop.')
  await interrupted
}

/** Handles only the first signal, so that a second one ends the process at once. */
function untilInterrupted(): Promise<void> {
  return new Promise((resolve) => {
    const onSignal = (): void => {
      process.off('SIGINT', onSignal).off('SIGTERM', onSignal)
      resolve()
    }
    process.on('SIGINT', onSignal).on('SIGTERM', onSignal)
  })
}
