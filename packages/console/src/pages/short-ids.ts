import type { MessageSelection, MessageSummary } from '@litebus/operations'
import { shortId } from '../ui/messages.ts'
import type { Visit } from '../visit.ts'

/** How many messages of each list are examined. No index has the end of an id. */
export const examinedForShortId = 1000

/** Whether a text has the form in which lists show an id. */
export function isShortId(text: string): boolean {
  return /^[0-9a-f]{8}$/iu.test(text)
}

/** Finds the messages that the first pages of some lists show with this end of their id. */
export async function findByShortId(
  { operations }: Visit,
  text: string,
  lists: readonly MessageSelection[],
): Promise<MessageSummary[]> {
  const found: MessageSummary[] = []
  for (const selection of isShortId(text) ? lists : [])
    for (const { message } of (await operations.messages({ ...selection, limit: examinedForShortId })).items)
      if (shortId(message.id) === text.toLowerCase()) found.push(message)
  return found
}
