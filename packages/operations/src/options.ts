import {
  OptionsError,
  type Clock,
  type EncryptionOptions,
  type Logger,
  type MessageContract,
} from '@litebus/core'
import {
  optional,
  resolveOptions,
  type OptionShape,
  type RedriveAudit,
  processWide,
} from '@litebus/core/adapter'
import { createContractRegistry, encryptionRule } from '@litebus/core/internal'
import { cipherOf, type Cipher, storageMembers } from '@litebus/processing/internal'
import { memoryAudit, type Credentials, type DeadLetterPlace } from '@litebus/redrive'
import { withReadableErrors } from './encryption/readable-errors.ts'
import { withHiddenErrors } from './hidden-errors.ts'
import { combine } from './partitions/combine.ts'
import { fanOut, type FanOut, type Reach } from './partitions/fan-out.ts'
import type { OperationsStorage, SingleStorage } from './storage.ts'
import { apiWords, type Words } from './notes/words.ts'

/** Options of {@link createOperations}. */
export interface OperationsOptions {
  /** `bus.storage`, or a storage on the service's schema. To redrive, it must not connect as the application's user, unless `allowApplicationRole` is set. */
  readonly storage: OperationsStorage
  /** Validate the payloads of corrections, signals and new jobs. @defaultValue none: only their JSON syntax is checked */
  readonly contracts?: readonly MessageContract<unknown>[]
  /**
   * The service's bus, or the `MessageBusService` of NestJS. It validates and builds the rows of a new job, which `storage` then
   * writes. It need not be started. @defaultValue the rows are built from what the running instances report
   */
  readonly bus?: { readonly send: unknown } | undefined
  /** Dead-letter queues of brokers, from `brokerPlace`. @defaultValue none */
  readonly places?: readonly DeadLetterPlace[]
  /** The application's users, which may not redrive or purge. @defaultValue the database users of the running buses */
  readonly credentials?: Credentials
  /** Lets the application's own database role redrive, purge and repeat work, as `bus.storage` does on a page of the application. @defaultValue false */
  readonly allowApplicationRole?: boolean
  /** The user of `storage`, if it cannot report one itself. @defaultValue none */
  readonly principal?: string
  /** The `encryption` of the bus, to read payloads and error texts, and to correct payloads. @defaultValue none */
  readonly encryption?: EncryptionOptions
  /** Hides the error texts of `storage`, and refuses to search them: for callers who may not read payloads. @defaultValue false */
  readonly hideErrorTexts?: boolean
  /** How errors and warnings name choices and options. @defaultValue as this API does */
  readonly words?: Words
  /** Where log lines go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** The clock. @defaultValue the clock of the machine */
  readonly clock?: Clock
}

/** The options with their defaults, and the required parts of the storage. */
export interface Context<TStorage extends OperationsStorage = OperationsStorage> extends OperationsOptions {
  readonly storage: TStorage
  readonly contracts: readonly MessageContract<unknown>[]
  readonly places: readonly DeadLetterPlace[]
  readonly words: Words
  readonly logger: Logger
  readonly clock: Clock
  readonly store: TStorage['operations']
  readonly work: TStorage['operations']['work']
  readonly control: TStorage['control']
  readonly audit: RedriveAudit
  readonly cipher: Cipher
  readonly timers: OperationsStorage['timers']
  /** Absent for a single store. */
  readonly partitioned?: Partitioned
}

/** The context of a single store, or of one partition. */
export type StoreContext = Context<SingleStorage>

/** What the context of a partitioned storage has besides its merged ports. */
export interface Partitioned {
  readonly reach: Reach
  /** The context of each partition. */
  readonly each: FanOut<StoreContext>
  /** The same context, with another reach. */
  with(change: Partial<Reach>): Context & { readonly partitioned: Partitioned }
}

/** Lists must open during an outage of the key provider. */
const keyWaitMs = 5000

const shape: OptionShape<OperationsOptions> = {
  // Operators read the running instances from `operations`.
  storage: {
    members: Object.fromEntries(Object.entries(storageMembers).filter(([name]) => name !== 'instances')),
  },
  contracts: optional.kind('list?', []),
  bus: 'any?',
  places: optional.kind('list?', []),
  credentials: { members: ['application'], optional: true },
  allowApplicationRole: optional.kind('boolean?', false),
  principal: 'text?',
  words: optional.any(apiWords),
  encryption: encryptionRule,
  hideErrorTexts: optional.kind('boolean?', false),
  logger: optional.logger,
  clock: optional.clock,
}

/** @throws OptionsError naming every fault. */
export function readOptions(given: OperationsOptions): Context {
  const { options, checks } = resolveOptions<
    OperationsOptions,
    'bus' | 'credentials' | 'principal' | 'encryption'
  >(
    'operations',
    given,
    // Reading the ports of a partitioned storage throws.
    { shape: isPartitioned(given) ? { ...shape, storage: { members: ['partitions'] } } : shape },
  )
  if (checks.faults.length > 0) throw new OptionsError('operations', checks.faults)
  // Refuses invalid contracts now, and not during an incident.
  createContractRegistry(options.contracts)
  const cipher = cipherOf(options.encryption, options.clock, keyWaitMs)
  const { partitions, partitionView } = options.storage
  const contextOf = <TStorage extends OperationsStorage>(ports: TStorage): Context<TStorage> => {
    const storage = options.hideErrorTexts ? withHiddenErrors(ports) : withReadableErrors(ports, cipher)
    const { operations: store, control } = storage
    const audit = ports.redriveAudit ?? auditInMemory(partitions ?? ports)
    return { ...options, cipher, storage, store, work: store.work, control, timers: storage.timers, audit }
  }
  const across = (reach: Reach): ReturnType<Partitioned['with']> => ({
    ...contextOf(combine(reach)),
    partitioned: { reach, each: fanOut(reach, contextOf), with: (change) => across({ ...reach, ...change }) },
  })
  return partitions === undefined
    ? contextOf(options.storage)
    : across({ ...partitionView, partitions, isStrict: false })
}

/** Whether unchecked options have a partitioned storage. */
export function isPartitioned(given: Partial<OperationsOptions> | undefined): boolean {
  return given?.storage?.partitions !== undefined
}

const audits = processWide('redriveAudits', () => new WeakMap<object, RedriveAudit>())

/** One for each storage, so that callers with and without error texts see the same redrives. */
function auditInMemory(storage: object): RedriveAudit {
  return audits.getOrInsertComputed(storage, memoryAudit)
}
