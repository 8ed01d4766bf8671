import type { Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

/** Requires a count to be typed, unless `--confirm` has given it. */
export async function confirmCount(
  terminal: Terminal,
  {
    count,
    confirm,
    purpose,
  }: { readonly count: number; readonly confirm: number | undefined; readonly purpose: string },
): Promise<void> {
  const answer = confirm ?? (await terminal.ask(`Type ${String(count)} to ${purpose}: `))?.trim()
  const typed = answer === '' ? Number.NaN : Number(answer)
  if (typed === count) return
  throw new UsageError(
    `expected ${String(count)} to be typed, or --confirm ${String(count)}, found ${Number.isNaN(typed) ? 'nothing' : String(typed)}: nothing was changed`,
  )
}
