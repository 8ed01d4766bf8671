/* What the processes of the sender and of the receiver have in common. */
import pg from 'pg'
import { usePackagesOf } from '../harness/other-checkout.ts'
import type { Case } from './cases.ts'
import type { Service, Setting, Side } from './side.ts'

/** The argument of a process, as JSON. */
export type Assignment = Case & Omit<Setting, 'pool'>

/** Begins or ends a turn of the case. */
export interface TurnRequest {
  readonly kind: 'begin' | 'end'
}

/** Loads only the code of the assigned side. The process then ends with its parent. */
export async function loadAssignment(): Promise<{
  readonly side: Side
  readonly setting: Setting
  readonly assignment: Assignment
}> {
  process.on('disconnect', () => process.exit())
  const assignment = JSON.parse(process.argv[2] ?? '') as Assignment
  if (assignment.checkout !== undefined) usePackagesOf(assignment.checkout)
  const pool = new pg.Pool({ connectionString: assignment.databaseUrl })
  if (assignment.side === 'litebus') (await import('@litebus/storage-postgres')).trackTransactions(pool)
  return { side: await sideOf(assignment), setting: { ...assignment, pool }, assignment }
}

/** Returns the handler of the requests that begin and end a turn. */
export function turnsOf({ poll }: Service): (request: TurnRequest) => Promise<void> {
  let stop: (() => Promise<void>) | undefined
  return async ({ kind }) => {
    await stop?.()
    stop = kind === 'begin' ? poll?.() : undefined
  }
}

async function sideOf(one: Case): Promise<Side> {
  switch (one.side) {
    case 'hand-made':
      return (await import('./hand-made-side.ts')).handMadeSide
    case 'library':
      return (await import('./library-side.ts')).librarySide
    case 'litebus':
      return (await import('./litebus-side.ts')).liteBusSide(one)
  }
}
