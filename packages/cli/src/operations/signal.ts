import { isPadded } from '@litebus/operations/internal'
import { plain } from '../terminal.ts'
import type { Invocation } from './invocation.ts'
import { selectionOf } from './near-match.ts'
import { readPayloadFile } from './payload-file.ts'
import { messageOf, withContract } from './payloads.ts'
import { perform, type ActionOptions } from './perform.ts'
import { criteriaOf, type SelectionOptions } from './selection.ts'

interface SignalOptions extends ActionOptions, SelectionOptions {
  readonly signal: string
  readonly signalVersion?: number
  readonly file: string
  readonly contracts?: string
  readonly keepIfFailed?: boolean
}

/**
 * Sends a signal to the selected workflows that wait for it. A lone id has to be such a workflow. Returns false if some of the plan
 * are left, or their wait already has a signal from an operator.
 */
export async function sendSignal(invocation: Invocation<SignalOptions>): Promise<boolean> {
  const { options, args, terminal } = invocation
  const { signal, signalVersion: version, keepIfFailed } = options
  for (const name of ['tenant', 'key'] as const)
    if (isPadded(options[name] ?? ''))
      terminal.err(
        plain(`Warning: --${name} ${JSON.stringify(options[name])} begins or ends with white space.`),
      )
  const body = await readPayloadFile(options.file)
  const operations = await withContract(invocation, signal)
  const isLoneId =
    args.length === 1 && Object.keys(criteriaOf(options, { ...terminal, err: () => undefined })).length === 0
  const request = {
    ...(isLoneId ? { id: (await messageOf(invocation)).message.id } : await selectionOf(invocation)),
    ...{ action: 'signal' as const, signal, version, body, keepIfFailed },
  }
  // By the time of the confirmation, the workflow may wait for the same signal in a later step.
  const { plan, count, hasAllIds } = await perform({ ...invocation, operations }, request, ({ step }) =>
    isLoneId && step ? { ...request, step } : request,
  )
  return hasAllIds && (options.dryRun === true || count >= plan.count)
}
