/* The handlers of a service with `visits`. In `a`, a visit leads to a note and to reminders, and each of those to a bill for `b`. */
import { defineContract, defineHandler, postpone } from '@litebus/core'
import type { BusContext, MessageContract } from '@litebus/core'
import type { Environment } from '../environment.ts'
import type { Release } from '../releases.ts'

export interface Visit {
  readonly label: string
  readonly customer: string
  /** How often its note sets the same timer, each time after it has fired. */
  readonly rounds?: number
  /** It also sets a timer that no history reaches. */
  readonly hasLongTimer?: true
}

export const dayMs = 86_400_000
export const visited = defineContract<Visit>({ name: 'visited', version: 1, stream: 'visits' })
export const reminded = defineContract<Visit>({ name: 'reminded', version: 1 })
const noted = defineContract<Visit>({ name: 'noted', version: 1 })
const billed = defineContract<Visit & { step: number }>({ name: 'billed', version: 1, receiver: 'b' })

/** The labels of the reminders and bills of a visit. */
export const billsOf = ({ label, rounds = 0 }: Visit): string[] =>
  Array.from({ length: rounds + 1 }, (_, round) => `${label} round ${String(round)}`)

export function visitPartsOf({ service, visits }: Release, { journal, world }: Environment) {
  if (visits === undefined) return { handlers: [], publishes: [], sends: [] }
  const { runs, receipts, restores } = journal.incidents
  const recording = <T extends Visit>(
    contract: MessageContract<T>,
    then?: (visit: Visit, context: BusContext) => Promise<unknown>,
    group?: string,
  ) =>
    defineHandler({
      contract,
      group: group ?? 'default',
      transactional: true,
      async handle(visit, context) {
        const { messageId, replayId, rerunId, transaction } = context
        const step = journal.step()
        runs.push({
          ...visit,
          step,
          handler: `${service}/${group ?? contract.name}`,
          messageId,
          isReplayed: replayId !== undefined,
          isRerun: rerunId !== undefined,
        })
        await world.writeRow(service, transaction, step)
        await then?.(visit, context)
      },
    })
  const remind = async (visit: Visit, key: string, afterMs: number, { schedule }: BusContext) => {
    const { label } = visit
    const { id } = await schedule(reminded, visit, { key, afterMs, headers: { label } })
    receipts.push({ step: journal.step(), label, id })
  }
  const sinceRestore = (list: readonly { step: number; label: string }[], label: string): boolean =>
    list.some((one) => one.label === label && one.step > (restores.at(-1)?.start ?? 0))
  const ofA = [
    recording(visited, async (visit, context) => {
      const { label } = visit
      await context.send(noted, visit, { sendKey: 'note', headers: { label } })
      await remind({ ...visit, label: `${label} round 0` }, `${label} first`, 500, context)
      if (visit.hasLongTimer) await remind(visit, `${label} long`, dayMs, context)
    }),
    defineHandler({
      contract: noted,
      async handle(visit, context) {
        const label = billsOf(visit).find((one, round) => round > 0 && !sinceRestore(runs, one))
        if (label === undefined) return undefined
        if (!sinceRestore(receipts, label)) await remind({ ...visit, label }, visit.label, 500, context)
        return postpone({ afterMs: 2000 })
      },
    }),
    // A repeated bill has another payload.
    recording(reminded, (visit, { send }) =>
      send(billed, { ...visit, step: journal.step() }, { sendKey: 'bill', headers: { label: visit.label } }),
    ),
  ]
  return {
    handlers: [
      ...(service === 'a' ? ofA : [recording(visited), recording(billed)]),
      ...(visits === 'archived' ? [recording(visited, undefined, 'archive')] : []),
    ],
    publishes: [visited],
    sends: [billed],
  }
}
