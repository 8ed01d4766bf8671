import { silentLogger, type Logger, type Transport } from '@litebus/core'
import type { Operations } from '@litebus/operations'
import { brokerPlace, createRedrive, memoryAudit, type DeadLetterPlace, type Redrive } from '@litebus/redrive'
import { sessionOf } from '../catalog.ts'
import { openQueueBrokers } from '../connections.ts'
import { openStorage, type OpenStorage } from '../storages.ts'
import type { Settings } from '../settings.ts'
import { plain, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { openOperations } from '../operations/options.ts'

interface Progress {
  isPurge: boolean
  /** Dead letters that were redriven. */
  moved: number
}

/** The redrive tool, opened on all configured places. */
export interface OpenTool extends AsyncDisposable {
  /** What the audit shows of a redrive or purge; undefined if it has not begun. */
  readonly progressOf: (redriveId: string) => Promise<Progress | undefined>
  readonly redrive: Redrive
  /** To be called after an empty plan. An earlier run may have done the work, without reaching a synchronous standby. */
  readonly awaitStandby: () => Promise<void>
  /** Undefined without a database. */
  readonly operations: Operations | undefined
  /** All configured places. */
  readonly places: readonly Pick<DeadLetterPlace, 'name' | 'principal'>[]
  /**
   * Names of the places whose broker connection has no known user. The database user, who writes the audit log, is
   * checked instead.
   */
  readonly withoutUser: readonly string[]
}

/** Whether a place is the inbox or the outbox, and not a queue. */
export function isStore(place: string): place is 'inbox' | 'outbox' {
  return place === 'inbox' || place === 'outbox'
}

/** Opens all places. Queues can be read without a database, unless the command `changes` them. */
export async function openTool(
  settings: Settings,
  terminal: Terminal,
  { changes = false }: { readonly changes?: boolean } = {},
): Promise<OpenTool> {
  const { queue = [], keepsReturned } = settings
  const storage = await openStorageIfNeeded(settings, changes)
  const transports: Transport[] = []
  const close = async (): Promise<void> => {
    await Promise.all([storage?.close(), ...transports.map((transport) => transport.close())])
  }
  try {
    const { user = await homeUserOf(settings) } = (await sessionOf(settings)) ?? {}
    const principal = user === undefined ? {} : { principal: user }
    const places: DeadLetterPlace[] = []
    const withoutUser: string[] = []
    for (const broker of await openQueueBrokers(settings, terminal)) {
      const { transport } = broker
      transports.push(transport)
      const shared = {
        ...(storage === undefined ? {} : { inbox: storage.inbox }),
        ...(settings.service === undefined ? {} : { service: settings.service }),
        ...(keepsReturned === undefined ? {} : { keepsReturned }),
        ...(broker.user === undefined ? principal : { principal: broker.user }),
      }
      for (const source of queue) {
        const name = `${broker.name}:${source}`
        if (broker.user === undefined) withoutUser.push(name)
        places.push(brokerPlace({ transport, source, name, ...shared }))
      }
    }
    const logger: Logger = {
      ...silentLogger,
      warn: (line) => {
        terminal.err(plain(line))
      },
    }
    const operations = storage && (await openOperations({ storage, settings }, { places, logger }))
    const audit = storage?.redriveAudit ?? memoryAudit()
    if (storage === undefined) {
      const onKafka = transports.some(({ system }) => system === 'kafka')
        ? ', so redriven Kafka records may be listed'
        : ''
      terminal.err(`No database is set: inbox, outbox and the redrive audit are not read${onKafka}`)
    }
    return {
      redrive: operations?.deadLetters ?? createRedrive({ places, audit, logger }),
      async awaitStandby() {
        if (changes) await storage?.operations.awaitStandby?.()
      },
      operations,
      async progressOf(redriveId) {
        let progress: Progress | undefined
        for await (const { step, target } of audit.read({ redriveId })) {
          progress ??= { isPurge: true, moved: 0 }
          // The records of a purge have no target.
          if (target === undefined) continue
          progress.isPurge = false
          if (step === 'settled') progress.moved += 1
        }
        return progress
      },
      places: [{ name: 'inbox', ...principal }, { name: 'outbox', ...principal }, ...places],
      withoutUser,
      [Symbol.asyncDispose]: close,
    }
  } catch (error) {
    await close()
    throw error
  }
}

/** The user who writes the audit of a module's storage. */
async function homeUserOf({ exported }: Settings): Promise<string | undefined> {
  const home = exported?.partitions?.stores.get(exported.partitions.home) ?? exported
  return home?.operations.user?.().catch(() => undefined)
}

async function openStorageIfNeeded(settings: Settings, changes: boolean): Promise<OpenStorage | undefined> {
  const { database, exported, queue = [] } = settings
  if ((database ?? exported) !== undefined || queue.length === 0) return openStorage(settings)
  if (!changes) return undefined
  throw new UsageError(
    'expected a database for the audit of this change, found none: pass --database URL, and run litebus migrate once; --dry-run needs none',
  )
}
