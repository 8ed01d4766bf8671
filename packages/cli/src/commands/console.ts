import process from 'node:process'
import type { ConsoleService, DataPermission, Permission } from '@litebus/console'
import { Option, type Command } from 'commander'
import { openStorage } from '../storages.ts'
import { placeOf } from '../catalog.ts'
import { selectorOf } from '../database-url.ts'
import { Locator } from '../locator.ts'
import { atLeast, several } from '../option-parsers.ts'
import { withoutSecrets } from '../said.ts'
import { credentialsOf, readSettings, secretsOf, type Settings, type WithSettings } from '../settings.ts'
import { plain, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { loadEncryption } from '../load-encryption.ts'
import { linksOf } from '../link-templates.ts'
import { withSendingBus } from '../sending-bus.ts'

/** The options that allow changes. */
const grants = [
  'allowEdit',
  'allowPurge',
  'allowRerun',
  'allowSignal',
  'allowContractPause',
  'allowSend',
] as const

interface ConsoleFlags extends Partial<Record<(typeof grants)[number], boolean>> {
  readonly port?: number
  readonly approver?: string
  readonly payloads?: boolean
  readonly readOnly?: boolean
  readonly bus?: string
  readonly link?: readonly string[]
  readonly withService?: readonly string[]
  readonly withConfig?: readonly string[]
}

/** Adds `litebus console`. */
export function addConsoleCommand(program: Command, terminal: Terminal, withSettings: WithSettings): void {
  program
    .command('console')
    .description('serve the web console on 127.0.0.1 until interrupted')
    .addOption(atLeast(0, '--port <n>', 'port, a free one by default'))
    .option('--approver <name>', 'your name for the audit, $USER by default')
    .option('--payloads', 'show message bodies and headers')
    .addOption(new Option('--read-only', 'allow no changes').conflicts([...grants]))
    .addOption(
      new Option('--allow-edit', 'allow correcting payloads; implies --payloads').implies({ payloads: true }),
    )
    .option('--allow-purge', 'allow deleting messages, timers and subscriptions')
    .option('--allow-rerun', 'allow running succeeded messages again')
    .option('--allow-signal', 'allow sending signals to workflows')
    .option('--allow-contract-pause', 'allow pausing and resuming a contract, and so its publishing')
    .option('--allow-send', 'allow creating jobs')
    .option('--bus <module>', 'validate and build new jobs with the bus that this module exports')
    .addOption(
      several(
        '--link <label=url>',
        'link each message to a URL with placeholders such as {id}; may be repeated',
      ),
    )
    .addOption(
      several('--with-service <name>', 'also serve this service of the same database; may be repeated'),
    )
    .addOption(several('--with-config <file>', 'also serve the service of this config file; may be repeated'))
    .addOption(
      several('--application <user>', 'user of the application; may not redrive (LITEBUS_APPLICATION_USERS)'),
    )
    .action(({ application, ...flags }: ConsoleFlags & Pick<Settings, 'application'>) =>
      withSettings({ application }, (settings, json) =>
        withSendingBus(flags.bus, ({ bus }) => serve(settings, terminal, { ...flags, bus }, json)),
      ),
    )
}

async function serve(
  settings: Settings,
  terminal: Terminal,
  flags: Omit<ConsoleFlags, 'bus'> & Pick<ConsoleService, 'bus'>,
  json: boolean,
): Promise<void> {
  const { port, payloads = false, readOnly = false } = flags
  const actor = flags.approver ?? terminal.env['USER'] ?? (readOnly ? 'viewer' : undefined)
  if (actor === undefined)
    throw new UsageError('expected your name for the audit, found none: pass --approver NAME, or --read-only')
  const links = flags.link && linksOf(flags.link)
  const permissions: Permission[] = ['view']
  if (payloads) permissions.push('payloads')
  if (!readOnly) permissions.push('act')
  const dataPermissions: DataPermission[] = []
  if (flags.allowEdit === true) dataPermissions.push('edit')
  if (flags.allowPurge === true) dataPermissions.push('purge')

  await using storage = await openStorage(settings)
  // Reports a wrong address or schema here, and not in the browser.
  await storage.control.pauses()
  await using opened = new AsyncDisposableStack()
  const others = await openOthers(opened, settings, flags, terminal)
  const { serveConsole } = await import('@litebus/console')
  await using server = await serveConsole({
    storage,
    ...(others.size === 0
      ? { title: settings.service ?? settings.schema }
      : { service: nameOf(settings), otherServices: Object.fromEntries(others) }),
    port,
    actor,
    permissions,
    dataPermissions,
    allowSend: flags.allowSend,
    bus: flags.bus,
    // The console has no name for its only service.
    links: links && ((message) => links({ service: nameOf(settings), ...message })),
    mayRerun: flags.allowRerun,
    maySignal: flags.allowSignal,
    mayPauseContracts: flags.allowContractPause,
    ...credentialsOf(settings),
    ...(await loadEncryption(settings)),
  })
  const interrupted = untilInterrupted()
  terminal.out(json ? JSON.stringify({ url: server.url }) : server.url)
  terminal.err('Open this URL in a browser. It contains a secret token. Press Ctrl+C to stop.')
  await interrupted
}

function nameOf(settings: Settings): string {
  return settings.service ?? placeOf(settings)
}

/** Opens the other services. One that is unavailable gets a warning, since the console is needed during outages. */
async function openOthers(
  opened: AsyncDisposableStack,
  first: Settings,
  { withService = [], withConfig = [] }: Pick<ConsoleFlags, 'withService' | 'withConfig'>,
  { err }: Terminal,
): Promise<ReadonlyMap<string, ConsoleService>> {
  const connection: Settings = Object.fromEntries(
    Object.entries(first).filter(([name]) => name !== selectorOf(first.database)),
  )
  const all: Settings[] = withService.map((service) => ({ ...connection, service }))
  // The environment describes the first service, and would override each file.
  for (const config of withConfig) all.push(await readSettings({ config }, { env: {}, err }))
  const services = new Map<string, ConsoleService>()
  const locator = opened.use(new Locator({ err }))
  for (const settings of all) {
    const name = nameOf(settings)
    if (name === nameOf(first) || services.has(name))
      throw new UsageError(
        `expected each service once, found ${name} twice: remove one, or set "service" in its config file`,
      )
    const storage = opened.use(await openStorage(await locator.locate(settings)))
    services.set(name, { storage, ...credentialsOf(settings), ...(await loadEncryption(settings)) })
    await storage.control.pauses().catch((error: unknown) => {
      err(plain(withoutSecrets(`Warning: ${name} is unavailable: ${String(error)}`, secretsOf(settings))))
    })
  }
  return services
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
