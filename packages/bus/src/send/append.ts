import type { MessageContract, SendOptions } from '@litebus/core'
import { createMessageWriter, isolateTelemetry, type WriterOptions } from '@litebus/core/adapter'
import { copyForGroup, refuseMisspelt } from '@litebus/core/internal'
import { pick, type ResolvedBusOptions } from '../bus-options.ts'
import { distinct } from '../plan.ts'
import type { Write } from './steps.ts'
import { batchSlot, type RoundWriter, type Written } from './write-rounds.ts'

const ingressNames = {
  body: true,
  bodyIsValidated: true,
  keepsFirstBody: true,
  sourceId: true,
  replayId: true,
} as const

/** An error lists only the own properties, so the options for an ingress are accepted but not suggested. */
const optionNames: Record<keyof SendOptions<unknown>, true> = Object.assign(
  Object.create(ingressNames) as typeof ingressNames,
  {
    transaction: true,
    afterMs: true,
    at: true,
    visibility: true,
    orderingKey: true,
    priority: true,
    tenantId: true,
    messageId: true,
    idempotency: true,
    sendKey: true,
    uniqueKey: true,
    from: true,
    correlationId: true,
    causationId: true,
    headers: true,
    trace: true,
    topic: true,
  } as const,
)

/** Creates the end of the send pipeline: a writer encodes a message and appends it, alone or with the rest of its batch. */
export function createAppend<TTransaction>(
  axis: 'inbox' | 'outbox',
  bus: ResolvedBusOptions<TTransaction>,
  target: WriterOptions<TTransaction>,
): Write<TTransaction> {
  const writer = createMessageWriter(axis, {
    ...pick(
      bus,
      'requireTransaction',
      'strictPayloads',
      'maxMessageBytes',
      'encryption',
      'logger',
      'telemetry',
    ),
    ...target,
    contracts: distinct(target.contracts),
  })
  const write = writeThrough(writer, bus)
  const withhold: Write<TTransaction> = async (outgoing) => {
    const message = await writer.prepare(outgoing)
    const { contractName } = message
    const [group] = target.groupsOf?.(contractName) ?? []
    const { id } =
      group === undefined ? message : copyForGroup(message, group, target.lineageOf?.(contractName, group))
    return { id, outcome: 'alreadySent' }
  }
  return (outgoing) => (outgoing.isWithheld ? withhold : write)(outgoing)
}

/** Stores a message alone, or in a round of its batch. */
export interface SendWriter<TTransaction> extends RoundWriter {
  writeOne(
    contract: MessageContract<unknown>,
    message: unknown,
    options: SendOptions<TTransaction>,
  ): Promise<Written>
}

/** Makes a writer the end of the send pipeline. */
export function writeThrough<TTransaction>(
  writer: SendWriter<TTransaction>,
  bus: ResolvedBusOptions<TTransaction>,
): Write<TTransaction> {
  const telemetry = bus.telemetry && isolateTelemetry(bus.telemetry)
  return async function append(outgoing) {
    const { contract, message, options, [batchSlot]: slot } = outgoing
    refuseMisspelt(outgoing.kind, options, optionNames)
    // A batch is written outside of the span that middleware has started for this message.
    const trace = slot && (options.trace ?? telemetry?.currentTrace?.())
    const { receipt, status } = await (slot === undefined
      ? writer.writeOne(contract, message, options)
      : slot(writer, { ...outgoing, options: { ...options, ...(trace && { trace }) } }, bus.clock))
    return { id: receipt.id, outcome: status === 'inserted' ? 'sent' : 'alreadySent' }
  }
}
