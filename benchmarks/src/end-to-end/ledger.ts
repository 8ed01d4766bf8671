import { eventually } from '@litebus/integration-tests/services'
import pg from 'pg'

/** The tables of the application. They have no unique index, so that a repeated effect shows. */
export interface Ledger {
  /** Fails unless every order has exactly one invoice. It allows a moment for the last commits. */
  check(orders: number): Promise<void>
  /** Does now what autovacuum would otherwise do during a later measurement. */
  vacuum(): Promise<void>
}

export async function createLedger(scope: AsyncDisposableStack, url: string, label: string): Promise<Ledger> {
  const client = scope.adopt(new pg.Client(url), (own) => own.end())
  await client.connect()
  await client.query('create table orders (id int not null); create table invoices (id int not null)')
  const probe = async (orders: number): Promise<void> => {
    const { rows } = await client.query<{ correct: number; wrong: number }>(
      `select count(*) filter (where is_correct)::int as correct, count(*) filter (where not is_correct)::int as wrong
      from (
        select count(*) = 2 and count(distinct kind) = 2 as is_correct
        from (select id, 'order' as kind from orders union all select id, 'invoice' from invoices) entries
        group by id
      ) ids`,
    )
    if (rows[0]?.correct !== orders || rows[0].wrong > 0) throw new Error(JSON.stringify(rows[0]))
  }
  return {
    check: (orders) =>
      eventually(() => probe(orders), {
        expectation: `exactly one invoice for each of the ${String(orders)} orders of "${label}"`,
        timeoutMs: 10_000,
      }),
    async vacuum() {
      await client.query('vacuum analyze')
    },
  }
}
