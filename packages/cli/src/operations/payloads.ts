import { pathToFileURL } from 'node:url'
import type { MessageContract } from '@litebus/core'
import { isEncrypted } from '@litebus/core/internal'
import type { MessageDetails, Operations, OperationsOptions } from '@litebus/operations'
import { parseJson } from '@litebus/operations/internal'
import { commandLine } from '../command-line.ts'
import { isObject } from '../contracts/document-node.ts'
import { redrive } from '../dead-letters/change.ts'
import { tellRefused } from '../dead-letters/plans.ts'
import { withoutBrokers } from '../settings.ts'
import { escaped, json as toJson, plain } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { lossOf } from './audit.ts'
import type { Invocation } from './invocation.ts'
import { selectionOf } from './near-match.ts'
import { readPayloadFile } from './payload-file.ts'
import { perform, type ActionOptions } from './perform.ts'
import { offersRedrive } from './remedies.ts'
import { axisOf, type SelectionOptions } from './selection.ts'
import { planAfterCorrection, stepRequestOf, type StepOptions } from './step-reruns.ts'
import { openOperations } from './options.ts'

interface CorrectOptions extends ActionOptions, StepOptions, Pick<SelectionOptions, 'outbox'> {
  readonly file: string
  readonly contracts?: string
  readonly redrive?: boolean
}

/** The one message that the argument names. */
export async function messageOf(invocation: Invocation<SelectionOptions>): Promise<MessageDetails> {
  const { operations, options, argument = '' } = invocation
  const { ids = [] } = await selectionOf(invocation)
  if (ids.length > 1)
    throw new UsageError(
      `expected one message ${argument}, found a copy in each of several groups: pass one of ${ids.join(', ')}`,
    )
  const details = await operations.message(axisOf(options), ids[0] ?? '')
  if (details !== undefined) return details
  throw new UsageError(
    `The ${axisOf(options)} has no message ${argument}: litebus find shows its id and place`,
  )
}

/** Prints a payload: JSON as it is stored, other formats in Base64. */
export async function payload(
  invocation: Invocation<SelectionOptions & { readonly original?: boolean }>,
): Promise<void> {
  const { operations, options, terminal, json, scope } = invocation
  const details = await messageOf(invocation)
  const { axis, id, state } = details.message
  const stored = await operations.payload(axis, id)
  if (stored === undefined)
    throw new UsageError(`expected a payload of ${id}, found that it was ${lossOf(details)}`)
  const bytes = options.original === true ? (stored.originalBody ?? stored.body) : stored.body
  if (stored.decryptionError !== undefined && isEncrypted(bytes))
    throw new UsageError(`${stored.decryptionError}. The keys come from --encryption`)
  // The text is not serialized again, which would round large numbers.
  const parsed = parseJson(bytes)
  const text = 'text' in parsed ? parsed.text : undefined
  const body = text ?? Buffer.from(bytes).toString('base64')
  if (json) {
    terminal.out(toJson({ body, encoding: text === undefined ? 'base64' : 'utf8' }))
    return
  }
  // JSON has tabs and line ends only between tokens, and other control characters only in strings.
  terminal.out(body.replaceAll('\r', '').replaceAll(/[^\t\n]+/gu, escaped))
  if (text === undefined) terminal.err('The payload is not JSON, and is shown in Base64.')
  const flags = {
    outbox: options.outbox,
    file: 'FILE',
    redrive: state === 'parked' && offersRedrive(details),
    reason: 'TEXT',
    ...scope,
  }
  if (state !== 'succeeded') terminal.err(`To replace it: ${commandLine('correct', id, flags)}`)
}

/** Replaces a payload, and redrives its dead letter on request. Returns whether both succeeded. */
export async function correct(invocation: Invocation<CorrectOptions>): Promise<boolean> {
  const { settings, options, terminal, json } = invocation
  const { axis, id, contractName, state } = (await messageOf(invocation)).message
  const body = await readPayloadFile(options.file)
  const operations = await withContract(invocation, contractName)
  const ofStep = stepRequestOf(options)
  if (ofStep === undefined && (options.send ?? options.sendNothing ?? options.renew) !== undefined)
    throw new UsageError(
      'expected --from-step with --send, --send-nothing or --renew, found none: name the first step to repeat',
    )
  const rerun = ofStep && (await planAfterCorrection(invocation, id, ofStep))
  const redrives = options.redrive === true && state === 'parked' && rerun === undefined
  // One confirmation covers both changes, so the warnings of the redrive have to precede it.
  if (redrives) {
    const plan = await operations.deadLetters.plan({ places: [axis], messageIds: [id] })
    for (const note of plan.notes) terminal.err(plain(note))
    tellRefused(plan, terminal)
  }
  const { count } = await perform({ ...invocation, operations }, { action: 'correct', axis, id, body })
  if (count > 0 && rerun && options.dryRun !== true) return rerun()
  if (count === 0 || !redrives || options.dryRun === true) return count > 0
  // With `--json`, the output stays one document.
  const output = json ? { ...terminal, out: terminal.err } : terminal
  const request = { ...options, place: [axis], message: [id], confirm: 1 }
  const command = { ...invocation, settings: withoutBrokers(settings), terminal: output, options: request }
  return redrive(command, `run dead-letters redrive --message ${id}`)
}

/** The operations API with the versions of a contract from `--contracts`. */
export async function withContract(
  invocation: Invocation<{ readonly contracts?: string }>,
  name: string,
  more: Partial<OperationsOptions> = {},
): Promise<Operations> {
  const contracts = await importContracts(invocation.options.contracts, name)
  return openOperations(invocation, { ...more, contracts })
}

/** The versions of a contract that a module exports, directly or in a list. */
async function importContracts(path: string | undefined, name: string): Promise<MessageContract<unknown>[]> {
  if (path === undefined) return []
  const exported = (await import(pathToFileURL(path).href).catch((error: unknown) => {
    throw new UsageError(`expected --contracts to be a module, found ${String(error)}`)
  })) as Readonly<Record<string, unknown>>
  const contracts = [...new Set(Object.values(exported).flat())].filter(
    (value): value is MessageContract<unknown> =>
      isObject(value) && 'version' in value && value['name'] === name,
  )
  if (contracts.length > 0) return contracts
  throw new UsageError(
    `expected ${path} to export the contract ${name}, found none: name the module that defines it`,
  )
}
