/** One fact about a stream, such as its number of subscribers. */
export interface StreamNote {
  /** Name of the stream or queue. */
  readonly stream: string
  /** Name of the fact. */
  readonly fact: string
  /** An integer. */
  readonly value: number
  /** For the note of an operator: who wrote it, and why. */
  readonly by?: { readonly actor: string; readonly reason: string }
}

/** What a service has seen on its broker. It outlives the instances, so that they notice what the broker has lost. */
export interface StreamNotes {
  /** All notes, with the milliseconds since each was last written, by the store's clock. */
  list(): Promise<readonly (StreamNote & { readonly ageMs: number })[]>
  /** Creates or replaces a note. */
  set(note: StreamNote): Promise<void>
  /** Creates a note, or adds to its value atomically. */
  add(note: StreamNote): Promise<void>
}
