import { setTimeout as delay } from 'node:timers/promises'
import type pg from 'pg'

const limitMs = 300_000

/** Polls until an SQL condition holds. */
export function untilTrue(pool: pg.Pool, condition: string): Promise<void> {
  return until(
    condition,
    async () => (await pool.query<{ ok: boolean }>(`select ${condition} as ok`)).rows[0]?.ok === true,
  )
}

/** Counts the workflows whose function has returned. A query takes time from the engine, so none is made before the last of them. */
export class Returns {
  count = 0

  async reach(count: number): Promise<void> {
    await until(`${String(count)} workflows to return`, () => this.count >= count)
    this.count = 0
  }
}

async function until(expectation: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  const end = performance.now() + limitMs
  while (!(await holds())) {
    if (performance.now() > end) throw new Error(`expected ${expectation} within ${String(limitMs)} ms`)
    await delay(2)
  }
}
