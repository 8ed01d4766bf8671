/*
 * Finds the rows that a transaction of the application has written, without reading through its session.
 *
 * At REPEATABLE READ, the first plain read of a transaction fixes its snapshot. If that read were one of LiteBus, the
 * application could lock a row, wait for its turn, and still read what was true before the wait. At SERIALIZABLE, the same
 * read would lock gaps. So a call reads uncommitted rows on a connection of the store instead. That shows the rows of all
 * open transactions, except those that a rollback to a savepoint has undone. A token in each row tells whose it is.
 */
import type { Context } from '../database/context.ts'
import { binary, isAmong, randomKey } from '../sql/literals.ts'
import { integer, uuid, type Read } from '../sql/rows.ts'

/** The tokens of one transaction. They are consecutive from a random start, so that no list of them has to be kept. */
export class Tokens {
  readonly #first = randomKey()
  #count = 0

  get isEmpty(): boolean {
    return this.#count === 0
  }

  /** Returns the token for the rows of one call. */
  next(): number {
    this.#count += 1
    return this.#first + this.#count
  }

  has(token: number | undefined): boolean {
    return token !== undefined && token > this.#first && token <= this.#first + this.#count
  }
}

/**
 * Returns a reader for the messages that were inserted with these tokens. Its queries must return the column `id` of a
 * message, and at most 500 rows.
 */
export function ownMessages({ probes, t }: Context, tokens: Tokens): Read {
  const read: Read = (sql) => probes.readUncommitted('read the messages of a transaction', sql)
  return async (sql) => {
    const rows = tokens.isEmpty ? [] : await read(sql)
    if (rows.length === 0) return rows
    const marked = await read(
      `SELECT id, token FROM ${t.message} WHERE ${isAmong('id', rows, ({ id }) => binary(uuid(id)))}`,
    )
    const own = new Set(marked.filter(({ token }) => tokens.has(integer(token))).map(({ id }) => uuid(id)))
    return rows.filter(({ id }) => own.has(uuid(id)))
  }
}
