/* The ids of actions. Each is a cell, which retention deletes. */
import type { ActionClaims } from '@litebus/core/adapter'
import { controlRetentionMs, createActionClaims, type ClaimRecord } from '@litebus/core/internal'
import { operatorsReader } from '../admin/seen-messages.ts'
import { lockCell, saveCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import { binary, micros, nameOf } from '../sql/literals.ts'
import { parsed } from '../sql/rows.ts'

export function createClaims(context: Context): ActionClaims {
  const { t, maintenance, ready } = context
  const cellOf = (actionId: string): string => nameOf('action', actionId)
  const recordOf = (doc: unknown): ClaimRecord | undefined =>
    (doc as { claim?: ClaimRecord } | undefined)?.claim
  return createActionClaims({
    async read(actionId) {
      const [row] = await operatorsReader(context)(
        `SELECT doc FROM ${t.cell} WHERE name = ${binary(cellOf(actionId))}`,
      )
      return recordOf(parsed(row?.doc))
    },
    async change(actionId, rule) {
      await ready()
      return maintenance.transaction('record the id of an action', async ({ run, defer }) => {
        const { doc, now } = await lockCell(run, t, cellOf(actionId), { isTransient: true })
        const { next, answer } = rule(recordOf(doc), now / 1000)
        defer(saveCell(t, cellOf(actionId), { claim: next }, next ? now + micros(controlRetentionMs) : 0))
        return answer
      })
    },
  })
}
