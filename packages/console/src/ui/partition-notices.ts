import type { Service } from '../services.ts'
import type { Redirect, View } from '../visit.ts'
import { detail, headedNotice, notice } from './components.ts'
import type { Content } from './elements.ts'

/** Renders a page, below a notice for each partition that it leaves out. */
export async function watchPartitions(
  services: readonly Service[],
  render: () => View | Promise<View | Redirect>,
): Promise<View | Redirect> {
  const watches = services.map((service) => ({ ...service, missing: new Map<string, Error>() }))
  for (const { partitions, missing } of watches) partitions?.watchers.add(missing)
  try {
    const view = await render()
    return 'location' in view ? view : { ...view, content: [watches.map(noticesOf), view.content] }
  } finally {
    for (const { partitions, missing } of watches) partitions?.watchers.delete(missing)
  }
}

function noticesOf({ name, partitions, missing }: Service & { missing: Map<string, Error> }): Content {
  const ofService = name === undefined ? '' : ` of ${name}`
  return [
    partitions?.only !== undefined &&
      notice('info', `Only partition ${partitions.only}${ofService} is shown.`),
    [...missing].map(([partition, { message }]) =>
      headedNotice(
        'bad',
        `Partition ${partition}${ofService} is unavailable. This page leaves it out.`,
        detail(message),
      ),
    ),
  ]
}
