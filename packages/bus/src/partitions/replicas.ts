/* What concerns the whole service is kept in every partition, so that publishing depends on no single one. */
import { StoreUnavailableError, type Clock } from '@litebus/core'
import { type StreamNotes, withTimeoutOr } from '@litebus/core/adapter'

/** How long the first answer waits for the others. */
const patienceMs = 1000

/** Calls all replicas, and returns the answers that came in time. Rejects only if all fail. */
export type AskReplicas<TReplica> = <T>(call: (replica: TReplica) => Promise<T>) => Promise<T[]>

/** A replica that is late with an answer is left out until that call ends. */
export function createReplicas<TReplica>(replicas: readonly TReplica[], clock: Clock): AskReplicas<TReplica> {
  const late = new Set<TReplica>()
  return async <T>(call: (replica: TReplica) => Promise<T>) => {
    const answers: T[] = []
    const pending = new Set(replicas.filter((replica) => !late.has(replica)))
    const calls = [...pending].map(async (replica) => {
      try {
        answers.push(await call(replica))
      } finally {
        pending.delete(replica)
        late.delete(replica)
      }
    })
    await Promise.any(calls).catch((cause: unknown) => {
      throw new StoreUnavailableError('No partition has answered', { cause })
    })
    await withTimeoutOr(Promise.allSettled(calls), { clock, limitMs: patienceMs }, undefined)
    for (const replica of pending) late.add(replica)
    return [...answers]
  }
}

/** Writes each note to all replicas, and reads its newest copy. */
export function replicatedNotes(ask: AskReplicas<StreamNotes>): StreamNotes {
  return {
    async list() {
      const oldestFirst = (await ask((notes) => notes.list())).flat().sort((a, b) => b.ageMs - a.ageMs)
      return [...new Map(oldestFirst.map((note) => [`${note.fact} ${note.stream}`, note])).values()]
    },
    async set(note) {
      await ask((notes) => notes.set(note))
    },
    async add(note) {
      await ask((notes) => notes.add(note))
    },
  }
}
