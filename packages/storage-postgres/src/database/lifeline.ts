import type { Finding } from '@litebus/core/adapter'
import { fullPoolerRemedy, fullServerRemedy } from '../errors/translate-error.ts'
import type { ConnectionSource } from '../pool/own-connection.ts'
import { PoolGate } from '../pool/pool-gate.ts'
import type { Row } from '../sql/statement.ts'
import type { Database } from './database.ts'
import { hedge } from './hedge.ts'

/** Carries renewals and heartbeats past a pool or a pooler that has no free connection. */
export interface Lifeline {
  /** Runs statements that may be repeated, and that extend something by `validMs`. */
  readonly within: (validMs: number) => Database['run']
  /** The recent shortages of connections, for `doctor`. */
  readonly findings: () => Finding[]
}

const longestPoolWaitMs = 1000
const reportMs = 300_000

const fullPooler: Finding = {
  check: 'pooler',
  severity: 'warning',
  problem:
    'Statements have waited for a connection of the pool or of a pooler, while PostgreSQL answered on the listening connection.',
  remedy: `Behind a pooler, ${fullPoolerRemedy}. Otherwise raise max of the pool.`,
}
const fullServer: Finding = {
  check: 'pooler',
  severity: 'warning',
  problem: 'PostgreSQL has refused connections, so work has waited for the open ones.',
  remedy: `To avoid this, ${fullServerRemedy}.`,
}

/** `runDirectly` uses the listening connection, and returns undefined if there is none. */
export function createLifeline(
  database: Database,
  { pool, connectTimeoutMs, statementTimeoutMs }: ConnectionSource,
  runDirectly: (text: string, values: readonly unknown[]) => Promise<readonly Row[]> | undefined,
): Lifeline {
  const slowMs = Math.min(connectTimeoutMs, statementTimeoutMs) / 2
  let starvedAt: number | undefined
  const isRecent = (at = -Infinity): boolean => performance.now() - at < reportMs
  return {
    within: (validMs) => (doing, text, values) => {
      const pooled = database.run(doing, text, values)
      return hedge(pooled, Math.min(longestPoolWaitMs, validMs / 10, slowMs / 2), async () => {
        const rows = await runDirectly(text, values)?.catch(() => undefined)
        if (rows === undefined) return pooled
        const answeredAt = performance.now()
        void Promise.allSettled([pooled]).then(() => {
          if (performance.now() - answeredAt > slowMs) starvedAt = performance.now()
        })
        return rows
      })
    },
    findings() {
      if (isRecent(PoolGate.of(pool).refusal?.at)) return [fullServer]
      return isRecent(starvedAt) ? [fullPooler] : []
    },
  }
}
