/* The rules for rows that PostgreSQL leases by primary key. All other rules apply to them too. */
import type { Journal } from './journal.ts'

/** Nothing is claimed in a paused group. An instance reads its pauses at every second step of the clock, and a step can take five seconds. */
function* claims({ claims: batches, pauses, limits, isCalm }: Journal) {
  const known = isCalm && limits.size === 1 ? pauses : []
  for (const { group, startMs, labels } of batches)
    yield (
      known.some(
        (pause) => pause.group === group && startMs > pause.fromMs + 20_000 && startMs < pause.untilMs,
      ) && `${labels.join()} was claimed while ${group} was paused`
    )
}

/** A row whose claim got no answer is leased again without having used an attempt. */
function* unknownCommits({ lostClaims }: Journal) {
  for (const [id, attempt] of lostClaims)
    yield attempt !== 1 && `${id} continued with attempt ${String(attempt)}`
}

export const claimRules = { claims, unknownCommits }
