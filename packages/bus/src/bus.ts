import {
  isLiteBusError,
  StoreUnavailableError,
  type AnyMessageHandler,
  type ContractWithInput,
  type Payload,
  type MessageContract,
  type TransactionalWriteOptions,
} from '@litebus/core'
import { createHandlerRegistry, definedOptions, isolateLogger, toCaller } from '@litebus/core/adapter'
import { createHost, type Host, type HostedPart, type HostOptions, type StopBudget } from '@litebus/host'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createIngress, type Ingress } from '@litebus/ingress'
import { createOutbox, createOutboxProcessor } from '@litebus/outbox'
import {
  partDefaults,
  readBusOptions,
  type BusOptions,
  type BusStorage,
  type ResolvedBusOptions,
} from './bus-options.ts'
import { createSchemaPart } from './schema-part.ts'
import { createServicePart } from './service-part.ts'

/** Fractions of the remaining stop budget for processors without a `graceMs`. Handlers get most of it. */
const stopShares = { worker: 0.85, relay: 0.6 } as const
/** Additional time for releasing the messages of aborted handlers. */
const releaseMs = 2000

/** Confirms that a message is stored, not that it was handled. */
export interface SendReceipt {
  /** Id of the message. */
  readonly id: string
  /** `alreadySent`: a message of the same id or idempotency key was there before. */
  readonly outcome: 'sent' | 'alreadySent'
}

/** Sends and handles messages, and starts and stops all the components needed for that. */
export interface Bus<TTransaction> extends Host {
  /** Stores a message in your transaction, or in one of its own; it is delivered to a handler after the commit. */
  send<T, TInput = T>(
    contract: MessageContract<T> | ContractWithInput<T, TInput>,
    message: Payload<TInput>,
    options?: TransactionalWriteOptions<TTransaction>,
  ): Promise<SendReceipt>
  /**
   * Stops receiving and lets running handlers finish, while `send` and publishing continue until `stop`. For frameworks
   * that close the dependencies of handlers before the HTTP server, as NestJS does.
   */
  stopHandlers(): Promise<void>
}

/**
 * Puts inbox, outbox, ingress and host together for a service that handles messages, sends them, or both. Without a
 * transport, sent messages go to its own handlers.
 *
 * @throws OptionsError naming every fault.
 */
export function createBus<TTransaction>(given: BusOptions<TTransaction>): Bus<TTransaction> {
  const options = readBusOptions(given)
  const { clock, logger, exitAfterMs } = options
  const storageState = { isClosed: false }
  const handling = handlingParts(options)
  const parts = [...connectionParts(options, storageState), ...relayOf(options), ...handling]
  const shutdownBudgetMs = parts.reduce(
    (sum, { stopBudgetMs = 0 }) => sum + stopBudgetMs,
    options.shutdownBudgetMs,
  )
  const host = createHost(
    definedOptions<HostOptions>({ parts, shutdownBudgetMs, exitAfterMs, clock, logger }),
  )
  const send = createSend(options)
  const explain = (cause: unknown): never => {
    if (!storageState.isClosed || !isLiteBusError(cause, 'STORE_UNAVAILABLE')) throw cause
    throw new StoreUnavailableError(
      'expected a running bus, found it stopped and its storage closed; close the HTTP server first, as in run({ beforeStop })',
      { cause },
    )
  }
  return {
    ...host,
    send: (contract, message, write) => toCaller(send(contract, message, write).catch(explain)),
    async stopHandlers() {
      const budgetMs = options.shutdownBudgetMs * stopShares.worker
      const budget = { budgetMs, graceMs: budgetMs * 0.8, abortWaitMs: budgetMs * 0.15 }
      // Both parts keep their result, which `stop` reports.
      await Promise.allSettled(handling.map((part) => Promise.resolve(part.stop?.(budget))))
    },
  }
}

/** Options passed to every part. */
function commonOf<TTransaction>({ clock, logger, telemetry }: BusOptions<TTransaction>) {
  return definedOptions<Pick<BusOptions<TTransaction>, 'clock' | 'logger' | 'telemetry'>>({
    clock,
    logger,
    telemetry,
  })
}

type Send<TTransaction> = (
  contract: MessageContract<unknown>,
  message: unknown,
  options?: TransactionalWriteOptions<TTransaction>,
) => Promise<SendReceipt>

function createSend<TTransaction>(options: ResolvedBusOptions<TTransaction>): Send<TTransaction> {
  const { storage, transport, handlers, sends, requireTransaction, strictPayloads } = options
  const writer = { requireTransaction, strictPayloads, ...sizeLimitOf(options), ...writerOf(options) }
  if (transport === undefined) {
    const contracts = handlers.map(({ contract }) => contract)
    const inbox = createInbox({ ...writer, store: storage.inbox, contracts })
    return async (contract, message, write) => {
      const { id, outcome } = await inbox.accept(contract, message, write)
      return { id, outcome: outcome === 'accepted' ? 'sent' : 'alreadySent' }
    }
  }
  const outbox = createOutbox({ ...writer, store: storage.outbox, contracts: sends })
  return async (contract, message, write) => {
    const { id, outcome } = await outbox.enqueue(contract, message, write)
    return { id, outcome: outcome === 'enqueued' ? 'sent' : 'alreadySent' }
  }
}

/** The parts that the others depend on, in start order. */
function connectionParts<TTransaction>(
  options: ResolvedBusOptions<TTransaction>,
  storageState: { isClosed: boolean },
): readonly HostedPart[] {
  const { storage, transport, migrate, clock, logger } = options
  const closeStorage = (): unknown => {
    storageState.isClosed = true
    return storage[Symbol.asyncDispose]?.()
  }
  const parts: HostedPart[] = [{ name: 'storage', stop: closeStorage, probe: () => probeStorage(storage) }]
  if (migrate && storage.schema !== undefined) {
    parts.push({
      name: 'schema',
      ...createSchemaPart(storage.schema, { clock, logger: isolateLogger(logger) }),
    })
  }
  if (storage.instances !== undefined)
    parts.push(
      createServicePart(storage.instances, profileOf(options), { clock, logger: isolateLogger(logger) }),
    )
  if (transport !== undefined)
    parts.push({ name: 'transport', stop: () => transport.close(), probe: () => transport.probe() })
  return parts
}

function profileOf<TTransaction>({ transport, source, handlers, sends }: ResolvedBusOptions<TTransaction>) {
  return {
    sources: source === undefined ? [] : [transport?.readerOf?.(source) ?? source],
    handles: handlers.map(({ contract }) => contract.name),
    sends: sends.map(({ name }) => name),
  }
}

/** Without notifications work is still found, by polling. */
async function probeStorage<TTransaction>({
  inbox,
}: BusStorage<TTransaction>): Promise<'degraded' | undefined> {
  await inbox.probe()
  return inbox.isWorkSignalDegraded() ? 'degraded' : undefined
}

/** Wraps a processor or an ingress as a part that the host starts, stops and probes. */
function partFor(
  name: string,
  part: { start(): unknown; stop(budget: StopBudget): unknown; probe(): unknown },
): HostedPart {
  return { name, start: () => part.start(), stop: (budget) => part.stop(budget), probe: () => part.probe() }
}

/** A processor with a `graceMs` keeps it and its `abortWaitMs`, instead of the share that the host would give it. */
function processorPart(
  name: keyof typeof stopShares,
  processor: Parameters<typeof partFor>[1],
  {
    graceMs,
    abortWaitMs = partDefaults.abortWaitMs,
  }: { readonly graceMs?: number; readonly abortWaitMs?: number } = {},
): HostedPart {
  const part = partFor(name, processor)
  if (graceMs === undefined) return { ...part, stopShare: stopShares[name] }
  return {
    ...part,
    stopBudgetMs: graceMs + abortWaitMs + releaseMs,
    stop: ({ budgetMs }) => processor.stop({ budgetMs, graceMs, abortWaitMs }),
  }
}

function relayOf<TTransaction>(options: ResolvedBusOptions<TTransaction>): readonly HostedPart[] {
  const { storage, transport, sends, routing, relay: more } = options
  if (transport === undefined || sends.length === 0) return []
  const relay = createOutboxProcessor({
    retention: partDefaults.retention,
    ...commonOf(options),
    ...more,
    store: storage.outbox,
    transport,
    ...(routing === undefined ? {} : { routing }),
  })
  return [processorPart('relay', relay, more)]
}

/** The worker and, if there is a source, the ingress. */
function handlingParts<TTransaction>(options: ResolvedBusOptions<TTransaction>): readonly HostedPart[] {
  const { storage, handlers, onError, worker: more } = options
  if (handlers.length === 0) return []
  // Report faults of the handlers before their contracts are read.
  createHandlerRegistry(handlers)
  const ignore = options.ingress?.ignore ?? options.ignore ?? []
  const ingress = ingressOf({ ...options, ignore })
  const builtIn: readonly AnyMessageHandler[] =
    ingress?.unreadableHandler === undefined ? [] : [ingress.unreadableHandler]
  const worker = createInboxProcessor({
    retention: partDefaults.retention,
    unknownContractWaitMs: partDefaults.unknownContractWaitMs,
    ignore,
    ...commonOf(options),
    ...(onError === undefined ? {} : { onError }),
    ...more,
    ...(more?.contracts === undefined
      ? {}
      : { contracts: more.contracts.concat(builtIn.map(({ contract }) => contract.name)) }),
    store: storage.inbox,
    handlers: [...handlers, ...builtIn],
  })
  return [
    processorPart('worker', worker, more),
    ...(ingress === undefined ? [] : [partFor('ingress', ingress)]),
  ]
}

function ingressOf<TTransaction>(options: ResolvedBusOptions<TTransaction>): Ingress | undefined {
  const { storage, transport, source, handlers, ignore = [], ingress: more } = options
  if (transport === undefined || source === undefined) return undefined
  const contracts = handlers.map(({ contract }) => contract)
  return createIngress({
    // Deduplicate by message id, so that a message that a relay publishes twice is accepted once, on any broker.
    identity: 'message',
    probe: () => storage.inbox.probe(),
    ...commonOf(options),
    ...sizeLimitOf(options),
    ...more,
    storeEverything: more?.storeEverything ?? more?.onDiscard === undefined,
    ignore,
    transport,
    source,
    contracts,
    inbox: createInbox({
      store: storage.inbox,
      contracts,
      allowUnknownContracts: true,
      ...writerOf(options),
    }),
  })
}

function sizeLimitOf<TTransaction>({ maxMessageBytes }: BusOptions<TTransaction>) {
  return maxMessageBytes === undefined ? {} : { maxMessageBytes }
}

/** Options passed to every writer. */
function writerOf<TTransaction>({ logger, telemetry }: BusOptions<TTransaction>) {
  return definedOptions<Pick<BusOptions<TTransaction>, 'logger' | 'telemetry'>>({ logger, telemetry })
}
