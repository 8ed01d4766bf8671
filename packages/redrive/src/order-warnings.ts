import type { DeadLetter } from './dead-letter.ts'
import type { History } from './history.ts'
import { findOvertaking } from './key-order.ts'
import type { DeadLetterPlace, OpenPlace } from './place.ts'
import { presentLetters } from './plan.ts'

/** The ways in which redriving the chosen dead letters of a place may break the order of a key. */
export function orderWarnings(
  chosen: readonly DeadLetter[],
  place: DeadLetterPlace,
  open: OpenPlace,
  history: History,
): { readonly overtaking: number; readonly warnings: readonly string[] } {
  const keyed = new Set(chosen.filter(({ orderingKey }) => orderingKey !== undefined))
  const queued = open.letters.filter((letter) => !history.isGone(letter))
  const ordered = presentLetters(open, history)
  const warnings: string[] = []
  const overtaking = findOvertaking(ordered, keyed).size
  const isGuessed = (letter: DeadLetter, index: number): boolean =>
    keyed.has(letter) && letter !== queued[index] && letter.firstFailureAt === undefined
  if (ordered.some(isGuessed)) {
    warnings.push(
      'messages that failed again go first in their ordering key, since the original order is unknown: if an earlier redrive had a filter, list them and check the order',
    )
  }
  // The history covers only the causes that were read, so it cannot rule out an earlier redrive.
  if (place.canSearch !== true && open.hasMore && keyed.size > 0) {
    warnings.push(
      `if a message failed again in an earlier redrive, it may be unread and be overtaken within its ordering key${open.isMoreUncertain === true ? '' : ': if possible, raise the limit to the length of the queue'}`,
    )
  }
  return { overtaking, warnings }
}
