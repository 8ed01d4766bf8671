/* Changes a timer, a saga instance, a schedule or a subscription for an operator. */
import type { ActionNote, SagaKey, SagaRecord, ServiceChange } from '@litebus/core/adapter'
import { timerOfSaga } from '@litebus/core/internal'
import { operatorsReader } from '../admin/seen-messages.ts'
import { lockCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import type { OwnTransaction } from '../database/database.ts'
import { isKey, lockSaga, sagaOf, saveSaga } from '../sagas/saga-rows.ts'
import { binary, literal } from '../sql/literals.ts'
import { firingCell } from '../timers/fire.ts'
import { timerNameOf } from '../timers/timer-document.ts'
import { audit } from './actions.ts'
import { operate } from './change-messages.ts'
import { changeTimer, isSchedule, requestRun } from './pending-timers.ts'

type SagaEnd = Extract<ServiceChange, { action: 'endSaga' }>

function isSubscription({ contract, group }: Extract<ServiceChange, { action: 'unsubscribe' }>): string {
  return `contract = ${literal(contract)} AND grp = ${literal(group)} AND added_at IS NOT NULL`
}

function canEnd(record: SagaRecord | undefined, { freeKey = false }: SagaEnd): record is SagaRecord {
  return record?.status === 'running' || (freeKey && record?.status === 'aborted')
}

/** Whether the object of a change exists. */
export async function hasObject(context: Context, change: ServiceChange): Promise<boolean> {
  const { t } = context
  const read = operatorsReader(context)
  const exists = async (rows: string): Promise<boolean> =>
    (await read(`SELECT 1 FROM ${rows} LIMIT 1`)).length > 0
  switch (change.action) {
    case 'endSaga':
      return canEnd(
        sagaOf((await read(`SELECT doc FROM ${t.saga} WHERE ${isKey(change.instance)}`))[0]),
        change,
      )
    case 'runSchedule':
      return exists(`${t.schedule} WHERE ${isSchedule(change)}`)
    case 'unsubscribe':
      return exists(`${t.subscription} WHERE ${isSubscription(change)}`)
    case 'moveTimer':
    case 'cancelTimer': {
      const isOwn = `name = ${binary(timerNameOf(change.timer))}`
      return (
        (await exists(`${t.trigger} WHERE ${isOwn}`)) || exists(`${t.timer} WHERE ${isOwn} AND share > ''`)
      )
    }
  }
}

/** See `WorkStore.changeService`. */
export function changeService(context: Context, change: ServiceChange, note: ActionNote): Promise<boolean> {
  return operate(context, async ({ own, t }) => {
    const messageIds = await apply(context, own, change)
    if (messageIds !== undefined) audit(own, t, { ...note, action: change.action, axis: 'inbox', messageIds })
    return messageIds !== undefined
  })
}

/** Returns the ids of the messages of a change, or undefined if its object does not exist. */
async function apply(
  context: Context,
  own: OwnTransaction,
  change: ServiceChange,
): Promise<string[] | undefined> {
  const { t } = context
  switch (change.action) {
    case 'endSaga': {
      const record = await lockSaga(own.run, t, change.instance)
      if (!canEnd(record, change)) return undefined
      const progress = { ...record.progress, ...(change.freeKey === true && { isKeyFree: true as const }) }
      await saveSaga(context, own.run, { ...record, status: 'aborted', progress }, [])
      await cancelTimeouts(context, own, record)
      return []
    }
    case 'runSchedule':
      await lockCell(own.run, t, firingCell)
      return (await requestRun(context, own, isSchedule(change))) ? [] : undefined
    case 'unsubscribe': {
      const { affected } = await own.run(
        `UPDATE ${t.subscription} SET added_at = NULL WHERE ${isSubscription(change)}`,
      )
      return affected > 0 ? [] : undefined
    }
    case 'moveTimer':
    case 'cancelTimer': {
      const id = await changeTimer(context, own, timerNameOf(change.timer), (timer) =>
        'to' in change ? { ...timer, at: change.to.getTime() } : undefined,
      )
      return id === undefined ? undefined : [id]
    }
  }
}

/** Deletes the timers of a saga instance. */
export async function cancelTimeouts(
  context: Context,
  own: OwnTransaction,
  instance: SagaKey & Pick<SagaRecord, 'progress'>,
): Promise<void> {
  for (const timeout of Object.keys(instance.progress.timeouts))
    await changeTimer(context, own, timerNameOf(timerOfSaga(instance, timeout)), () => undefined)
}
