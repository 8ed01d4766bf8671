import type { ChannelKind } from '@litebus/core/internal'
import { versionsOf } from './check-pair.ts'
import type { Party, Service } from './read-service.ts'
import { isMessage, routesOf } from './routes.ts'

/** A writer, or a handler group. */
export interface Participant {
  readonly service: string
  readonly group: string | undefined
  readonly versions: readonly number[]
}

/** Who writes and who reads one contract on one channel. */
export interface CatalogEntry {
  readonly contract: string
  readonly kind: ChannelKind
  /** The stream, or the service that gets the messages. */
  readonly address: string | undefined
  readonly writers: readonly Participant[]
  readonly readers: readonly Participant[]
}

/** Lists the contracts by name. A reader appears on the channel of each of its writers, or else on its own. */
export function catalogOf(services: readonly Service[]): CatalogEntry[] {
  const routes = routesOf(services)
  const written = routes.writers.map((writer): [Party, ...Party[]] => [
    writer,
    ...routes.readersOf(writer).flat(),
  ])
  const reached = new Set(written.flat())
  const lines = [...written, ...routes.readers.filter(([first]) => !reached.has(first))].filter(([first]) =>
    isMessage(first),
  )
  const channelOf = ({ contract, kind, address, service }: Party) => ({
    contract,
    kind,
    address: kind === 'local' ? service : address,
  })
  return sortedGroups(lines, ([first]) => Object.values(channelOf(first)).join(' ')).map((group) => {
    const participants = (action: Party['action']): Participant[] =>
      sortedGroups(
        group.flat().filter((one) => one.action === action),
        (one) => `${one.service} ${one.group ?? ''}`,
      ).map((own) => ({ service: own[0].service, group: own[0].group, versions: versionsOf(own) }))
    return { ...channelOf(group[0][0]), writers: participants('send'), readers: participants('receive') }
  })
}

function sortedGroups<T>(items: readonly T[], keyOf: (item: T) => string): [T, ...T[]][] {
  return [...Map.groupBy(items, keyOf)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, group]) => group as [T, ...T[]])
}
