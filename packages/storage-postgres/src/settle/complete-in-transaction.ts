import type { Lease, SettleResult } from '@litebus/core/adapter'
import type { Database, Run } from '../database/database.ts'
import { sqlStateOf } from '../errors/translate-error.ts'
import type { AxisNames } from '../sql/names.ts'
import { inlineText } from '../sql/statement.ts'
import { completeWith, type Commit, type CompletedWork } from '../transaction/complete-with.ts'
import { isMarked } from '../transaction/lent-transaction.ts'
import { endingsOf, hasEnding, recordEndings, runTimesOf } from './endings.ts'

/** Runs work and the completion of its messages in one transaction. */
export function completeInTransaction(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  leases: readonly Lease[],
  work: Pick<CompletedWork, 'work' | 'signal' | 'group' | 'mark'>,
): Promise<SettleResult> {
  const complete: CompletedWork['complete'] = async (run, commit, before) => {
    const endings = leases.some(hasEnding) ? await sendEndings(run, axis, leases) : ''
    return completeAndCommit(commit, axis, leases, { before, after: endings })
  }
  return completeWith(database, {
    ...work,
    doing: 'complete a message',
    complete,
    isShared: leases.length > 1,
  })
}

/**
 * Returns the statement that records results. They are sent ahead as a parameter, because the server logs the text of a
 * failed query. If they followed the completion, its rows would be locked while the server waits for this process.
 */
async function sendEndings(run: Run, axis: AxisNames, leases: readonly Lease[]): Promise<string> {
  await run("select set_config('litebus.endings', $1, true) is null", [endingsOf(leases)])
  return `${recordEndings(axis, "current_setting('litebus.endings')")}; `
}

/** Takes one round trip. A query of several statements cannot have parameters, so the values are part of its text. */
async function completeAndCommit(
  commit: Commit,
  axis: AxisNames,
  leases: readonly Lease[],
  { before, after }: { readonly before: string; readonly after: string },
): Promise<'applied' | 'lost' | 'ended'> {
  const sequences = leases.map(({ sequence }) => BigInt(sequence)).join(',')
  const generations = leases.map(({ generation }) => BigInt(generation)).join(',')
  const owner = inlineText(leases[0]?.owner ?? '')
  try {
    await commit(
      `${before}select ${axis.fn('complete')}('{${sequences}}', '{${generations}}', ${owner}, ${isMarked}, '${runTimesOf(leases)}'); ${after}`,
      'chained',
    )
    return 'applied'
  } catch (error) {
    const state = sqlStateOf(error)
    if (state === 'LB005') return 'ended'
    if (state === 'LB006') return 'lost'
    throw error
  }
}
