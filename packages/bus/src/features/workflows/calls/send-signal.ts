import { randomUUID } from 'node:crypto'
import {
  ArgumentError,
  InvalidOperationError,
  type BusContext,
  type ContractWithInput,
  type HandlerContext,
  type MessageContract,
  type MessageSender,
  type Payload,
  type SignalByKeyOptions,
  type SignalOptions,
  type TraceContext,
  type WithKeyValues,
} from '@litebus/core'
import { optionFaults, type JobRecord, type NewSignal, type SignalOutcome } from '@litebus/core/adapter'
import {
  definedOptions,
  idOfSend,
  isUuid,
  liteBusNamespace,
  uuidV5,
  formsOf,
  withKeyTexts,
} from '@litebus/core/internal'
import { commitOf, createMessageWriter, toCaller, cipherOf, isUnfinished } from '@litebus/processing/internal'
import { pick } from '../../../plan/bus-options.ts'
import type { BusPlan } from '../../../plan/plan.ts'
import { isInAnyStore, missingTenant, withoutEmptyTenant } from '../../../send/missing-tenant.ts'
import type { Outgoing } from '../../../send/outgoing.ts'
import type { Send } from '../../../send/send.ts'
import { valueLimits } from '../../job-values.ts'
import type { ChildJobs } from '../scope/leased-job.ts'
import { isFromPlainStep } from '../../../send/plain-step.ts'

const maxSignals = 1000
const shape = {
  job: 'object',
  id: 'text?',
  idempotencyKey: 'text?',
  key: 'text?',
  tenantId: 'text?',
  transaction: 'any?',
  keepIfFailed: 'boolean?',
} as const

type Address<TTransaction> = SignalOptions<TTransaction> | SignalByKeyOptions<TTransaction>

/** The value of a signal in the store. `body` is in base64. */
export interface StoredSignal {
  readonly name: string
  readonly version: number
  readonly body: string
  /** The trace context of the signal's sender. */
  readonly trace?: TraceContext | undefined
}

type SendSignal<TTransaction> = (
  signal: MessageContract<unknown>,
  payload: unknown,
  options: Address<TTransaction>,
) => Promise<SignalOutcome>

/** `bus.sendSignal` as a function. `sender` is a bus, a `LiteBusService`, or the context of a handler or step. */
export function sendSignal<TTransaction, T, TInput = T>(
  sender: Pick<BusContext<TTransaction>, 'send'>,
  signal: MessageContract<T> | ContractWithInput<unknown, TInput>,
  payload: Payload<TInput>,
  options: WithKeyValues<SignalOptions<NoInfer<TTransaction>> | SignalByKeyOptions<NoInfer<TTransaction>>>,
): Promise<SignalOutcome> {
  const sending = async (): Promise<SignalOutcome> =>
    signalSenderOf<TTransaction>(sender)(signal, payload, withKeyTexts<Address<TTransaction>>(options))
  return toCaller(sending())
}

function signalSenderOf<TTransaction>(sender: object): SendSignal<TTransaction> {
  const source = (Object(sender) as { unwrap?: () => object }).unwrap?.() ?? sender
  const { sendSignal: send } = Object(source) as Partial<MessageSender<TTransaction>>
  if (send === undefined)
    throw new ArgumentError(
      'expected a bus, or the whole context of a handler or step, found another value; pass that first',
    )
  return send
}

/** One store of the bus, with its jobs. A partitioned storage has one such store per partition. */
interface StoreWithJobs<TTransaction> {
  readonly plan: BusPlan<TTransaction>
  readonly jobs: ChildJobs & {
    readonly keys: {
      storedKeys(contractName: string, key: string, transaction: unknown): Promise<readonly string[]>
    }
  }
}

/**
 * Creates the method `sendSignal` of a bus or of a handler's context. The method's argument
 * `from` is that context, or undefined for a bus. `stores` lists all stores of the bus.
 */
export function createSignalSender<TTransaction>(
  own: StoreWithJobs<TTransaction>,
  send: Send<TTransaction>,
  stores: () => readonly StoreWithJobs<TTransaction>[],
): (
  from: HandlerContext<TTransaction> | undefined,
  ...given: Parameters<SendSignal<TTransaction>>
) => Promise<SignalOutcome> {
  const encode = signalEncoder(own.plan)
  const write = async (
    outgoing: Outgoing<TTransaction>,
    address: Address<TTransaction>,
  ): Promise<SignalOutcome> => {
    const { plan, jobs } = stores().find((one) => one.plan.partition === outgoing.partition) ?? own
    const store = plan.storage.inbox.steps.workflows
    const transaction = plan.storage.transactionOf(outgoing.options)
    const inherited = (outgoing.options.from as Partial<HandlerContext> | undefined)?.transaction
    const isRequired = plan.options.requireTransaction && !isFromPlainStep(outgoing.options)
    if (transaction === undefined && (inherited !== undefined || isRequired))
      throw new InvalidOperationError(
        `expected a transaction of this storage for the signal${plan.options.requireTransaction ? ', as requireTransaction demands' : ''}, found none; pass { transaction }, or call sendSignal inside bus.transaction. Nothing was written`,
      )
    const encoded = encode(outgoing, address, transaction)
    const signal =
      address.id === undefined
        ? Promise.all([
            encoded,
            jobs.keys.storedKeys(address.job.name, address.idempotencyKey, transaction),
          ]).then(([one, jobKeys]) => ({ ...one, jobKeys }))
        : encoded
    // If `store.signal` below refuses the transaction, it throws without awaiting the promise `signal`. This
    // empty handler keeps a rejection of that promise from becoming an unhandled rejection.
    signal.catch(() => undefined)
    let outcome = await store.signal(signal, transaction)
    if (outcome === 'notFound' && address.id !== undefined) {
      // `address.id` comes from the receipt of the job's send. If the job was sent as a timer or with a
      // `uniqueKey`, its inbox row has a different id. So look up the id of the row, and try again with that
      // id.
      const job = await findJob(stores(), address)
      if (job === undefined) return outcome
      outcome = await store.signal(
        signal.then((one) => ({ ...one, jobId: job.id })),
        transaction,
      )
      if (outcome === 'notFound' && isUnfinished(job))
        throw await unreachable(stores(), job.id, (await signal).tenantId)
      if (outcome === 'notFound') return 'alreadyEnded'
    }
    if (outcome === 'notFound' && address.id === undefined && outgoing.options.tenantId === undefined) {
      const withTenant = (await signal).tenantId === undefined
      const { job, idempotencyKey } = address
      const keys = await jobs.keys.storedKeys(job.name, idempotencyKey, transaction)
      const others = stores().flatMap((one) => (one.plan === plan ? [] : one.plan))
      const hasKey = (one: typeof plan): Promise<boolean> =>
        one.storage.inbox.jobs.hasKey(job.name, keys, withTenant, one === plan ? transaction : undefined)
      if (await isInAnyStore(plan, others, hasKey)) throw missingTenant('job', job.name, withTenant)
    }
    if (outcome === 'sent' && address.id !== undefined) {
      const committed = transaction === undefined ? Promise.resolve() : commitOf(transaction)
      void committed?.then(() => {
        jobs.local.tell(address.id, 'signalled')
      })
    }
    if (outcome !== 'full') return outcome
    const { count, bytes } = (await signal).limits
    throw new InvalidOperationError(
      `The signal would take the job ${address.id ?? address.job.name} beyond its limit of ${String(count)} signals or ${String(bytes)} bytes. Send a new job for the rest, or use a saga. Nothing was written`,
    )
  }
  return async (from, contract, message, given) => {
    const address = definedOptions<typeof given>(Object(given) as typeof given)
    const faults = optionFaults('', withoutEmptyTenant(address), { shape })
    if (faults.length > 0) throw new ArgumentError(faults.join('; '))
    const names = ['id', 'idempotencyKey'].filter((name) => name in address)
    if (names.length !== 1)
      throw new ArgumentError(
        `expected id or idempotencyKey, found ${names.length > 1 ? 'both' : 'neither'}; name the job by one of them`,
      )
    own.jobs.expectJob(address.job)
    if (address.id !== undefined && !isUuid(address.id.toLowerCase())) return 'notFound'
    const id = address.id === undefined ? address.idempotencyKey : address.id.toLowerCase()
    const options = definedOptions<Outgoing<TTransaction>['options']>({
      from,
      tenantId: address.tenantId,
      transaction: address.transaction,
    })
    let outcome: SignalOutcome | undefined
    const receipt = await send.signal({ kind: 'send', contract, message, options }, async (outgoing) => {
      outcome = await write(outgoing, address.id === undefined ? address : { ...address, id })
      return { id, outcome: outcome === 'sent' ? outcome : 'alreadySent' }
    })
    return outcome ?? receipt.outcome
  }
}

async function findJob<TTransaction>(
  stores: readonly StoreWithJobs<TTransaction>[],
  { job, id }: SignalOptions<TTransaction>,
): Promise<JobRecord | undefined> {
  const found = await Promise.all(stores.map(async ({ jobs }) => (await jobs.read([id])).get(id)))
  return found.find((record) => record?.contractName === job.name)
}

/**
 * Returns the error for a job that exists but cannot get a signal: it has another tenant, or is a timer that
 * has not fired yet.
 */
async function unreachable<TTransaction>(
  stores: readonly StoreWithJobs<TTransaction>[],
  id: string,
  tenantId: string | undefined,
): Promise<Error> {
  const rows = await Promise.all(stores.map(({ plan }) => plan.storage.inbox.get(id)))
  return rows.some((row) => row !== undefined && (row.message.tenantId ?? '') !== (tenantId ?? ''))
    ? new ArgumentError(
        `expected the tenant of the job ${id}, found another or none; pass its tenantId. Nothing was written`,
      )
    : new InvalidOperationError(
        `The job ${id} is still a timer, and cannot take signals yet. Try again after it has fired. Nothing was written`,
      )
}

/**
 * Returns the function that encodes a signal for the store. It uses a message writer, so that the payload is
 * validated like the payload of a message.
 */
function signalEncoder<TTransaction>(plan: BusPlan<TTransaction>) {
  const { options, storage } = plan
  const store = signalStorer(plan)
  const writers = new WeakMap<object, ReturnType<typeof createMessageWriter<TTransaction>>>()
  return async (
    { contract, message, options: { from, tenantId = from?.tenantId } }: Outgoing<TTransaction>,
    address: Address<TTransaction>,
    transaction: unknown,
  ): Promise<NewSignal> => {
    const { job, id: jobId = '', key, keepIfFailed } = address
    const target = address.id === undefined ? [tenantId, address.idempotencyKey] : [jobId]
    const writer =
      writers.get(contract) ??
      createMessageWriter('inbox', {
        ...pick(options, 'maxMessageBytes', 'logger', 'telemetry'),
        store: storage.inbox,
        contracts: [contract],
      })
    writers.set(contract, writer)
    const { name, version } = contract
    const { body, trace } = await writer.prepare({ contract, message })
    const id =
      key === undefined
        ? from &&
          idOfSend({ from, contractName: name, body: formsOf(body).input, address: target, transaction })
        : uuidV5(liteBusNamespace, JSON.stringify(['signal', name, key]))
    const stored = await store({ contractName: name, contractVersion: version, body, trace, tenantId })
    return { ...stored, id: id ?? randomUUID(), jobId, jobName: job.name, tenantId, name, keepIfFailed }
  }
}

/** Returns the function that makes the stored value of a signal from a payload in clear text. */
export function signalStorer<TTransaction>({
  options,
}: BusPlan<TTransaction>): (message: {
  readonly contractName: string
  readonly contractVersion: number
  readonly body: Uint8Array
  readonly trace?: TraceContext | undefined
  readonly tenantId?: string | undefined
}) => Promise<Pick<NewSignal, 'value' | 'limits'>> {
  const cipher = cipherOf(options.encryption)
  const limits = { count: maxSignals, bytes: valueLimits(options).total }
  return async ({ contractName: name, contractVersion: version, body, trace, tenantId }) => {
    const stored: StoredSignal = {
      name,
      version,
      body: Buffer.from(body).toString('base64'),
      trace: trace && { traceparent: trace.traceparent },
    }
    const text = JSON.stringify(stored)
    return { value: (await cipher.keyFor(tenantId))?.encrypt('step', text) ?? text, limits }
  }
}
