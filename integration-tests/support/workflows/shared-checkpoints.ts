import { jest } from '@jest/globals'
import pg from 'pg'

/**
 * Counts how often this process has PostgreSQL parse the statement that stores the checkpoints of several workflows. It watches
 * the protocol, since a spy on the client's `query` would turn packets off.
 */
export function countSharedCheckpoints(): Disposable & { readonly count: () => number } {
  const parse = jest.spyOn(pg.Connection.prototype, 'parse')
  return {
    count: () => parse.mock.calls.filter(([{ text }]) => /inbox_checkpoints\W+\$1/u.test(text)).length,
    [Symbol.dispose]: () => {
      parse.mockRestore()
    },
  }
}
