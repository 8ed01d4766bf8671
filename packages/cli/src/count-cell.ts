import { describeCount } from '@litebus/core/internal'

/** A count in a table. An exact one stays a number, which the table aligns. */
export function countCell(count: number, { isEstimate }: { readonly isEstimate?: true }): number | string {
  return isEstimate ? describeCount(count, isEstimate) : count
}
