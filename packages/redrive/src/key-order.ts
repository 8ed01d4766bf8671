import type { DeadLetter } from './dead-letter.ts'

/** The scope within which order matters; undefined without an ordering key. */
function keyOf({ origin, handlerGroup, tenantId, orderingKey }: DeadLetter): string | undefined {
  return orderingKey === undefined ? undefined : JSON.stringify([origin, handlerGroup, tenantId, orderingKey])
}

/**
 * A message that fails again after a redrive returns to the end of its dead-letter queue. This moves it back ahead of
 * the dead letters of its key that did not fail before it first did. All others keep their order.
 */
export function restoreKeyOrder(letters: readonly DeadLetter[]): readonly DeadLetter[] {
  const ordered = new Map<string | undefined, Iterator<DeadLetter, undefined>>()
  for (const [key, members] of Map.groupBy(letters, keyOf)) {
    if (key !== undefined && members.some(hasReturned)) ordered.set(key, mergeReturned(members).values())
  }
  return letters.map((letter) => ordered.get(keyOf(letter))?.next().value ?? letter)
}

function hasReturned({ redriveId }: DeadLetter): boolean {
  return redriveId !== undefined
}

function mergeReturned(members: readonly DeadLetter[]): readonly DeadLetter[] {
  const times = new Map<DeadLetter, number>()
  // Returned messages win ties and missing times, since a redrive starts with the earliest of a key.
  for (const letter of members.filter(hasReturned)) times.set(letter, letter.firstFailureAt?.getTime() ?? 0)
  let latest = 0
  for (const letter of members.filter((one) => !hasReturned(one))) {
    // The running maximum keeps these in queue order, even if clocks disagree.
    latest = Math.max(latest, letter.firstFailureAt?.getTime() ?? Number.MAX_VALUE)
    times.set(letter, latest)
  }
  return [...times].sort(([, one], [, other]) => one - other).map(([letter]) => letter)
}

/** Decides which dead letters may move next, so that those of one ordering key keep their order across groups. */
export class KeyOrder {
  readonly #previous = new Map<DeadLetter, DeadLetter>()
  readonly #waiting: Set<DeadLetter>
  readonly #staying = new Set<DeadLetter>()

  /** `letters` are all dead letters of the redrive, in the order of their place. */
  constructor(letters: readonly DeadLetter[]) {
    this.#waiting = new Set(letters)
    const last = new Map<string, DeadLetter>()
    for (const letter of letters) {
      const key = keyOf(letter)
      if (key === undefined) continue
      const previous = last.get(key)
      if (previous !== undefined) this.#previous.set(letter, previous)
      last.set(key, letter)
    }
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

/** Counts the chosen dead letters that have an earlier one of their key which is not chosen. */
export function countOvertaking(letters: readonly DeadLetter[], chosen: ReadonlySet<DeadLetter>): number {
  const skippedKeys = new Set<string>()
  let count = 0
  for (const letter of letters) {
    const key = keyOf(letter)
    if (key === undefined) continue
    if (!chosen.has(letter)) skippedKeys.add(key)
    else if (skippedKeys.has(key)) count += 1
  }
  return count
}
