import { uuidV7 } from '@litebus/core/internal'
import type { SingleStorage } from '@litebus/operations'
import { by } from './in-memory.ts'

/** Queues the copies that a rerun of release 1.7 stores if its operator has chosen no sends. They still have to run. */
export function rerunWithoutChoice(
  { operations }: Pick<SingleStorage, 'operations'>,
  ids: readonly string[],
  { asNew = false, again = false }: { readonly asNew?: boolean; readonly again?: boolean } = {},
): Promise<number> {
  return operations.reruns.queue(ids, { rerunId: uuidV7(), asNew, again }, { ...by, subject: '' })
}
