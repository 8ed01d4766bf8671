import { InvalidOperationError } from '@litebus/core'
import type { FanOut } from './fan-out.ts'

/** Senders choose ids, which are unique only within a partition. A change by such an id could reach another tenant's message. */
export async function refuseSharedIds<TPort>(
  ports: FanOut<TPort>,
  idsOf: (port: TPort) => Promise<readonly string[]>,
): Promise<void> {
  const found = await ports.all(async (port, partition) =>
    (await idsOf(port)).map((id) => ({ id, partition })),
  )
  for (const [id, places] of Map.groupBy(found.flat(), (one) => one.id))
    if (places.length > 1)
      throw new InvalidOperationError(
        `expected the message ${id} in one partition, found it in ${places.map(({ partition }) => partition).join(' and ')}: select one partition for the change`,
      )
}
