import type { InboundMessage } from '@litebus/core'
import type { Delivery, SettlementResult } from '@litebus/core/adapter'
import type { DeadLetter } from './dead-letter.ts'
import { detached } from './detached.ts'
import { readDelivery } from './read-delivery.ts'
import type { Spilled, SpillFile } from './spill-file.ts'

/** A dead letter with the unsettled delivery that can remove it from its place. */
export interface HeldLetter {
  readonly letter: DeadLetter
  readonly delivery: Pick<Delivery, 'accept' | 'returnToQueue'>
  /** Undefined if the message is outside the in-memory window. */
  readonly message: InboundMessage | undefined
  /** Position of the message in the spill file, if it was written there. */
  readonly spilled?: Spilled | undefined
}

/** Dead letters held unsettled, by id. After a lost connection they are redelivered under the same ids. */
export class HeldLetters {
  readonly #place: string
  readonly #windowBytes: number
  readonly #file: SpillFile | undefined
  readonly #limit: number
  readonly #held = new Map<string, HeldLetter>()
  /** Identical dead letters are numbered in order of arrival. */
  readonly #alike = new Map<string, number>()
  /** Letter ids by delivery id: a held dead letter is redelivered when its visibility timeout ends. */
  readonly #byDeliveryId = new Map<string, string>()
  /** Removed dead letters. A log redelivers them if an earlier record is still unsettled. */
  readonly #gone = new Set<string>()
  /** Dead letters whose deliveries were revoked and that have not been redelivered yet. */
  #awaited = new Set<string>()
  /** Ids to keep in memory; if undefined, the first messages that fit are kept. */
  #wanted: ReadonlySet<string> | undefined
  #bytes = 0

  /** With a spill file the window never moves: of the first `limit` messages, those that do not fit go to the file. */
  constructor(place: string, windowBytes: number, file?: SpillFile, limit: number = Infinity) {
    this.#limit = limit
    this.#place = place
    this.#windowBytes = windowBytes
    this.#file = file
  }

  /** Number of held dead letters. */
  get size(): number {
    return this.#held.size
  }

  /** Number of held dead letters that await redelivery. */
  get awaited(): number {
    return this.#awaited.size
  }

  /** Adds a delivery; returns true if it is the redelivery of a revoked or removed dead letter. */
  add(delivery: Delivery): boolean {
    const read = readDelivery(delivery, this.#place)
    if (read.staysReadable === true && this.#gone.has(read.letterId)) {
      void delivery.accept()
      return true
    }
    const letter = { ...read, letterId: this.#idOf(delivery, read.letterId) }
    const isKnown = this.#awaited.delete(letter.letterId)
    const { message, ...withoutMessage } = delivery
    const before = this.#held.get(letter.letterId)
    // The same id means the same message, so a stored one is reused.
    const kept = (before?.message ?? before?.spilled) === undefined ? this.#keep(letter, message) : before
    this.#held.set(letter.letterId, { message: undefined, ...kept, letter, delivery: withoutMessage })
    return isKnown
  }

  /** Marks all deliveries as revoked and awaiting redelivery. */
  revoked(): void {
    this.#alike.clear()
    this.#byDeliveryId.clear()
    this.#awaited = new Set(this.#held.keys())
    if (this.#file === undefined) for (const letterId of this.#awaited) this.#dropMessage(letterId)
  }

  /** Moves the window to the first dead letters that fit, at least one: their messages are kept on redelivery. */
  want(letters: readonly DeadLetter[]): void {
    const wanted = letters.slice(0, countFitting(letters, this.#windowBytes))
    this.#wanted = new Set(wanted.map(({ letterId }) => letterId))
    this.revoked()
  }

  /** Stops keeping the messages of new deliveries until `want` is called. */
  keepNoMore(): void {
    this.#wanted = new Set()
  }

  /** The message of a letter, from memory or from the file. */
  messageOf(letterId: string): InboundMessage | undefined {
    const { message, spilled } = this.#held.get(letterId) ?? {}
    return spilled === undefined ? message : this.#file?.read(spilled)
  }

  /** Whether a dead letter's delivery was revoked and it has not been redelivered yet. */
  isAwaited(letterId: string): boolean {
    return this.#awaited.has(letterId)
  }

  /**
   * Drops the given dead letters that were not redelivered: another consumer has them. Returns the ids still awaited.
   */
  forgetAwaited(among: ReadonlySet<string>): ReadonlySet<string> {
    for (const letterId of among) if (this.#awaited.has(letterId)) this.#remove(letterId)
    return new Set(this.#awaited)
  }

  /** The newest delivery of a letter. */
  get(letterId: string): HeldLetter | undefined {
    return this.#held.get(letterId)
  }

  /** Acks a dead letter, which removes it from its place. */
  async accept(letterId: string): Promise<SettlementResult> {
    const answer = (await this.#held.get(letterId)?.delivery.accept()) ?? 'revoked'
    if (answer === 'settled') {
      this.#remove(letterId)
      this.#gone.add(letterId)
    }
    return answer
  }

  /** All held dead letters, in order of first delivery. */
  all(): readonly HeldLetter[] {
    return [...this.#held.values()]
  }

  /** The first `limit` dead letters, in order of first delivery. */
  first(limit: number): readonly DeadLetter[] {
    return this.all()
      .slice(0, limit)
      .map(({ letter }) => letter)
  }

  #idOf({ deliveryId, message }: Delivery, shared: string): string {
    // An id set by the publisher is not unique: identical dead letters share it.
    if (deliveryId === undefined || deliveryId === message.messageId) return this.#nextId(shared)
    const key = `${deliveryId} ${shared}`
    const letterId = this.#byDeliveryId.get(key) ?? this.#nextId(shared)
    this.#byDeliveryId.set(key, letterId)
    return letterId
  }

  /** Skips the ids of removed identical dead letters, so that the remaining ones keep theirs. */
  #nextId(shared: string): string {
    for (let count = (this.#alike.get(shared) ?? 0) + 1; ; count += 1) {
      const letterId = count === 1 ? shared : `${shared}#${String(count)}`
      if (this.#gone.has(letterId)) continue
      this.#alike.set(shared, count)
      return letterId
    }
  }

  #keep({ letterId, bytes }: DeadLetter, message: InboundMessage): Pick<HeldLetter, 'message' | 'spilled'> {
    if (this.#wanted?.has(letterId) ?? this.#bytes + bytes <= this.#windowBytes) {
      this.#bytes += bytes
      return { message: detached(message) }
    }
    const isNeeded = this.#wanted === undefined && this.#held.size < this.#limit
    return { message: undefined, spilled: isNeeded ? this.#file?.write(message) : undefined }
  }

  #dropMessage(letterId: string): void {
    const held = this.#held.get(letterId)
    if (held?.message === undefined) return
    this.#bytes -= held.letter.bytes
    this.#held.set(letterId, { ...held, message: undefined })
  }

  #remove(letterId: string): void {
    this.#dropMessage(letterId)
    this.#held.delete(letterId)
    this.#awaited.delete(letterId)
  }
}

/** How many of the first dead letters fit into `maxBytes`; at least one, unless the list is empty. */
export function countFitting(letters: readonly DeadLetter[], maxBytes: number): number {
  let room = maxBytes
  const over = letters.findIndex(({ bytes }) => (room -= bytes) < 0)
  return over === -1 ? letters.length : Math.max(1, over)
}
