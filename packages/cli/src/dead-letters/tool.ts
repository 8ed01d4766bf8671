import { definedOptions } from '@litebus/core/internal'
import type { Operations } from '@litebus/operations'
import {
  type BrokerPlaceOptions,
  brokerPlace,
  createRedrive,
  memoryAudit,
  type DeadLetterPlace,
  type Redrive,
} from '@litebus/redrive'
import { sessionOf } from '../catalog.ts'
import { openQueueBrokers } from '../connections.ts'
import type { Invocation } from '../operations/invocation.ts'
import { openStorage, type OpenStorage } from '../storages.ts'
import type { Settings } from '../settings.ts'
import { plain, warningsTo } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { openOperations } from '../operations/options.ts'
import type { ActOptions } from './options.ts'

interface Progress {
  isPurge: boolean
  /** Dead letters that were redriven. */
  moved: number
  /** Those of them that were parents or child jobs of the selected ones. */
  relatives: number
}

/** One run of a `dead-letters` command. */
export type LetterCommand = Pick<
  Invocation<ActOptions>,
  'settings' | 'terminal' | 'json' | 'options' | 'argument'
>

/** A command with the redrive tool, opened on all configured places. */
export interface OpenTool extends LetterCommand, AsyncDisposable {
  /** What the audit shows of a redrive or purge; undefined if it has not begun. */
  readonly progressOf: (redriveId: string) => Promise<Progress | undefined>
  readonly redrive: Redrive
  /** To be called after an empty plan. An earlier run may have done the work, without reaching a synchronous standby. */
  readonly awaitStandby: () => Promise<void>
  /** Undefined without a database. */
  readonly operations: Operations | undefined
  /** All configured places. */
  readonly places: readonly { readonly name: string; readonly principal?: string | undefined }[]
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
export async function openTool(command: LetterCommand, changes = false): Promise<OpenTool> {
  const { settings, terminal } = command
  const { queue = [], keepsReturned, service } = settings
  await using opened = new AsyncDisposableStack()
  const storage = opened.use(await openStorageIfNeeded(settings, changes))
  const { user = await homeUserOf(settings) } = (await sessionOf(settings)) ?? {}
  const brokers = await openQueueBrokers(settings, terminal)
  const places: DeadLetterPlace[] = []
  const withoutUser: string[] = []
  for (const { transport } of brokers) opened.defer(() => transport.close())
  for (const { name: broker, transport, user: own } of brokers)
    for (const source of queue) {
      const name = `${broker}:${source}`
      const options = { inbox: storage?.inbox, service, keepsReturned, principal: own ?? user }
      if (own === undefined) withoutUser.push(name)
      places.push(brokerPlace(definedOptions<BrokerPlaceOptions>({ transport, source, name, ...options })))
    }
  const logger = warningsTo(terminal, (line) => plain(line))
  const operations = storage && (await openOperations({ storage, settings }, { places, logger }))
  const audit = storage?.redriveAudit ?? memoryAudit()
  if (storage === undefined) {
    const onKafka = brokers.some(({ transport }) => transport.system === 'kafka')
      ? ', so redriven Kafka records may be listed'
      : ''
    terminal.err(`No database is set: inbox, outbox and the redrive audit are not read${onKafka}`)
  }
  const redrive = operations?.deadLetters ?? createRedrive({ places, audit, logger })
  const resources = opened.move()
  return {
    ...command,
    redrive,
    async awaitStandby() {
      if (changes) await storage?.operations.awaitStandby?.()
    },
    operations,
    async progressOf(redriveId) {
      let progress: Progress | undefined
      for await (const { step, target, isRelative } of audit.read({ redriveId })) {
        progress ??= { isPurge: true, moved: 0, relatives: 0 }
        // The records of a purge have no target.
        if (target === undefined) continue
        progress.isPurge = false
        if (step === 'settled') progress.moved += 1
        if (step === 'settled' && isRelative) progress.relatives += 1
      }
      return progress
    },
    places: [{ name: 'inbox', principal: user }, { name: 'outbox', principal: user }, ...places],
    withoutUser,
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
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
