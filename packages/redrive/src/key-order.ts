import { isCancelled } from './cancelled.ts'
import type { DeadLetter } from './dead-letter.ts'

/** The scope within which order matters; undefined without an ordering key. */
function keyOf({ origin, handlerGroup, tenantId, orderingKey }: DeadLetter): string | undefined {
  return orderingKey === undefined ? undefined : JSON.stringify([origin, handlerGroup, tenantId, orderingKey])
}

/**
 * A message that fails again after a redrive returns to the end of its dead-letter queue. This restores its position
 * within its key by the time of its first failure. All other dead letters keep their order.
 */
export function restoreKeyOrder(
  letters: readonly DeadLetter[],
  redrivesOf: (letter: DeadLetter) => number,
): readonly DeadLetter[] {
  if (!letters.some(hasReturned)) return letters
  const ordered = new Map<string | undefined, Iterator<DeadLetter, undefined>>()
  for (const [key, members] of Map.groupBy(letters, keyOf)) {
    if (key !== undefined && members.some(hasReturned))
      ordered.set(key, mergeReturned(members, redrivesOf).values())
  }
  return letters.map((letter) => ordered.get(keyOf(letter))?.next().value ?? letter)
}

function hasReturned({ redriveId }: DeadLetter): boolean {
  return redriveId !== undefined
}

function mergeReturned(
  members: readonly DeadLetter[],
  redrivesOf: (letter: DeadLetter) => number,
): readonly DeadLetter[] {
  const times = new Map<DeadLetter, number>()
  // The message with more redrives wins a tie, since each redrive starts with the earliest of a key.
  const returned = members.filter(hasReturned).sort((one, other) => redrivesOf(other) - redrivesOf(one))
  let time = 0
  for (const letter of returned) {
    time = letter.firstFailureAt?.getTime() ?? time
    times.set(letter, time)
  }
  // Returned messages also go first if the others have no times, as when the broker dead-lettered them.
  const others = members.filter((letter) => !hasReturned(letter))
  time = others.some(({ firstFailureAt }) => firstFailureAt !== undefined) ? 0 : Number.MAX_VALUE
  for (const letter of others) {
    // The running maximum keeps these in queue order, even if clocks disagree.
    time = Math.max(time, letter.firstFailureAt?.getTime() ?? time)
    times.set(letter, time)
  }
  return [...times].sort(([, one], [, other]) => one - other).map(([letter]) => letter)
}

/** Decides which dead letters may move next, so that those of one ordering key keep their order across groups. */
export class KeyOrder {
  readonly #previous = new Map<DeadLetter, DeadLetter | undefined>()
  readonly #waiting: Set<DeadLetter>
  readonly #staying = new Set<DeadLetter>()

  /** `letters` are all dead letters of the redrive, in the order in which they move. */
  constructor(letters: readonly DeadLetter[]) {
    this.#waiting = new Set(letters)
    for (const [key, members] of Map.groupBy(letters, keyOf))
      if (key !== undefined)
        members.forEach((letter, index) => this.#previous.set(letter, members[index - 1]))
  }

  /** Whether a dead letter has yet to be tried. */
  isWaiting(letter: DeadLetter): boolean {
    return this.#waiting.has(letter)
  }

  /** Records that a dead letter no longer holds up its key. */
  release(letter: DeadLetter): void {
    this.#waiting.delete(letter)
  }

  /** Records that a dead letter stays, and with it the later ones of its key. */
  block(letter: DeadLetter): void {
    this.#waiting.delete(letter)
    this.#staying.add(letter)
  }

  /** Finds the dead letters of a group that may move now. Blocks and counts those behind one that stays. */
  next(letters: readonly DeadLetter[]): {
    readonly ready: ReadonlySet<DeadLetter>
    readonly blocked: number
  } {
    const ready = new Set<DeadLetter>()
    let blocked = 0
    for (const letter of letters) {
      if (!this.isWaiting(letter)) continue
      const previous = this.#previous.get(letter)
      if (previous !== undefined && this.#staying.has(previous)) {
        this.block(letter)
        blocked += 1
      } else if (previous === undefined || !this.isWaiting(previous) || ready.has(previous)) ready.add(letter)
    }
    return { ready, blocked }
  }
}

/** The chosen dead letters that have an earlier one of their key which is neither chosen nor cancelled. */
export function findOvertaking(
  letters: readonly DeadLetter[],
  chosen: ReadonlySet<DeadLetter>,
): ReadonlySet<DeadLetter> {
  const skippedKeys = new Set<string>()
  const overtaking = new Set<DeadLetter>()
  for (const letter of letters) {
    const key = keyOf(letter)
    if (key === undefined) continue
    if (chosen.has(letter) && skippedKeys.has(key)) overtaking.add(letter)
    if (!chosen.has(letter) && !isCancelled(letter)) skippedKeys.add(key)
  }
  return overtaking
}
