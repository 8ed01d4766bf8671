import { definedOptions } from '@litebus/core/adapter'
import type { Erasure, ErasureCounts, ErasureResult } from '@litebus/operations'
import { sessionOf } from '../catalog.ts'
import { confirmCount } from '../confirmation.ts'
import { tellDatabase } from '../dead-letters/plans.ts'
import { json as toJson, table } from '../terminal.ts'
import type { Invocation } from './invocation.ts'
import { approvalOf, type ActionOptions } from './perform.ts'

type Options = ActionOptions & Omit<Erasure, 'orderingKey'> & { readonly key?: string }

const labels: Readonly<Record<keyof ErasureCounts, string>> = {
  finishedMessages: 'finished messages',
  deadLetters: 'dead letters',
  finishedSagas: 'finished sagas',
  unfinishedMessages: 'unfinished messages',
  timers: 'timers',
  unfinishedSagas: 'unfinished sagas',
  remnants: 'remnants of retention',
}
const kinds = Object.keys(labels) as (keyof ErasureCounts)[]

/** Counts, confirms and erases. Returns false if content remains. */
export async function erase(invocation: Invocation<Options>): Promise<boolean> {
  const { operations, settings, terminal, json, options } = invocation
  const { tenant, key: orderingKey, correlationId, cancelUnfinished, confirm, dryRun = false } = options
  const erasure = definedOptions<Erasure>({ tenant, orderingKey, correlationId, cancelUnfinished })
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
  if (!json)
    tellDatabase({ address: (await sessionOf(settings.database ?? ''))?.address }, settings, terminal)
  // The number of remnants changes all the time, so a script could not confirm it.
  const count = Object.values({ ...result.erased, remnants: 0 }).reduce((sum, one) => sum + one)
  terminal.err(
    `Rows to erase, without remnants: ${String(count)}. They cannot be restored, redriven or replayed.`,
  )
  if (approval !== undefined) {
    if (confirm === undefined) terminal.err(tableOf(result, 'to erase'))
    await confirmCount(terminal, { count, confirm, purpose: 'confirm' })
    result = await operations.erase(erasure, approval)
  }
  terminal.out(json ? toJson(result) : tableOf(result, dryRun ? 'to erase' : 'erased'))
  if (!result.isComplete)
    terminal.err(
      `Content remains. Erase again when its work has finished${cancelUnfinished ? '' : ', or add --cancel-unfinished'}.`,
    )
  return dryRun || result.isComplete
}
