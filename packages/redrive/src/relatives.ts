import type { RedriveRequest } from './arguments.ts'
import { moveBatch, type BatchParts, type MovedLetter } from './batch.ts'
import type { DeadLetter } from './dead-letter.ts'
import { maxBatch } from './guard.ts'

/** Moves and audits batches together with their relatives. Each call returns the results of its own dead letters. */
export function familyMover(
  parts: BatchParts & { readonly request: RedriveRequest },
  beforeBatch: (letters: readonly DeadLetter[]) => Promise<void>,
): (batch: readonly DeadLetter[]) => Promise<readonly MovedLetter[]> {
  const { open, request } = parts
  const move = async (letters: readonly DeadLetter[]): Promise<readonly MovedLetter[]> => {
    await beforeBatch(letters)
    return moveBatch(letters, parts)
  }
  const { relatives } = open
  if (relatives === undefined) return move
  // A dead letter can move as a relative before its own turn.
  const results = new Map<string, MovedLetter['result']>()
  const isNew = ({ letterId }: DeadLetter): boolean => !results.has(letterId)
  return async (batch) => {
    await relatives.along(batch.filter(isNew), request, async (all) => {
      for (const left = all.filter(isNew); left.length > 0;)
        for (const { letter, result } of await move(left.splice(0, maxBatch)))
          results.set(letter.letterId, result)
    })
    return batch.flatMap((letter) => {
      const result = results.get(letter.letterId)
      return result === undefined ? [] : { letter, result }
    })
  }
}
