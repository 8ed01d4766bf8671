import { createHash } from 'node:crypto'
import type { SharedChores } from '@litebus/core/adapter'
import { checkMs } from './notes.ts'
import { recountMs } from './published-stream.ts'

/** The instance that checks returns within `checkMs` and one tick of its loop. */
const holdMs = checkMs + recountMs + 1000

interface BrokerCheck {
  /** Equal for instances that check the same objects on the same broker. */
  readonly subject: () => Promise<unknown>
  /** Asks the broker. Rejects if it does not answer, so that another instance takes over. */
  readonly check: () => Promise<void>
  /** What this instance knows from its own checks. */
  readonly view: () => unknown
}

/**
 * Lets one instance ask the broker for all, since clouds limit management calls per account. Another one asks only if its
 * view differs from that instance's. The returned function resolves with the time until it is due again.
 */
export function shareCheck(
  chores: SharedChores,
  { subject, check, view }: BrokerCheck,
): () => Promise<number> {
  const holder = crypto.randomUUID()
  const claimOf = async () => ({ name: `topology ${digestOf(await subject())}`, holder, holdMs })
  return async () => {
    let checking: Promise<void> | undefined
    const checkOnce = (): Promise<void> => (checking ??= check())
    // Without the database, each instance keeps its own objects on the broker.
    const shared = await claimOf()
      .then((claim) => chores.run(claim, () => checkOnce().then(() => digestOf(view()))))
      .catch(() => undefined)
    if (shared?.value === digestOf(view())) return Math.min(checkMs, holdMs - shared.ageMs)
    await checkOnce()
    return checkMs
  }
}

function digestOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('base64url')
}
