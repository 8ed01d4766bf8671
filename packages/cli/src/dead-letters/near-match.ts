import type { Mutable } from '@litebus/core/adapter'
import { dashed } from '@litebus/operations/internal'
import type { RedrivePlan } from '@litebus/redrive'
import { maxLimit } from '@litebus/redrive/internal'
import { type MessageSelection } from '@litebus/operations'
import { definedOptions } from '@litebus/core/internal'
import { optionsOf } from '../command-line.ts'
import type { Terminal } from '../terminal.ts'
import { filterOf, spellingsOf } from './options.ts'
import { isStore, type OpenTool } from './tool.ts'
import { UsageError } from '../usage-error.ts'

type Filter = ReturnType<typeof filterOf>

const flags = {
  groups: 'cause',
  handlerGroups: 'handler-group',
  contracts: 'contract',
  tenants: 'tenant',
  orderingKeys: 'key',
}
const textFields = Object.keys(flags) as (keyof typeof flags)[]

/** The filter of a command. */
export async function resolveFilter(
  tool: OpenTool,
): Promise<Filter & { readonly selection?: MessageSelection }> {
  const filter = await nearestFilter(tool)
  const { why, payload, encryptionKey, correlationId, idempotencyKey } = tool.options
  const selection = definedOptions<MessageSelection>({
    why,
    payload,
    encryptionKey,
    correlationId,
    idempotencyKey,
  })
  if (Object.keys(selection).length === 0) return filter
  if (tool.operations === undefined || !(filter.places ?? tool.places.map(({ name }) => name)).every(isStore))
    throw new UsageError(
      `expected the inbox or outbox with --${dashed(Object.keys(selection)[0] ?? '')}, found another place: pass --place inbox, or --outbox`,
    )
  return { ...filter, selection }
}

/** The ids of a command that select none of the dead letters of its plan, in any spelling, nor as those of senders. */
export async function unmatchedIdsOf(
  { request, unmatchedIds = [], cutOff }: RedrivePlan,
  { redrive, places, options }: OpenTool,
): Promise<string[]> {
  // They may be among the dead letters that were not read.
  if (cutOff.length > 0) return []
  const given = options.message ?? []
  const matched = new Set(request.messageIds).difference(new Set(unmatchedIds))
  const unmatched = (): string[] =>
    given.filter((id) => id.trim() !== '' && !spellingsOf(id).some((one) => matched.has(one)))
  const sourceIds = unmatched().flatMap(spellingsOf)
  if (sourceIds.length > 0 && places.every(({ name }) => isStore(name)))
    for (const { messageId, sourceId = '' } of await redrive.list({ sourceIds, limit: maxLimit }))
      if (matched.has(messageId)) matched.add(sourceId)
  return unmatched()
}

/**
 * If a filter matches nothing, it is read as an operator may have meant it: an id
 * as the sender's, a key without surrounding spaces. A script only gets a warning, since it may repeat a command that
 * has finished. Queues are not read an extra time.
 */
async function nearestFilter({ redrive, places, options, terminal }: OpenTool): Promise<Filter> {
  const exact = filterOf(options, terminal)
  const { messageIds, orderingKeys, ...rest } = exact
  const matches = async (filter: Filter): Promise<boolean> =>
    (await redrive.list({ ...filter, limit: 1 })).length > 0
  const isNarrowed = messageIds !== undefined || textFields.some((name) => name in exact)
  if (!isNarrowed || !places.every(({ name }) => isStore(name))) return exact
  // The command itself reports a store that cannot be read.
  if (await matches(exact).catch(() => true)) return exact

  const near: Mutable<Filter> = { ...rest }
  if (orderingKeys !== undefined) near.orderingKeys = orderingKeys.map((key) => key.trim())
  if (messageIds !== undefined) {
    const copies = await redrive.list({ ...near, sourceIds: messageIds, limit: maxLimit })
    near.messageIds = copies.length === 0 ? messageIds : copies.map(({ messageId }) => messageId)
  }
  if (!(await matches(near))) {
    await tellOtherFlags(exact, matches, terminal)
    return exact
  }

  const meant = optionsOf({ key: near.orderingKeys, message: near.messageIds }).join(' ')
  const isScript = options.confirm !== undefined
  terminal.err(
    isScript
      ? `Warning: nothing matches exactly, as --confirm requires; instead, pass ${meant}`
      : `Nothing matches exactly; using ${meant}`,
  )
  return isScript ? exact : near
}

/** Says if the values of one option would match under another, as a handler group does that was given as a cause. */
async function tellOtherFlags(
  filter: Filter,
  matches: (filter: Filter) => Promise<boolean>,
  terminal: Terminal,
): Promise<void> {
  for (const given of textFields) {
    const { [given]: values, ...rest } = filter
    if (values === undefined) continue
    for (const other of textFields.filter((name) => name !== 'groups' && !(name in filter)))
      if (await matches({ ...rest, [other]: values }).catch(() => false))
        terminal.err(
          `Instead of --${flags[given]}, this has matches: ${optionsOf({ [flags[other]]: values }).join(' ')}`,
        )
  }
}
