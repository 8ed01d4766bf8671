import {
  ArgumentError,
  InvalidOperationError,
  uuidV7,
  type CancelOptions,
  type CancelOutcome,
  type HandlerContext,
  type MessageContract,
  type MessageSender,
  type ScheduleOptions,
  type TimerReceipt,
  type Timers,
} from '@litebus/core'
import {
  createContractRegistry,
  createMessageWriter,
  isStorableText,
  isolateLogger,
  liteBusNamespace,
  storeLimits,
  toCaller,
  uuidV5,
  type NewMessage,
  type NewTimer,
  type TimerCall,
  type TimerKey,
} from '@litebus/core/adapter'
import { andThen, createLogThrottle, nextTimerCall, refuseMisspelt } from '@litebus/core/internal'
import { pick } from '../../bus-options.ts'
import type { BusPlan } from '../../plan.ts'
import type { SendPipeline, Write } from '../../send/steps.ts'
import { unsupported, type CompleteTimers } from '../../storage.ts'
import { ambiguitiesOf } from './cron-dialects.ts'
import { recurs } from '../../compat/symbols.ts'
import { readSeries, seriesReceipt, type SeriesOptions } from './series.ts'
import { readTiming, type Timing, type TimingOptions } from './timing.ts'

const cancelNames = { key: true, transaction: true, tenantId: true, from: true } as const
const messageNames = {
  ...cancelNames,
  orderingKey: true,
  priority: true,
  correlationId: true,
  causationId: true,
  headers: true,
} as const
const scheduleNames = {
  ...messageNames,
  at: true,
  afterMs: true,
  maxWaitMs: true,
  unique: true,
  trace: true,
} as const
const recurringNames = { ...messageNames, cron: true, timeZone: true, everyMs: true } as const

type MessageOptions<TTransaction> = Omit<ScheduleOptions<TTransaction>, keyof TimingOptions>

/** Returns the timer methods of a bus or, with `from`, of a handler's context. */
export function createTimers<TTransaction>(
  { options, storage, local }: BusPlan<TTransaction>,
  pipeline: SendPipeline<TTransaction>,
): (
  from?: HandlerContext<TTransaction>,
) => Pick<MessageSender<TTransaction>, keyof Timers | 'scheduleRecurring'> {
  const contracts = createContractRegistry(local)
  const writer = createMessageWriter('inbox', {
    ...pick(options, 'strictPayloads', 'maxMessageBytes', 'encryption', 'logger', 'telemetry'),
    store: storage.inbox,
    contracts: local,
  })
  const throttle = createLogThrottle(options.clock, 60_000)
  const sharingCommits = new Set(
    options.handlers.filter(({ maxPerCommit = 1 }) => maxPerCommit > 1).map(({ contract }) => contract.name),
  )
  const hasBatches = sharingCommits.size > 0 || options.handlers.some(({ batch }) => batch !== undefined)
  /** The ordering key of each message that a transaction handles, until that transaction is serialized. */
  const orderingKeys = new WeakMap<object, (string | undefined)[]>()

  /** Batches lock timers in any order. Those named after their own ordering keys are safe: no other batch has these. */
  const mustSerialize = (transaction: object, key: string): boolean => {
    const keys = orderingKeys.get(transaction) ?? []
    return keys.length > 1 && !keys.includes(key) && orderingKeys.delete(transaction)
  }
  const callOf = (
    kind: 'schedule' | 'cancel',
    timer: TimerKey,
    from: CancelOptions<TTransaction>['from'],
    transaction: TTransaction | undefined,
  ): TimerCall => {
    // A call in the transaction that completes the message commits only once.
    const mayRepeat =
      from !== undefined &&
      (transaction === undefined || transaction !== (from as HandlerContext).transaction)
    return {
      ...(mayRepeat && nextTimerCall(from, kind, timer, transaction)),
      isSerialized: transaction != null && mustSerialize(transaction, timer.key),
    }
  }
  const storeFor = (
    { name, version }: MessageContract<unknown>,
    key: unknown,
  ): CompleteTimers<TTransaction> => {
    contracts.resolve(name, version)
    if (typeof key !== 'string' || key === '' || key.length > storeLimits.keyLength || !isStorableText(key))
      throw new ArgumentError(
        `expected the key of a timer of ${name} to be 1 to ${String(storeLimits.keyLength)} characters without NUL, found ${typeof key === 'string' ? `${String(key.length)} characters` : typeof key}`,
      )
    if (storage.timers !== undefined) return storage.timers
    throw new InvalidOperationError(unsupported('timers'))
  }
  const transactionOf = (given: Omit<CancelOptions<TTransaction>, 'key'>): TTransaction | undefined => {
    const transaction = storage.transactionOf(given)
    if (transaction !== undefined) return transaction
    const inherited = (given.from as Partial<HandlerContext> | undefined)?.transaction
    if (inherited === undefined && !options.requireTransaction) return undefined
    throw new InvalidOperationError(
      'expected a transaction of this storage for the timer, found none; pass { transaction }. Nothing was written',
    )
  }
  const setTimer = async (
    contract: MessageContract<unknown>,
    message: unknown,
    { key, ...rest }: MessageOptions<TTransaction>,
    { visibility, rules }: Timing,
  ): Promise<TimerReceipt> => {
    const store = storeFor(contract, key)
    if (rules !== undefined && !storage.supports.timerRules)
      throw new InvalidOperationError(unsupported('timerRules'))
    // The ordering key makes a successor wait for the running job.
    const order = rules?.isUnique === true && {
      orderingKey: rest.orderingKey ?? orderingKeyOf(contract, key),
    }
    let outcome: TimerReceipt['outcome'] = 'scheduled'
    let earlier: Pick<TimerReceipt, 'id' | 'isRepeat'> | undefined
    const onRepeat = (id: string): void => {
      earlier = { id, isRepeat: true }
    }
    const onJoin = (id: string): void => {
      earlier = { id }
    }
    const write: Write<TTransaction> = async (outgoing) => {
      const transaction = transactionOf(outgoing.options)
      // The key is stored as the topic, which is part of the id that a handler derives.
      // Await nothing needlessly: the store has to see the transaction before the caller can end it.
      const prepared = writer.prepare({ contract, message, options: { ...outgoing.options, topic: key } })
      const { from, tenantId = from?.tenantId, messageId } = outgoing.options
      const call = callOf('schedule', { key, contractName: contract.name, tenantId }, from, transaction)
      const timer = andThen(prepared, ({ visibility: due = { afterMs: 0 }, ...row }): NewTimer => {
        const stored = storage.supports.timerCalls ? asUnique(row, messageId !== undefined) : row
        return { key, message: stored, due, ...call, ...rules, onRepeat, onJoin }
      })
      outcome = await store.set(timer, transaction)
      return earlier === undefined
        ? { id: (await timer).message.id, outcome: 'sent' }
        : { id: earlier.id, outcome: 'alreadySent' }
    }
    const { id } = await pipeline(
      { kind: 'schedule', contract, message, options: { ...rest, ...order, visibility } },
      () => write,
    )
    return { id, outcome, ...earlier }
  }
  const schedule = async (
    contract: MessageContract<unknown>,
    message: unknown,
    given: MessageOptions<TTransaction> & TimingOptions,
  ): Promise<TimerReceipt> => {
    if (recurs in Object(given)) return setSeries(contract, message, given)
    refuseMisspelt('timer', given, scheduleNames)
    const { at, afterMs, maxWaitMs, unique, ...rest } = given
    return setTimer(contract, message, rest, readTiming(contract.name, { at, afterMs, maxWaitMs, unique }))
  }
  const setSeries = async (
    contract: MessageContract<unknown>,
    message: unknown,
    given: MessageOptions<TTransaction> & SeriesOptions,
  ): Promise<TimerReceipt> => {
    refuseMisspelt('timer', given, recurringNames)
    const { cron, timeZone, everyMs, ...rest } = given
    const timing = readSeries(contract.name, { cron, timeZone, everyMs }, options.clock.now())
    for (const warning of ambiguitiesOf(cron ?? '', timeZone ?? 'UTC'))
      if (throttle(contract.name) > 0)
        isolateLogger(options.logger).warn(warning, { contractName: contract.name })
    return setTimer(contract, message, rest, timing)
  }
  const cancel: Timers<TTransaction>['cancel'] = async (contract, given) => {
    refuseMisspelt('timer', given, cancelNames)
    const { key, ...rest } = given
    const store = storeFor(contract, key)
    let outcome: CancelOutcome = 'notFound'
    // The middleware that supplied the tenant or transaction of a timer has to supply those of its cancel too.
    const write: Write<TTransaction> = async ({ options: final }) => {
      const { tenantId = final.from?.tenantId } = final
      const timer = { key, contractName: contract.name, tenantId }
      const transaction = transactionOf(final)
      outcome = await store.cancel(
        { ...timer, ...callOf('cancel', timer, final.from, transaction) },
        transaction,
      )
      return { id: key, outcome: 'sent' }
    }
    await pipeline({ kind: 'cancel', contract, message: undefined, options: rest }, () => write)
    return outcome
  }
  return (from) => {
    if (hasBatches && from?.transaction != null) {
      // The first message of a shared commit has to expect others, whose keys are not known yet.
      const keys =
        orderingKeys.get(from.transaction) ?? (sharingCommits.has(from.contract.name) ? [undefined] : [])
      keys.push(from.orderingKey)
      orderingKeys.set(from.transaction, keys)
    }
    return {
      schedule: (contract, message, given) =>
        toCaller(schedule(contract, message, from === undefined ? given : { from, ...given })),
      scheduleRecurring: (contract, message, given) =>
        toCaller(setSeries(contract, message, { ...(from && { from }), ...given }).then(seriesReceipt)),
      cancel: (contract, given) =>
        toCaller(cancel(contract, from === undefined ? given : { from, ...given })),
    }
  }
}

function orderingKeyOf({ name }: MessageContract<unknown>, key: string): string {
  const readable = `unique:${name}:${key}`
  return readable.length <= storeLimits.keyLength ? readable : `unique:${uuidV5(liteBusNamespace, readable)}`
}

/**
 * A timer that was confirmed must not be dropped as a duplicate when it fires. An id from send middleware is kept; the
 * unique idempotency key then turns a duplicate into a conflict, and so into a dead letter.
 */
function asUnique(message: NewMessage, keepsId: boolean): NewMessage {
  if (keepsId) return { ...message, idempotency: { key: `timer:${uuidV7()}` } }
  const unique = { ...message, id: uuidV7() }
  delete unique.idempotency
  return unique
}
