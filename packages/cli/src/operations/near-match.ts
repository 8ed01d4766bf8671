import { isUuid } from '@litebus/core/internal'
import type { MessageSelection } from '@litebus/operations'
import { findNearby } from '@litebus/operations/internal'
import { commandLine, quoted } from '../command-line.ts'
import type { Invocation } from './invocation.ts'
import { axisOf, criteriaOf, flagsOf, type SelectionOptions } from './selection.ts'

type Selecting = Invocation<SelectionOptions & { readonly confirm?: number }>

/**
 * The messages that a command selects. An id that no message has is read as the sender's. A script only gets a warning,
 * since it may repeat a command that has finished.
 */
export async function selectionOf({
  operations,
  options,
  terminal,
  args,
}: Selecting): Promise<MessageSelection> {
  const selection = { axis: axisOf(options), ...criteriaOf(options, terminal, args) }
  // The operations API refuses more.
  if (selection.ids === undefined || selection.ids.length > 1000) return selection
  const ids: string[] = []
  for (const id of selection.ids) {
    const { items } = await operations.find(id, { by: ['id', 'sourceId'], limit: 1000 })
    const copies = items.flatMap((one) => (one.axis === selection.axis ? one.id : []))
    if (copies.length === 0 || copies.includes(id.toLowerCase())) ids.push(id)
    else if (options.confirm !== undefined && isUuid(id.toLowerCase())) {
      terminal.err(
        `Warning: ${id} is a sender's id, and --confirm requires exact ones; instead, pass ${copies.join(' ')}`,
      )
      ids.push(id)
    } else {
      terminal.err(`${quoted(id)} is a sender's id; using ${copies.join(' ')}`)
      ids.push(...copies)
    }
  }
  return { ...selection, ids }
}

/** After an empty result, prints the similar selections that have messages. */
export async function tellNearby(
  { operations, terminal, scope }: Invocation<unknown>,
  selection: MessageSelection,
): Promise<void> {
  for (const other of await findNearby(operations, selection))
    terminal.err(`This has matches: ${commandLine('messages', undefined, { ...flagsOf(other), ...scope })}`)
}
