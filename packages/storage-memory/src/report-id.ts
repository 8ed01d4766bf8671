import { liteBusNamespace, uuidV5 } from '@litebus/core/adapter'
import type { AxisState } from './axis-state.ts'

/** The id of a message that reports on another. A redriven message can fail again, so it is the first free one of a series. */
export function reportId({ byId }: AxisState, cause: string): string {
  for (let number = 1; ; number += 1) {
    const id = uuidV5(liteBusNamespace, `${cause} ${String(number)}`)
    if (!byId.has(id)) return id
  }
}
