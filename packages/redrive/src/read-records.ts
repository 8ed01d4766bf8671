import type { MessageFilter, MessageRecord, MessageStore } from '@litebus/core'

/** Records per page; each may include its body. */
const pageSize = 100

/** Reads records page by page, so that no more than a page of bodies is in memory. */
export async function* readRecords(
  store: Pick<MessageStore<never>, 'query'>,
  filter: MessageFilter,
  { withBodies = false }: { readonly withBodies?: boolean } = {},
): AsyncGenerator<MessageRecord, void, undefined> {
  let after: string | undefined
  do {
    const page = { limit: pageSize, ...(after === undefined ? {} : { after }) }
    const { records, next } = await store.query({ ...filter, ...page }, { skipBodies: !withBodies })
    yield* records
    after = next
  } while (after !== undefined)
}
