import { isLiteBusError } from '@litebus/core'
import type { SendRequest } from '@litebus/operations'
import type { Command } from 'commander'
import { unchanged } from '@litebus/operations/internal'
import { confirmCount, approvalOf } from '../confirmation.ts'
import { atLeast, seconds } from '../option-parsers.ts'
import { withSendingBus } from '../sending-bus.ts'
import { json as toJson, plain } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import type { Invocation } from './invocation.ts'
import { awaitJobs, printOutcomes } from './job-outcomes.ts'
import { readPayloadFile } from './payload-file.ts'
import { withContract } from './payloads.ts'
import { tellPlan, type ActionOptions } from './perform.ts'
import { inSentences, said } from '../words.ts'

interface SendOptions extends ActionOptions {
  readonly file?: string
  readonly contracts?: string
  readonly bus?: string
  readonly contractVersion?: number
  readonly tenant?: string
  readonly key?: string
  /** In seconds, as is `wait`. */
  readonly delay?: number
  readonly idempotencyKey?: string
  readonly wait?: number
}

/** Adds the options of `send`. */
export function sending(command: Command): Command {
  return command
    .option('--file <path>', 'read the payload from this file, or with - from standard input')
    .option('--contracts <module>', 'validate it with the contract that this module exports')
    .option('--bus <module>', 'validate and build it with the bus that this module exports')
    .addOption(atLeast(1, '--contract-version <n>', 'its version, by default the one that the service sends'))
    .option('--tenant <id>', 'its tenant')
    .option('--key <key>', 'its ordering key')
    .addOption(seconds('--delay <duration>', 'make it due after this time, such as 10m'))
    .option('--idempotency-key <key>', 'a repeat with this key creates no second job')
    .addOption(seconds('--wait [duration]', 'print its result, and wait this long for it').preset('1m'))
}

/** Stores one job. Returns false if `--wait` has not seen it succeed. */
export async function send(invocation: Invocation<SendOptions>): Promise<boolean> {
  const { options, args } = invocation
  const [contract = '', payload] = args
  const request: SendRequest = {
    contract,
    body: await readPayload(payload, options.file),
    version: options.contractVersion,
    tenant: options.tenant || undefined,
    orderingKey: options.key,
    afterMs: options.delay === undefined ? undefined : options.delay * 1000,
    idempotencyKey: options.idempotencyKey,
  }
  return withSendingBus(options.bus, async (ofBus) =>
    perform({ ...invocation, operations: await withContract(invocation, contract, ofBus) }, request),
  )
}

async function perform(invocation: Invocation<SendOptions>, request: SendRequest): Promise<boolean> {
  const { operations, options, terminal, json } = invocation
  const plan = await operations
    .preview({ action: 'send', ...request })
    .catch((error: unknown) => explainLostQuotes(error, request))
  const intent =
    plan.count === 0 ? 'No job would be stored, since it exists already.' : '1 job would be stored.'
  await tellPlan(invocation, plan)
  if (options.dryRun === true) {
    terminal.out(json ? toJson(inSentences(plan)) : intent)
    return true
  }
  if (plan.refusal !== undefined) throw new UsageError(unchanged(said(plan.refusal)))
  terminal.err(intent)
  const approval = approvalOf(invocation)
  // A script that repeats its send confirms 1 each time.
  const count = options.confirm === plan.count ? plan.count : 1
  await confirmCount(invocation, count)
  const result = await operations.act({ action: 'send', ...request, version: plan.version }, approval)
  for (const note of result.notes)
    if (!plan.notes.some(({ code }) => code === note.code)) terminal.err(plain(said(note)))
  terminal.err(result.count === 0 ? 'The job existed already, and keeps its payload.' : '1 job stored.')
  if (options.wait === undefined) {
    terminal.out(json ? toJson(inSentences(result)) : result.id)
    return true
  }
  // The id is printed first, since the wait may be interrupted.
  terminal[json ? 'err' : 'out'](result.id)
  const outcomes = await awaitJobs(operations, result.ids, options.wait * 1000)
  if (json) terminal.out(toJson({ ...inSentences(result), outcomes }))
  else printOutcomes(invocation, outcomes)
  return outcomes.every(({ state }) => state === 'succeeded')
}

async function readPayload(argument: string | undefined, file: string | undefined): Promise<Buffer | string> {
  if (file === undefined && argument !== undefined) return argument
  if (file === undefined || argument !== undefined)
    throw new UsageError(
      `expected the payload as an argument or in --file, found ${file === undefined ? 'neither: for a job without one, pass null' : 'both: keep one'}`,
    )
  return readPayloadFile(file === '-' ? undefined : file)
}

/** Windows shells, and others without outer quotes, remove the double quotes of an argument. */
function explainLostQuotes(error: unknown, { body }: SendRequest): never {
  const isUnquoted = typeof body === 'string' && !/["\u2018-\u201f]/u.test(body)
  if (!isUnquoted || !isLiteBusError(error) || error.reason !== 'jsonSyntax') throw error
  throw new UsageError(
    `${error.message}. The argument has no double quotes, so the shell may have removed them: put the payload into a file, and pass it with --file`,
  )
}
