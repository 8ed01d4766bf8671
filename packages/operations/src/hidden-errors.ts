import { InvalidOperationError } from '@litebus/core'
import type { DeadLetterReader, DeadLetterSearch } from '@litebus/core/adapter'
import { replacingErrors } from './encryption/readable-errors.ts'
import type { OperationsStorage } from './storage.ts'

const text = '[needs the permission for payloads]'

/** A view of a storage without error texts. No mask would do: a handler can quote a payload in any form. */
export function withHiddenErrors<TStorage extends OperationsStorage>(storage: TStorage): TStorage {
  return replacingErrors(storage, { appliesTo: () => true, replace: () => Promise.resolve(text), readerOf })
}

function readerOf(reader: DeadLetterReader): DeadLetterReader {
  return {
    count: async (search) => reader.count(checked(search), { maxErrors: 0 }),
    async *read(search, options) {
      for await (const record of reader.read(checked(search), options))
        yield {
          ...record,
          failures: record.failures.map((one) => (one.text === undefined ? one : { ...one, text })),
        }
    },
  }
}

/** The number of matches would reveal a text letter by letter. */
function checked(search: DeadLetterSearch): DeadLetterSearch {
  if (search.errors === undefined) return search
  throw lacksPayloads('search error texts', 'select by cause')
}

/** The error for a caller who may not read payloads. */
export function lacksPayloads(purpose: string, alternative?: string): InvalidOperationError {
  const remedy = alternative === undefined ? '' : `: ${alternative} instead`
  return new InvalidOperationError(
    `expected the permission for payloads to ${purpose}, found hideErrorTexts${remedy}`,
  )
}
