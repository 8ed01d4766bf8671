import { combinePartitions, type OperationsStorage } from '@litebus/operations'
import { detail, notice } from './ui/components.ts'
import { tag, type Content } from './ui/elements.ts'

/** What the console knows of a partitioned storage. */
export interface WatchedPartitions {
  readonly only: string | undefined
  /** Each collects the unavailable partitions for one page. */
  readonly watchers: Set<Map<string, Error>>
}

interface Service {
  readonly name: string | undefined
  readonly partitions: WatchedPartitions | undefined
}

/** Whether unchecked options have a partitioned storage. */
export function isPartitioned(options: { readonly storage?: OperationsStorage } | undefined): boolean {
  return options?.storage?.partitions !== undefined
}

/** A view of a partitioned storage that reports its outages to the pages that are being rendered. */
export function watched(given: OperationsStorage): {
  readonly storage: OperationsStorage
  readonly partitions: WatchedPartitions
} {
  const { only, onUnavailable } = given.partitionView ?? {}
  const watchers = new Set<Map<string, Error>>()
  const storage = combinePartitions(given, {
    only,
    onUnavailable(name, error) {
      for (const missing of watchers) missing.set(name, error)
      onUnavailable?.(name, error)
    },
  })
  return { storage, partitions: { only, watchers } }
}

/** Renders a page, below a notice for each partition that it leaves out. */
export async function watchPartitions<View extends { readonly content: Content }>(
  services: readonly Service[],
  render: () => View | Promise<View>,
): Promise<View> {
  const watches = services.map((service) => ({ ...service, missing: new Map<string, Error>() }))
  for (const { partitions, missing } of watches) partitions?.watchers.add(missing)
  try {
    const view = await render()
    return { ...view, content: [watches.map(noticesOf), view.content] }
  } finally {
    for (const { partitions, missing } of watches) partitions?.watchers.delete(missing)
  }
}

function noticesOf({
  name,
  partitions,
  missing,
}: Service & { readonly missing: ReadonlyMap<string, Error> }): Content {
  const ofService = name === undefined ? '' : ` of ${name}`
  return [
    partitions?.only !== undefined &&
      notice('info', `Only partition ${partitions.only}${ofService} is shown.`),
    [...missing].map(([partition, { message }]) =>
      notice(
        'bad',
        tag('strong', `Partition ${partition}${ofService} is unavailable. This page leaves it out.`),
        detail(message),
      ),
    ),
  ]
}
