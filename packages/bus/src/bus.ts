import { type MessageContract, type TransactionalWriteOptions } from '@litebus/core'
import { definedOptions, isolateLogger, toCaller } from '@litebus/core/adapter'
import { createHost, type Host, type HostedPart, type StopBudget } from '@litebus/host'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createIngress } from '@litebus/ingress'
import { createOutbox, createOutboxProcessor } from '@litebus/outbox'
import {
  partDefaults,
  readBusOptions,
  type BusOptions,
  type BusStorage,
  type ResolvedBusOptions,
} from './bus-options.ts'
import { createSchemaPart } from './schema-part.ts'

/** Stop budget shared by the parts that have no `graceMs` of their own. */
const sharedStopMs = 25_000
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
  send<T>(
    contract: MessageContract<T>,
    message: T,
    options?: TransactionalWriteOptions<TTransaction>,
  ): Promise<SendReceipt>
}

/**
 * Puts inbox, outbox, ingress and host together for a service that handles messages, sends them, or both. Without a
 * transport, sent messages go to its own handlers.
 *
 * @throws OptionsError naming every fault.
 */
export function createBus<TTransaction>(given: BusOptions<TTransaction>): Bus<TTransaction> {
  const options = readBusOptions(given)
  const { clock, logger } = options
  const parts = partsOf(options)
  const shutdownBudgetMs = parts.reduce((sum, { stopBudgetMs = 0 }) => sum + stopBudgetMs, sharedStopMs)
  const host = createHost({ parts, shutdownBudgetMs, clock, logger })
  const send = createSend(options)
  return { ...host, send: (contract, message, write) => toCaller(send(contract, message, write)) }
}

/** Options passed to every part. */
function commonOf<TTransaction>({ clock, logger, telemetry }: BusOptions<TTransaction>) {
  return definedOptions<Pick<BusOptions<TTransaction>, 'clock' | 'logger' | 'telemetry'>>({
    clock,
    logger,
    telemetry,
  })
}

function createSend<TTransaction>(options: ResolvedBusOptions<TTransaction>): Bus<TTransaction>['send'] {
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

/** The parts in start order: dependencies first. */
function partsOf<TTransaction>(options: ResolvedBusOptions<TTransaction>): readonly HostedPart[] {
  const { storage, transport, migrate, clock, logger } = options
  const parts: HostedPart[] = [
    { name: 'storage', stop: () => storage[Symbol.asyncDispose]?.(), probe: () => probeStorage(storage) },
  ]
  if (migrate && storage.schema !== undefined) {
    parts.push({
      name: 'schema',
      ...createSchemaPart(storage.schema, { clock, logger: isolateLogger(logger) }),
    })
  }
  if (transport !== undefined)
    parts.push({ name: 'transport', stop: () => transport.close(), probe: () => transport.probe() })
  return [...parts, ...relayOf(options), ...workerOf(options)]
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
  name: string,
  processor: Parameters<typeof partFor>[1],
  {
    graceMs,
    abortWaitMs = partDefaults.abortWaitMs,
  }: { readonly graceMs?: number; readonly abortWaitMs?: number } = {},
): HostedPart {
  const part = partFor(name, processor)
  if (graceMs === undefined) return part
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

function workerOf<TTransaction>(options: ResolvedBusOptions<TTransaction>): readonly HostedPart[] {
  const { storage, transport, source, handlers, onError, worker: more } = options
  if (handlers.length === 0) return []
  const worker = createInboxProcessor({
    retention: partDefaults.retention,
    ...commonOf(options),
    ...(onError === undefined ? {} : { onError }),
    ...more,
    store: storage.inbox,
    handlers,
  })
  const parts = [processorPart('worker', worker, more)]
  if (transport === undefined || source === undefined) return parts
  const contracts = handlers.map(({ contract }) => contract)
  const ingress = createIngress({
    // Deduplicate by message id, so that a message that a relay publishes twice is accepted once, on any broker.
    identity: 'message',
    probe: () => storage.inbox.probe(),
    ...commonOf(options),
    ...sizeLimitOf(options),
    ...options.ingress,
    transport,
    source,
    contracts,
    inbox: createInbox({ store: storage.inbox, contracts, ...writerOf(options) }),
  })
  return [...parts, partFor('ingress', ingress)]
}

function sizeLimitOf<TTransaction>({ maxMessageBytes }: BusOptions<TTransaction>) {
  return maxMessageBytes === undefined ? {} : { maxMessageBytes }
}

/** Options passed to every writer. */
function writerOf<TTransaction>({ logger, telemetry }: BusOptions<TTransaction>) {
  return definedOptions<Pick<BusOptions<TTransaction>, 'logger' | 'telemetry'>>({ logger, telemetry })
}
