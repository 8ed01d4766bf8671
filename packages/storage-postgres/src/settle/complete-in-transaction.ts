import type { Lease, SettleResult } from '@litebus/core/adapter'
import { completeWith, type CompletedWork } from '../database/complete-with.ts'
import { isMarked, type Database, type Run } from '../database/database.ts'
import { sqlStateOf } from '../database/translate-error.ts'
import type { AxisNames } from '../schema/names.ts'
import { endingsOf, hasEnding, recordEndings } from './endings.ts'

/** Runs work and the completion of its messages in one transaction. */
export function completeInTransaction(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  leases: readonly Lease[],
  work: Pick<CompletedWork, 'work' | 'signal' | 'group'>,
): Promise<SettleResult> {
  const complete: CompletedWork['complete'] = (run, commitSql) =>
    completeAndCommit(run, axis, leases, commitSql('chained'))
  return completeWith(database, {
    ...work,
    doing: 'complete a message',
    complete,
    isShared: leases.length > 1,
  })
}

/**
 * Takes one round trip. A query of two statements cannot have parameters, so the values are written as decimal and
 * hexadecimal digits, which need no escaping under any session setting.
 */
async function completeAndCommit(
  run: Run,
  axis: AxisNames,
  leases: readonly Lease[],
  commit: string,
): Promise<'applied' | 'lost' | 'ended'> {
  const sequences = leases.map(({ sequence }) => BigInt(sequence)).join(',')
  const generations = leases.map(({ generation }) => BigInt(generation)).join(',')
  const owner = inDigits(leases[0]?.owner ?? '')
  const endings = leases.some(hasEnding) ? `${recordEndings(axis, inDigits(endingsOf(leases)))}; ` : ''
  try {
    await run(
      `select ${axis.fn('complete')}('{${sequences}}', '{${generations}}', ${owner}, ${isMarked}); ${endings}${commit}`,
      [],
    )
    return 'applied'
  } catch (error) {
    const state = sqlStateOf(error)
    if (state === 'LB005') return 'ended'
    if (state === 'LB006') return 'lost'
    throw error
  }
}

function inDigits(text: string): string {
  return `convert_from(decode('${Buffer.from(text).toString('hex')}', 'hex'), 'UTF8')`
}
