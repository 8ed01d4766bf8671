import type { MessageFilter, MessageRecord, MessageStore } from '@litebus/core'

/** Records per page. */
const pageSize = 100

/** Reads records page by page, without their bodies. */
export async function* readRecords(
  store: Pick<MessageStore<never>, 'query'>,
  filter: MessageFilter,
): AsyncGenerator<MessageRecord, void, undefined> {
  let after: string | undefined
  do {
    const page = { limit: pageSize, ...(after === undefined ? {} : { after }) }
    const { records, next } = await store.query({ ...filter, ...page }, { skipBodies: true })
    yield* records
    after = next
  } while (after !== undefined)
}
