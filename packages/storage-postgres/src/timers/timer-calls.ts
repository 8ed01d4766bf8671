/* The statements that change timers. All values are sent as text, which every library passes on unchanged. */
import type { TimerReceipt } from '@litebus/core'
import type { NewTimer, TimerCall, TimerKey } from '@litebus/core/adapter'
import { assertStorable, isUuid } from '@litebus/core/internal'
import type { Names } from '../sql/names.ts'
import { textArray } from '../sql/statement.ts'
import { ms, timeOf } from '../sql/time-sql.ts'
import { evaluate, type GuardedText } from '../transaction/callers-transaction.ts'

const callArguments = '$1::text, $2::text, $3::text, $4::text::uuid, $5::text::boolean, $6::text::uuid[]'
const dueOf = (at: string, afterMs: string): string =>
  `coalesce(${timeOf(at)}, clock_timestamp() + ${ms(afterMs)})`

/** Cancels a timer. */
export function cancelSql(names: Names): GuardedText {
  return evaluate(
    `${names.fn('timer_change')}(${callArguments}, p_rerun_mark => $7::text::uuid, p_rerun_position => $8::text::bigint,
    p_sender_id => $9::text::uuid)`,
  )
}

/** The values of {@link cancelSql}. */
export function cancelValues(call: TimerKey & TimerCall): unknown[] {
  return [
    ...callValues(call),
    call.rerunMark?.id ?? null,
    call.rerunMark?.position.toString() ?? null,
    senderOf(call) ?? null,
  ]
}

/** Only a message with a UUID can be in the inbox. */
function senderOf({ senderId = '' }: TimerCall): string | undefined {
  return isUuid(senderId) ? senderId : undefined
}

function callValues(call: TimerKey & TimerCall): unknown[] {
  const { key, contractName, tenantId = '', callId, isSerialized = false, undoes = [] } = call
  return [key, contractName, tenantId, callId ?? null, String(isSerialized), textArray(undoes)]
}

/** Sets a timer. */
export function setSql(names: Names): GuardedText {
  return evaluate(`${names.fn('timer_change')}(${callArguments},
    ${dueOf('$7::text', '$8::text')}, $9::text::uuid, $10::text, decode($11::text, 'base64'),
    clock_timestamp() + ${ms('$12::text')}, $13::text::boolean, $14::text, $15::text::bigint, $16::text::boolean, $17::text,
    p_rerun_mark => $18::text::uuid, p_rerun_position => $19::text::bigint, p_sender_id => $20::text::uuid)`)
}

/** The values of {@link setSql}. */
export function setValues(timer: NewTimer): unknown[] {
  const { message, maxWaitMs, isUnique = false, series } = timer
  const { at, after, id, json, body } = encode(timer)
  const values = [
    at,
    after,
    id,
    json,
    body,
    maxWaitMs,
    isUnique,
    series?.recurrence,
    series?.tickAt,
    series?.skipsOverlap,
    timer.idSeed,
    timer.rerunMark?.id,
    timer.rerunMark?.position,
    senderOf(timer),
  ]
  return [...callValues({ ...message, ...timer }), ...values.map((value) => value?.toString() ?? null)]
}

/** Stores triggers in their order, and returns their answers, separated by commas. */
export function triggerSql(names: Names, { isAlone }: { readonly isAlone: boolean }): GuardedText {
  return evaluate(`array_to_string(array(select ${names.fn('timer_trigger')}(c.key, c.contract, c.tenant, c."callId", c."isSerialized",
      ${dueOf('c.at', 'c.after')}, c.id, c.json, decode(c.body, 'base64'),
      clock_timestamp() + ${ms('c."maxWaitMs"')}, c."isUnique", c."isJob", ${String(isAlone)}, true, c."idSeed", c."senderId")
    from json_to_recordset($1::text::json) c (key text, contract text, tenant text, "callId" uuid, "isSerialized" boolean, "at" float8,
      "after" float8, id uuid, "json" text, body text, "maxWaitMs" float8, "isUnique" boolean, "isJob" boolean, "idSeed" text, "senderId" uuid)), ',', 'scheduled')`)
}

/** The values of {@link triggerSql}. */
export function triggerValues(timers: readonly NewTimer[]): unknown[] {
  const calls = timers.map((timer) => {
    const { key, callId, isSerialized, maxWaitMs, isUnique = false, isJob, idSeed } = timer
    const { contractName: contract, tenantId: tenant = '' } = timer.message
    return {
      key,
      contract,
      tenant,
      callId,
      isSerialized,
      maxWaitMs,
      isUnique,
      isJob,
      idSeed,
      senderId: senderOf(timer),
      ...encode(timer),
    }
  })
  return [JSON.stringify(calls)]
}

/** Returns the outcome in the answer to a call, and reports a repeat, a join or a derived id. */
export function readAnswer(answer: string, timer: NewTimer): TimerReceipt['outcome'] {
  const [outcome, id, how] = answer.split(' ')
  const report = how === undefined ? timer.onRepeat : how === 'joined' ? timer.onJoin : timer.onDerive
  if (id !== undefined) report?.(id)
  return outcome as TimerReceipt['outcome']
}

function encode({ message, due }: NewTimer): {
  at?: number
  after?: number
  id: string
  json: string
  body: string
} {
  assertStorable([{ ...message, visibility: due }])
  const { body, ...rest } = message
  return {
    ...('at' in due ? { at: due.at.getTime() } : { after: due.afterMs }),
    id: rest.id,
    json: JSON.stringify(rest),
    body: Buffer.from(body).toString('base64'),
  }
}
