import type { TopicIdentity } from '../topic-identity.ts'
import type { RecordRetry } from './partition-progress.ts'

/** Most retries that one commit carries: the broker takes 4096 bytes of metadata by default. */
const maxRetries = 40

/** Metadata stored with a committed offset. */
export interface CommitFacts {
  /** Retries of records that are not finished, by offset. */
  readonly retries: ReadonlyMap<bigint, RecordRetry>
  /** Records before this offset may be stored under their delivery ids, which earlier versions used as identity. */
  readonly formerUntil: bigint
  /** The topic that the offset belongs to; undefined if unknown. */
  readonly log?: TopicIdentity | undefined
}

/** Serializes commit metadata. Retries with the lowest offsets take priority. */
export function writeCommitMetadata({ retries, formerUntil, log }: CommitFacts): string {
  const entries = [...retries]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .slice(0, maxRetries)
    .map(([offset, { attempt, firstFailureAtMs }]) => [String(offset), attempt, firstFailureAtMs ?? 0])
  return JSON.stringify({
    litebus: 1,
    retries: entries,
    formerUntil: String(formerUntil),
    log: log?.id,
    cluster: log?.cluster,
  })
}

/** Parses commit metadata and never throws. Metadata from another program or an earlier version yields no retries. */
export function readCommitMetadata(text: string | null | undefined): Partial<CommitFacts> & {
  readonly retries: CommitFacts['retries']
} {
  const written = contentOf(text)
  const retries = new Map<bigint, RecordRetry>()
  for (const entry of listOf(written['retries'])) {
    const [offset, attempt, firstFailureAtMs] = entry
    if (!isOffset(offset) || !isCount(attempt)) continue
    retries.set(BigInt(offset), {
      attempt,
      ...(isCount(firstFailureAtMs) && firstFailureAtMs > 0 ? { firstFailureAtMs } : {}),
    })
  }
  const { formerUntil, log, cluster } = written
  return {
    retries,
    ...(isOffset(formerUntil) ? { formerUntil: BigInt(formerUntil) } : {}),
    ...(typeof log === 'string'
      ? { log: { id: log, cluster: typeof cluster === 'string' ? cluster : undefined } }
      : {}),
  }
}

function contentOf(text: string | null | undefined): Readonly<Record<string, unknown>> {
  if (text === null || text === undefined || !text.startsWith('{"litebus":1,')) return {}
  try {
    // Confluent's client appends a NUL, and reads past the end of metadata without one. No value contains a brace.
    return JSON.parse(text.slice(0, text.indexOf('}') + 1)) as Readonly<Record<string, unknown>>
  } catch {
    return {}
  }
}

function listOf(retries: unknown): readonly (readonly unknown[])[] {
  if (!Array.isArray(retries)) return []
  return retries.filter((entry): entry is readonly unknown[] => Array.isArray(entry)).slice(0, maxRetries)
}

function isOffset(value: unknown): value is string {
  return typeof value === 'string' && /^\d{1,19}$/u.test(value)
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0
}
