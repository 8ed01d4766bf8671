import type { NewSignal } from '@litebus/core/adapter'
import { claimedWakeUpsSetting } from '../schema/current/append-wake.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import { textArray, type Run } from '../sql/statement.ts'
import { storedGroup } from '../sql/stored-message.ts'
import { evaluate, HeldTransactionEnded, type GuardedText } from '../transaction/callers-transaction.ts'
import { runWithClaims, WrittenMessages } from '../transaction/commit-claims.ts'
import { lentBehind } from '../transaction/library-client.ts'
import { writeAlone } from '../transaction/write-alone.ts'
import type { JobParts } from './job-store.ts'

/** The expression that stores a signal. */
export function signalCall(axis: JobParts['axis']): string {
  return `${axis.fn('signal')}($1::text::uuid, $2::text, $3::text, $4::text, $5::text, $6::text, $7::text::integer, $8::text::bigint, $9::text::boolean,
    $10::text::text[], $11::text::boolean)`
}

/** Its parameters. */
export function signalValues(signal: NewSignal): (string | null)[] {
  const { jobId, jobKeys, jobName, tenantId = '', id, name, value, limits, keepIfFailed = false } = signal
  const terms = [limits.count, limits.bytes, keepIfFailed].map(String)
  return [
    jobKeys ? null : jobId,
    jobName,
    tenantId,
    id,
    name,
    value,
    ...terms,
    jobKeys ? textArray(jobKeys) : null,
    String(signal.isOptional === true),
  ]
}

/** The statement that stores a signal. It does not notify a group that is going to claim the woken job. */
function signalStatement(
  axis: JobParts['axis'],
  signal: NewSignal,
  claimingGroup?: string,
): [GuardedText, (string | null)[]] {
  const [call, values] = [signalCall(axis), signalValues(signal)]
  if (claimingGroup === undefined) return [evaluate(call), values]
  const setting = `set_config('${claimedWakeUpsSetting}', $${String(values.length + 1)}::text, true)`
  return [evaluate(`left(${setting}, 0) || ${call}`), [...values, `:${storedGroup(claimingGroup)}`]]
}

/** Stores a signal. If the store sends the commit, and a processor of this process has room, the commit also claims the woken job. */
export async function sendSignal(
  { database, axis, binding, lateCalls, ready, wake, claims }: JobParts,
  signal: Promise<NewSignal>,
  transaction: PostgresTransaction | undefined,
): Promise<string> {
  const doing = 'send a signal'
  const mayBeRepeat = (outcome: unknown): boolean => outcome !== 'sent'
  const alone = async (): Promise<string> => {
    const given = await signal
    await ready()
    const lock = JSON.stringify([given.jobId, given.jobKeys, given.tenantId])
    const written = new WrittenMessages()
    const group = written.addSignal(given, claims)
    const firstTry = { hasClaimed: false }
    const through =
      (run: Run): Run =>
      async (...statement) => {
        const rows = await runWithClaims(run, written.claim(), statement)
        firstTry.hasClaimed = rows[0]?.[0] != null
        return rows
      }
    const first = group === undefined ? group : { statement: signalStatement(axis, given, group), through }
    try {
      return await writeAlone(database, { doing, lock, mayBeRepeat, first }, signalStatement(axis, given))
    } finally {
      written.end()
      if (!firstTry.hasClaimed) wake()
    }
  }
  if (transaction === undefined) return alone()
  const held = lateCalls.hold(transaction, { doing, atOnce: false })
  try {
    const given = await signal
    await ready(held.run)
    const group = database
      .lentAs(lentBehind.get(transaction) ?? transaction)
      ?.written.addSignal(given, claims)
    return await held.write(...binding.guard(signalStatement(axis, given, group), [], 'callers'), {
      mayBeRepeat,
    })
  } catch (error) {
    if (!(error instanceof HeldTransactionEnded)) throw error
    return await lateCalls.finish(error, { doing, again: alone, subject: { place: 'signals' } })
  } finally {
    held.release()
  }
}
