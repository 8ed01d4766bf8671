/* Adds claims to the statement that commits their rows. A claim that fails must not fail that write. */
import type { NewMessage } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import { endsConnection, sqlStateOf } from '../errors/translate-error.ts'
import { inlineText, type Row, type Run } from '../sql/statement.ts'

/** A call of the function `claim`, for which a processor keeps slots. */
export interface Claim {
  /** The SQL expression. `bind` returns the SQL of a value of type `text`. */
  sql(bind: (value: string | null) => string): string
  /** Has to be called once, after the transaction has ended. `refused`: the transaction has committed without the claim. */
  end(outcome: { readonly answer: string } | 'refused' | 'rolledBack' | 'unknown'): void
}

/** The part of `GroupClaims` that a writer uses. */
interface Claimer {
  accepts(messages: readonly NewMessage[]): boolean
  ofWritten(messages: readonly NewMessage[]): Claim | undefined
  notify(): void
}

/** The messages that one transaction of the store writes without a notification, because its commit is to claim them. */
export class WrittenMessages {
  /** Undefined once a message of the group was declined: one poll then takes them all. */
  readonly #groups = new Map<Claimer, readonly NewMessage[] | undefined>()

  /** Adds all messages of one statement, or returns false. `claimers` has the groups that this process polls. */
  add(messages: readonly NewMessage[], claimers: ReadonlyMap<string, Claimer>): boolean {
    const groups = [...Map.groupBy(messages, ({ group = defaultGroup }) => claimers.get(group))]
    const accepted = groups.flatMap(([claimer, added]) => {
      const earlier = claimer && (this.#groups.has(claimer) ? this.#groups.get(claimer) : [])
      const all = earlier?.concat(added)
      return all !== undefined && claimer?.accepts(all) === true ? [[claimer, all] as const] : []
    })
    if (accepted.length < groups.length) {
      for (const [claimer] of groups)
        if (claimer && this.#groups.has(claimer)) this.#groups.set(claimer, undefined)
      return false
    }
    for (const [claimer, all] of accepted) this.#groups.set(claimer, all)
    return messages.length > 0
  }

  /** Starts the claims that are still possible. The commit has to follow at once. */
  claim(): readonly Claim[] {
    return [...this.#groups].flatMap(([claimer, messages]) => {
      const claim = messages && claimer.ofWritten(messages)
      if (claim !== undefined) this.#groups.delete(claimer)
      return claim ?? []
    })
  }

  /** Notifies the groups without a claim. Call it after any end of the transaction, since its user may have committed it. */
  end(): void {
    for (const claimer of this.#groups.keys()) claimer.notify()
    this.#groups.clear()
  }
}

type Statement = readonly [text: string, values: readonly unknown[]]

/** Runs a `select` of one column in a transaction of its own, with the claims as further columns. */
export function runWithClaims(
  run: Run,
  claims: readonly Claim[],
  [text, values]: Statement,
): Promise<readonly Row[]> {
  const all = [...values]
  const columns = claims.map((claim) => claim.sql((value) => `$${String(all.push(value))}::text`))
  return conclude(claims, run([text, ...columns].join(', '), all), (error) => {
    // The write itself has failed. Repeating it would double a timeout, or undo a cancellation.
    const { where = '' } = ((error as Error).cause ?? error) as { readonly where?: string }
    if (where.includes('box_append')) throw error
    return run(text, values)
  })
}

/** Sends `before`, the claims and `commit` in one round trip. Such a query cannot have parameters. */
export async function commitWithClaims(
  run: Run,
  claims: readonly Claim[],
  { before, commit }: { readonly before: string; readonly commit: string },
): Promise<void> {
  if (claims.length === 0) {
    await run(before + commit, [])
    return
  }
  const columns = claims.map((claim) => claim.sql((value) => (value === null ? 'null' : inlineText(value))))
  const sent = run(`${before}savepoint litebus_claim; select null, ${columns.join(', ')}; ${commit}`, [])
  await conclude(claims, sent, async (error) => {
    // The savepoint exists only if the claim has failed, and not a statement before it or the commit.
    await run('rollback to litebus_claim', []).catch(() => {
      throw error
    })
    return run(commit, [])
  })
}

async function conclude(
  claims: readonly Claim[],
  sent: Promise<readonly Row[]>,
  withoutClaims: (error: unknown) => Promise<readonly Row[]>,
): Promise<readonly Row[]> {
  let answers: Row | undefined
  let failure: 'refused' | 'rolledBack' | 'unknown' = 'unknown'
  try {
    const rows = await sent
    answers = rows[0]?.slice(1)
    return rows
  } catch (error) {
    const state = sqlStateOf(error) ?? sqlStateOf((error as Error).cause)
    if (state === undefined || endsConnection(state)) throw error
    failure = 'rolledBack'
    const rows = await withoutClaims(error)
    failure = 'refused'
    return rows
  } finally {
    for (const [at, claim] of claims.entries()) {
      const answer = answers?.[at]
      claim.end(answer == null ? failure : { answer })
    }
  }
}
