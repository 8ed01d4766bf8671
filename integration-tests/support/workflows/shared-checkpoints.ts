import { jest } from '@jest/globals'
import pg from 'pg'

/** Counts the statements in which this process sends the checkpoints of several workflows to PostgreSQL. */
export function countSharedCheckpoints(): Disposable & { readonly count: () => number } {
  const query = jest.spyOn(pg.Client.prototype, 'query')
  return {
    count: () =>
      query.mock.calls.filter(([one]) => /inbox_checkpoints\W+\$1/u.test(JSON.stringify(one, ['text'])))
        .length,
    [Symbol.dispose]: () => {
      query.mockRestore()
    },
  }
}
