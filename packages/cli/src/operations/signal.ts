import { createSignals } from '@litebus/operations'
import type { Invocation } from './invocation.ts'
import { operationsOptionsOf } from './options.ts'
import { messageOf, readPayloadFiles } from './payloads.ts'
import { performWith, type ActionOptions } from './perform.ts'
import type { SelectionOptions } from './selection.ts'

interface SignalOptions extends ActionOptions, SelectionOptions {
  readonly signal: string
  readonly signalVersion?: number
  readonly file: string
  readonly contracts?: string
  readonly keepIfFailed?: boolean
}

/** Sends a signal to a workflow that waits for it. Returns false if that wait already has one from an operator. */
export async function sendSignal(invocation: Invocation<SignalOptions>): Promise<boolean> {
  const { signal, signalVersion: version, keepIfFailed } = invocation.options
  const { body, contracts } = await readPayloadFiles(invocation.options, signal)
  const signals = createSignals({ ...(await operationsOptionsOf(invocation)), contracts })
  const request = { id: (await messageOf(invocation)).message.id, signal, version, body, keepIfFailed }
  const preview = signals.preview(request)
  const { count } = await performWith(invocation, 'signal', preview, async (approval) =>
    signals.act({ ...request, step: (await preview).step || undefined }, approval),
  )
  return count > 0
}
