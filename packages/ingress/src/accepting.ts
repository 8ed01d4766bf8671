import type { WriteItem } from '@litebus/core'
import type { Successor } from './write-ahead.ts'

/** A mapped delivery and its failure callback. */
export interface Accepting {
  /** What the inbox accepts. */
  readonly item: WriteItem
  /** The deliveries behind this one in its ordering key, which may be stored in the same write. */
  successors?(): Iterable<Successor>
  /** Called with the error if the accept failed; the message was not stored, or can safely be retried. */
  failed(error: unknown): void
}

/** Accepts mapped deliveries into the inbox, one by one or several with one statement. */
export interface Acceptor<Entry extends Accepting> {
  /** Accepts one. */
  accept(entry: Entry): void
  /** Sends the pending batch immediately. */
  flush(): void
}
