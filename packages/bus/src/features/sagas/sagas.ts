import {
  noTelemetry,
  OptionsError,
  type AnySaga,
  type Logger,
  type MessageContract,
  type MessageStore,
} from '@litebus/core'
import {
  errorFields,
  isolateLogger,
  isolateTelemetry,
  runRetentionLoop,
  type NewMessage,
  type SagaHost,
} from '@litebus/core/adapter'
import { andThen, cipherOf, encryptedSagas, isEncrypted, sagaPrefix } from '@litebus/core/internal'
import type { HostedPart } from '@litebus/host'
import type { ResolvedBusOptions, SendMiddleware } from '../../bus-options.ts'
import type { BusTransactions } from '../../transactions.ts'

/** What sagas need of the plan of their bus. */
interface Plan<TTransaction> {
  readonly options: ResolvedBusOptions<TTransaction>
  readonly storage: { readonly inbox: MessageStore<TTransaction> }
  readonly transactions: BusTransactions<TTransaction>
}

/** Adds the handlers and the group of each saga. A dead letter must not hold back the timeouts of its instance. */
export function withSagas<TTransaction>(
  options: ResolvedBusOptions<TTransaction>,
  plan: () => Plan<TTransaction>,
): ResolvedBusOptions<TTransaction> {
  const { sagas = [], storage, clock, sendOnly } = options
  if (sagas.length === 0) return options
  const cipher = cipherOf(options.encryption)
  const host: SagaHost = {
    inbox() {
      const store = plan().storage.inbox as ReturnType<SagaHost['inbox']>
      return { append: (...given) => store.append(...given), sagas: encryptedSagas(store.sagas, cipher) }
    },
    onRollback(undo) {
      plan().transactions.onRollback(undo)
    },
    clock,
    logger: isolateLogger(options.logger),
  }
  const handlers = [...options.handlers]
  const groups = { ...options.groups }
  const faults: string[] = []
  if (storage.inbox.sagas === undefined || storage.timers === undefined)
    faults.push(
      'expected a storage with timers and inbox.sagas, found one without; update the storage package',
    )
  for (const saga of sagas) {
    const { name } = saga
    const own = saga.handlers(host)
    if (handlers.some(({ group }) => group === name) || groups[name]?.storedAs !== undefined)
      faults.push(
        `expected group ${name} to belong to its saga alone, found other handlers or storedAs; give them another group`,
      )
    if (!sendOnly && storage.lendsTransactions === false && own.some(({ transactional }) => transactional))
      faults.push(
        `expected the option transaction in saga ${name}, since this ORM opens its own, found none; add it, as in (work) => prisma.$transaction(work)`,
      )
    handlers.push(...own)
    groups[name] = { onKeyDeadLetter: 'skip', ...groups[name] }
  }
  if (faults.length > 0) throw new OptionsError('bus', faults)
  return { ...options, handlers, groups, sendMiddleware: options.sendMiddleware.map(sparingSignals) }
}

/** Middleware can only add headers to a saga's signals: under another tenant, key or id, they would miss their instance. */
function sparingSignals<TTransaction>(
  middleware: SendMiddleware<TTransaction>,
): SendMiddleware<TTransaction> {
  return (outgoing, next) => {
    // The writer reports a value that is not a contract.
    const { name } = Object(outgoing.contract) as { readonly name?: unknown }
    return middleware(
      outgoing,
      String(name).startsWith(sagaPrefix) ? ({ headers } = {}) => next(headers && { headers }) : next,
    )
  }
}

/** Only a job in the service's own inbox can report back. */
export function sagaJobFaults<TTransaction>(
  { sagas = [] }: ResolvedBusOptions<TTransaction>,
  local: readonly MessageContract<unknown>[],
): string[] {
  return sagas.flatMap((saga) =>
    saga.jobs
      .filter((job) => !local.some(({ name }) => name === job.name))
      .map(
        ({ name }) =>
          `expected a job of this service in saga ${saga.name}, found ${name}; add its handler. Another service has to answer with a message`,
      ),
  )
}

/**
 * The inbox for writers. A saga's copy of a message gets the business key as its ordering key, so that a timeout cannot pass
 * it, and a busy instance occupies one slot. A delayed message is left alone: it would block the instance.
 */
export function inboxWithSagaKeys<TTransaction>({
  options: { sagas = [], encryption },
  storage: { inbox },
}: Plan<TTransaction>): Pick<
  MessageStore<TTransaction>,
  'axis' | 'append' | 'appendWhenReady' | 'ownsTransaction' | 'leaseFeatures' | 'supportsEncryption'
> {
  if (sagas.length === 0) return inbox
  const cipher = cipherOf(encryption)
  /** A delivery that cannot be decrypted is stored as it is: a timeout can only wait for what is in the inbox. */
  const keyOf = (saga: AnySaga<TTransaction> | undefined, row: NewMessage): ReturnType<AnySaga['keyOf']> => {
    if (saga === undefined || !isEncrypted(row.body)) return saga?.keyOf(row)
    try {
      const key = andThen(cipher.decryptMessage(row, 'brief'), (clear) =>
        saga.keyOf({ ...row, body: (clear ?? row).body }),
      )
      return key instanceof Promise ? key.catch(() => undefined) : key
    } catch {
      return undefined
    }
  }
  const keyed = (rows: readonly NewMessage[]): NewMessage[] | Promise<NewMessage[]> => {
    const keys = rows.map((row) =>
      row.visibility === undefined
        ? keyOf(
            sagas.find(({ name }) => name === row.group),
            row,
          )
        : undefined,
    )
    const apply = (found: readonly unknown[]): NewMessage[] =>
      rows.map((row, index) =>
        typeof found[index] === 'string' ? { ...row, orderingKey: found[index], hasSagaKey: true } : row,
      )
    return keys.some((key) => key instanceof Promise)
      ? Promise.all(keys.map(async (key) => key)).then(apply)
      : apply(keys)
  }
  const append = async (
    given: readonly NewMessage[] | Promise<readonly NewMessage[]>,
    options: Parameters<typeof inbox.append>[1] = {},
  ) => {
    const rows = given instanceof Promise ? given.then(keyed) : keyed(given)
    if (!(rows instanceof Promise)) return inbox.append(rows, options)
    // A store that refuses the transaction never awaits the rows.
    rows.catch(() => undefined)
    return inbox.appendWhenReady?.(rows, options) ?? inbox.append(await rows, options)
  }
  return {
    axis: inbox.axis,
    supportsEncryption: inbox.supportsEncryption === true,
    leaseFeatures: inbox.leaseFeatures ?? {},
    ownsTransaction: (transaction) => inbox.ownsTransaction?.(transaction) === true,
    append,
    appendWhenReady: append,
  }
}

/** The part that deletes ended instances. */
export function sagaRetentionPart<TTransaction>(
  { options, storage: { inbox } }: Plan<TTransaction>,
  logger: Logger,
): HostedPart | undefined {
  const { sagas = [], clock, sendOnly, telemetry = noTelemetry } = options
  const { sagas: store } = inbox
  if (sagas.length === 0 || sendOnly || store === undefined) return undefined
  const stopping = new AbortController()
  return {
    name: 'saga-retention',
    start() {
      for (const { name, retentionMs } of sagas)
        void runRetentionLoop({
          retention: true,
          store: inbox,
          clock,
          telemetry: isolateTelemetry(telemetry),
          signal: stopping.signal,
          random: Math.random,
          warn: () => undefined,
          run: ({ limit }) => store.prune(name, { retentionMs, limit }),
          onError(error) {
            if (!stopping.signal.aborted)
              logger.warn('retention has failed: trying again', { saga: name, ...errorFields(error) })
          },
        })
    },
    stop() {
      stopping.abort()
    },
  }
}
