import { maxLimit } from '@litebus/redrive'
import { quoted } from '../command-line.ts'
import type { Terminal } from '../terminal.ts'
import { filterOf, type ActOptions } from './options.ts'
import { isStore, type OpenTool } from './tool.ts'

type Filter = ReturnType<typeof filterOf>

/**
 * The filter of a command. If it matches nothing, it is read as an operator may have meant it: an error as a code, an id
 * as the sender's, a key without surrounding spaces. A script only gets a warning, since it may repeat a command that
 * has finished. Queues are not read an extra time.
 */
export async function resolveFilter(
  options: ActOptions,
  { redrive, places }: OpenTool,
  terminal: Terminal,
): Promise<Filter> {
  const exact = filterOf(options, terminal)
  const { errors, messageIds, orderingKeys, ...rest } = exact
  const matches = async (filter: Filter): Promise<boolean> =>
    (await redrive.list({ ...filter, limit: 1 })).length > 0
  if ((errors ?? messageIds ?? orderingKeys) === undefined || !places.every(({ name }) => isStore(name)))
    return exact
  // The command itself reports a store that cannot be read.
  if (await matches(exact).catch(() => true)) return exact

  let near: Filter = { ...rest, ...(orderingKeys && { orderingKeys: orderingKeys.map((key) => key.trim()) }) }
  if (messageIds !== undefined) {
    const copies = await redrive.list({ ...near, sourceIds: messageIds, limit: maxLimit })
    near = {
      ...near,
      messageIds: copies.length === 0 ? messageIds : copies.map(({ messageId }) => messageId),
    }
  }
  if (errors !== undefined) {
    const causes = (await redrive.groups(near)).groups.filter(({ failure }) => errors.includes(failure.code))
    near =
      causes.length === 0 ? { ...near, errors } : { ...near, groups: causes.map(({ groupId }) => groupId) }
  }
  if (!(await matches(near))) return exact

  const meant = Object.entries({
    key: near.orderingKeys,
    message: near.messageIds,
    group: near.groups,
    error: near.errors,
  })
    .flatMap(([flag, values = []]) => values.map((value) => `--${flag} ${quoted(value)}`))
    .join(' ')
  const isScript = options.confirm !== undefined
  terminal.err(
    isScript
      ? `Warning: nothing matches exactly, as --confirm requires; instead, pass ${meant}`
      : `Nothing matches exactly; using ${meant}`,
  )
  return isScript ? exact : near
}
