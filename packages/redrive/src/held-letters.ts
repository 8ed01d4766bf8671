import type { InboundMessage } from '@litebus/core'
import type { Delivery, SettlementResult } from '@litebus/core/adapter'
import type { DeadLetter } from './dead-letter.ts'
import { detached } from './detached.ts'
import { readDelivery } from './read-delivery.ts'
import type { Spilled, SpillFile } from './spill-file.ts'

/** A letter with the right to take it off its place. */
export interface HeldLetter {
  readonly letter: DeadLetter
  readonly delivery: Pick<Delivery, 'accept' | 'returnToQueue'>
  /** Undefined where it is outside the window. */
  readonly message: InboundMessage | undefined
  /** Where its message is instead, if it was written to the file. */
  readonly spilled?: Spilled | undefined
}

/** Letters of a broker that are held, by their ids. What was lost with a connection comes again under the same ones. */
export class HeldLetters {
  readonly #place: string
  readonly #windowBytes: number
  readonly #file: SpillFile | undefined
  readonly #limit: number
  readonly #held = new Map<string, HeldLetter>()
  /** Letters that nothing tells apart are counted, in the order in which they come. */
  readonly #alike = new Map<string, number>()
  /** Ids of letters by the id that their broker gave them: one whose visibility timeout ended comes again while it is held. */
  readonly #byDeliveryId = new Map<string, string>()
  /** Letters that were taken off. A log delivers them again where an earlier record is still open. */
  readonly #gone = new Set<string>()
  /** Letters whose deliveries were revoked, and have not come again. */
  #awaited = new Set<string>()
  /** Letters of the window; undefined where it takes the first that fit. */
  #wanted: ReadonlySet<string> | undefined
  #bytes = 0

  /** With a file the window stays where it is, and the messages beyond it go there, of the first `limit` letters. */
  constructor(
    place: string,
    windowBytes: number,
    {
      file,
      limit = Number.POSITIVE_INFINITY,
    }: { readonly file?: SpillFile | undefined; readonly limit?: number } = {},
  ) {
    this.#limit = limit
    this.#place = place
    this.#windowBytes = windowBytes
    this.#file = file
  }

  /** How many there are. */
  get size(): number {
    return this.#held.size
  }

  /** How many of them have not come again. */
  get awaited(): number {
    return this.#awaited.size
  }

  /** Takes a delivery in, and answers whether its letter has come before. */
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
    // The same id says that it is the same message.
    const kept = (before?.message ?? before?.spilled) === undefined ? this.#keep(letter, message) : before
    this.#held.set(letter.letterId, { message: undefined, ...kept, letter, delivery: withoutMessage })
    return isKnown
  }

  /** All deliveries are revoked, and come again. */
  revoked(): void {
    this.#alike.clear()
    this.#byDeliveryId.clear()
    this.#awaited = new Set(this.#held.keys())
    if (this.#file === undefined) for (const letterId of this.#awaited) this.#dropMessage(letterId)
  }

  /** Moves the window to the first of these letters, at least one: their messages are kept when they come again. */
  want(letters: readonly DeadLetter[]): void {
    const wanted = letters.slice(0, countFitting(letters, this.#windowBytes))
    this.#wanted = new Set(wanted.map(({ letterId }) => letterId))
    this.revoked()
  }

  /** Keeps no message of letters that come from now on, until some are wanted. */
  keepNoMore(): void {
    this.#wanted = new Set()
  }

  /** The message of a letter, from memory or from the file. */
  messageOf(letterId: string): InboundMessage | undefined {
    const { message, spilled } = this.#held.get(letterId) ?? {}
    return spilled === undefined ? message : this.#file?.read(spilled)
  }

  /** Whether the delivery of a letter was revoked, and has not come again. */
  isAwaited(letterId: string): boolean {
    return this.#awaited.has(letterId)
  }

  /** Gives up those of these letters that have not come again: somebody else has them. Answers which are still awaited. */
  forgetAwaited(among: ReadonlySet<string>): ReadonlySet<string> {
    for (const letterId of among) if (this.#awaited.has(letterId)) this.#remove(letterId)
    return new Set(this.#awaited)
  }

  /** The newest delivery of a letter. */
  get(letterId: string): HeldLetter | undefined {
    return this.#held.get(letterId)
  }

  /** Takes a letter off its place. */
  async accept(letterId: string): Promise<SettlementResult> {
    const answer = (await this.#held.get(letterId)?.delivery.accept()) ?? 'revoked'
    if (answer === 'settled') {
      this.#remove(letterId)
      this.#gone.add(letterId)
    }
    return answer
  }

  /** In the order in which they came first. */
  all(): readonly HeldLetter[] {
    return [...this.#held.values()]
  }

  #idOf({ deliveryId, message }: Delivery, shared: string): string {
    // An id that the publisher gave is that of its twins as well.
    if (deliveryId === undefined || deliveryId === message.messageId) return this.#nextId(shared)
    const key = `${deliveryId} ${shared}`
    const letterId = this.#byDeliveryId.get(key) ?? this.#nextId(shared)
    this.#byDeliveryId.set(key, letterId)
    return letterId
  }

  /** Passes over the ids of twins that are gone, so that the others keep theirs. */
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

/** How many of the first letters have room in so many bytes: at least one, if there is one. */
export function countFitting(letters: readonly DeadLetter[], maxBytes: number): number {
  let room = maxBytes
  const over = letters.findIndex(({ bytes }) => (room -= bytes) < 0)
  return over === -1 ? letters.length : Math.max(1, over)
}
