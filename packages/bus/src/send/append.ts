import { createMessageWriter, isolateTelemetry, type WriterOptions } from '@litebus/core/adapter'
import { pick, type ResolvedBusOptions } from '../bus-options.ts'
import { distinct } from '../plan.ts'
import type { Write } from './steps.ts'
import { batchSlot } from './write-rounds.ts'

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
  const telemetry = bus.telemetry && isolateTelemetry(bus.telemetry)
  return async function append(outgoing) {
    const { contract, message, options, [batchSlot]: slot } = outgoing
    // A batch is written outside of the span that middleware has started for this message.
    const trace = slot && (options.trace ?? telemetry?.currentTrace?.())
    const { receipt, status } = await (slot === undefined
      ? writer.writeOne(contract, message, options)
      : slot(writer, { ...outgoing, options: { ...options, ...(trace && { trace }) } }, bus.clock))
    return { id: receipt.id, outcome: status === 'inserted' ? 'sent' : 'alreadySent' }
  }
}
