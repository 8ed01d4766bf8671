/* Compares what the senders have committed with what the handlers have done. It reads only the tables of the application. */
import { effectsOfLoan, type Transfer } from '../../fixtures/workers/bank.ts'
import type { Bank } from './bank.ts'

/** `unasked` are effects that no committed transaction has asked for, such as those of a rollback. */
export type Discrepancies = Record<'lost' | 'doubled' | 'unasked' | 'disordered', string[]>

export async function checkBooks({ query }: Bank): Promise<Discrepancies> {
  const found: Discrepancies = { lost: [], doubled: [], unasked: [], disordered: [] }
  function compare(wanted: readonly string[], done: readonly string[]): void {
    const [asked, seen] = [new Set(wanted), new Set<string>()]
    for (const what of done) {
      if (seen.has(what)) found.doubled.push(what)
      if (!asked.has(what)) found.unasked.push(what)
      seen.add(what)
    }
    found.lost.push(...[...asked].filter((what) => !seen.has(what)))
  }
  const texts = async (table: string): Promise<string[]> =>
    (await query<{ what: string }>('accounts', `SELECT what FROM ${table}`)).map(({ what }) => what)

  const transfers = await query<Transfer>('accounts', 'SELECT * FROM transfer')
  for (const table of ['booking', 'audit']) {
    const describe = ({ account, n, token }: Transfer): string =>
      `${table} ${String(n)} of account ${String(account)} (token ${String(token)})`
    const rows = await query<Transfer>('ledger', `SELECT * FROM ${table} ORDER BY seq`)
    const byAccount = Map.groupBy(rows, ({ account }) => account)
    // The audit begins during the round. From then on, it must have no gap.
    const firstOf = (account: number): number =>
      table === 'audit' ? (byAccount.get(account)?.[0]?.n ?? Infinity) : 1
    compare(transfers.filter(({ account, n }) => n >= firstOf(account)).map(describe), rows.map(describe))
    for (const own of byAccount.values())
      found.disordered.push(...own.filter(({ n }, index) => n < (own[index - 1]?.n ?? 0)).map(describe))
  }

  const loans = await query<{ token: number }>('accounts', 'SELECT token FROM loan')
  compare(
    [...(await texts('promise')), ...loans.flatMap(({ token }) => effectsOfLoan(token))],
    await texts('effect'),
  )

  // A unique job may serve several wishes, but a run has to follow the last one.
  const [{ wishes, seen, runs } = { wishes: 0, seen: 0, runs: 0 }] = await query<
    Record<'wishes' | 'seen' | 'runs', number>
  >(
    'accounts',
    'SELECT (SELECT COUNT(*) FROM wish) AS wishes, MAX(wishes) AS seen, COUNT(*) AS runs FROM tally',
  )
  if (seen < wishes) found.lost.push(`the recount after wish ${String(wishes)}`)
  if (runs > wishes) found.doubled.push(`${String(runs)} recounts for ${String(wishes)} wishes`)
  return found
}
