import { definedOptions } from '@litebus/core/internal'
import type { Erasure, ErasureCounts, ErasureResult } from '@litebus/operations'
import { sumOf, textFields } from '@litebus/operations/internal'
import { portionsOf } from '@litebus/processing/internal'
import { flagOf, tellDatabase } from '../catalog.ts'
import { planLine, quoted, type Flags } from '../command-line.ts'
import { confirmCount, approvalOf } from '../confirmation.ts'
import { json as toJson, plain, table } from '../terminal.ts'
import type { Invocation } from './invocation.ts'
import type { ActionOptions } from './perform.ts'
import { receiversOf } from './receivers.ts'
import { criteriaOf, flagsOf, type SelectionOptions } from './selection.ts'
import { tellUnmatched } from '../unmatched-ids.ts'
import { UsageError } from '../usage-error.ts'

type Options = ActionOptions & SelectionOptions & Pick<Erasure, 'cancelUnfinished' | 'followUps'>

/** Ids in one suggested command. */
const mostIds = 1000

const labels: Readonly<Record<keyof ErasureCounts, string>> = {
  finishedMessages: 'finished messages',
  deadLetters: 'dead letters',
  finishedSagas: 'finished sagas',
  unfinishedMessages: 'unfinished messages',
  timers: 'timers',
  unfinishedSagas: 'unfinished sagas',
  copiedResults: 'results in parents',
  remnants: 'remnants of retention',
}
const kinds = Object.keys(labels) as (keyof ErasureCounts)[]

/** Counts, confirms and erases. Returns false if content remains. */
export async function erase(invocation: Invocation<Options>): Promise<boolean> {
  const { operations, settings, terminal, json, options } = invocation
  const { followUps, cancelUnfinished, confirm, dryRun = false } = options
  const erasure = definedOptions<Erasure>({
    ...criteriaOf(options, terminal),
    cancelUnfinished,
    followUps,
  })
  const tableOf = ({ erased, remaining }: ErasureResult, title: string): string =>
    table(
      kinds,
      [
        { title: 'content', value: (kind) => labels[kind] },
        { title, value: (kind) => String(erased[kind] ?? 0) },
        { title: 'remaining', value: (kind) => String(remaining[kind] ?? 0) },
      ],
      terminal,
    )
  const approval = dryRun ? undefined : approvalOf(invocation)
  let result = await operations.previewErasure(erasure)
  if (!json) await tellDatabase(settings, terminal)
  // The number of remnants changes all the time, so a script could not confirm it. A result belongs to the row of its child.
  const count = sumOf(Object.values({ ...result.erased, remnants: 0, copiedResults: 0 }))
  terminal.err(
    `Rows to erase, without remnants: ${String(count)}. They cannot be restored, redriven or replayed.`,
  )
  if (count === 0 && result.isComplete) await tellNoMatch(invocation, erasure)
  const hasAllIds = tellUnmatched(await unknownIds(invocation, erasure), terminal)
  if (result.refusal !== undefined && !dryRun) {
    tellWarnings(invocation, result)
    tellRest(invocation, erasure, result)
    throw new UsageError(`${result.refusal}. Nothing was changed`)
  }
  if (result.refusal !== undefined) terminal.err(`It would be refused: ${result.refusal}.`)
  if (approval !== undefined) {
    if (confirm === undefined) terminal.err(tableOf(result, 'to erase'))
    if (confirm === undefined) tellWarnings(invocation, result)
    await confirmCount(invocation, count)
    result = await operations.erase(erasure, approval)
  }
  terminal.out(json ? toJson(result) : tableOf(result, dryRun ? 'to erase' : 'erased'))
  tellWarnings(invocation, result)
  tellRest(invocation, erasure, result)
  await tellReceivers(invocation, erasure, result)
  return hasAllIds && (dryRun || result.isComplete)
}

/** With `followUps`, an id is the start of a trail, and can be that of a message in another service. */
async function unknownIds(
  { operations }: Invocation<Options>,
  { ids = [], followUps = false }: Erasure,
): Promise<string[]> {
  const unknown: string[] = []
  for (const id of followUps ? [] : ids)
    if ((await operations.find(id, { by: ['id', 'sourceId'], limit: 1 })).items.length === 0) unknown.push(id)
  return unknown
}

/** Only a plan is suggested, since a wider selection can have workflows whose warnings the operator has not seen. */
function commandFor(erasure: Erasure, { reason, approver }: Options, scope: Flags): string {
  const flags = { 'follow-ups': erasure.followUps, 'cancel-unfinished': erasure.cancelUnfinished }
  return planLine('erase', undefined, { ...flagsOf(erasure), ...flags, approver, reason }, scope)
}

function tellWarnings({ terminal }: Invocation<Options>, { warnings = [] }: ErasureResult): void {
  for (const warning of warnings) terminal.err(`Warning: ${plain(warning)}`)
}

function tellRest(
  { terminal, options, scope }: Invocation<Options>,
  erasure: Erasure,
  result: ErasureResult,
): void {
  const { remaining, followUps, workflowsToCancel } = result
  if (followUps !== undefined)
    terminal.err('Copies, follow-ups or timers of the selection have content, which needs --follow-ups.')
  // Without its key, a workflow cannot run its cleanup.
  const cancelsFirst = workflowsToCancel !== undefined && erasure.encryptionKey === undefined
  if (cancelsFirst && workflowsToCancel.length > 0) {
    const { reason, approver } = options
    // An erasure covers all partitions.
    const everywhere = { ...scope, partition: undefined }
    terminal.err(
      `Cancel the unfinished workflows first, so that they can clean up:\n  ${planLine('cancel', undefined, { message: workflowsToCancel, approver, reason }, everywhere)}`,
    )
  }
  if (Object.keys(remaining).length === 0) return
  const isUnfinished =
    (remaining.unfinishedMessages ?? remaining.timers ?? remaining.unfinishedSagas) !== undefined
  const rest = {
    ...erasure,
    ...(followUps && { followUps: true }),
    ...(isUnfinished && !cancelsFirst && { cancelUnfinished: true }),
  }
  const when = cancelsFirst
    ? 'Erase again after the cleanup of its workflows; if that does not end, litebus doctor says why'
    : isUnfinished
      ? 'Erase again when its work has finished, or end that work without any cleanup'
      : remaining.copiedResults === undefined
        ? 'To erase it'
        : 'Erase again when the parents have finished'
  terminal.err(
    `Content remains. ${when}. Read this plan, and then repeat it without --dry-run:\n  ${commandFor(rest, options, scope)}`,
  )
}

async function tellReceivers(
  { terminal, options, scope, settings }: Invocation<Options>,
  erasure: Erasure,
  { published = [] }: ErasureResult,
): Promise<void> {
  if (published.length > 0)
    terminal.err(
      'Other services may have follow-ups that this selection does not find. Read the following plan for each receiver, including receivers that are not listed here, and then repeat it without --dry-run:',
    )
  for (const ids of portionsOf(published, mostIds)) {
    const sent = { ids, followUps: true, cancelUnfinished: erasure.cancelUnfinished }
    const known = await receiversOf(settings, ids)
    const receivers: Flags[] = known.map((service) => ({ ...scope, [flagOf(settings)]: undefined, service }))
    if (known.length === 0) receivers.push({ database: 'RECEIVER_URL', service: 'RECEIVER' })
    for (const receiver of receivers) terminal.err(`  ${commandFor(sent, options, receiver)}`)
  }
}

/** An erasure never guesses, but names the option under which `find` knows a value. */
async function tellNoMatch(
  { operations, terminal }: Invocation<Options>,
  { orderingKey, correlationId, tenant }: Erasure,
): Promise<void> {
  terminal.err('Warning: no content matches. Values are compared exactly, including spaces.')
  const given = { orderingKey, correlationId }
  const value = (orderingKey ?? correlationId ?? tenant)?.trim()
  if (!value) return
  for (const field of ['orderingKey', 'correlationId'] as const)
    if (given[field] !== value && (await operations.find(value, { by: [field], limit: 1 })).items.length > 0)
      terminal.err(`This has matches: --${textFields[field].parameter} ${quoted(value)}`)
}
