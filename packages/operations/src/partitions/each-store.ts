import type { Context } from '../options.ts'

/** Reads each partition, or the only store. */
export async function inEachStore<T>(
  context: Context,
  read: (store: Context) => Promise<T>,
): Promise<readonly T[]> {
  return (await context.partitioned?.each.read(read)) ?? [await read(context)]
}
