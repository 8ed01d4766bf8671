import type { Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

/** A command that is written to the audit log. */
interface Audited {
  readonly options: { readonly approver?: string; readonly reason?: string; readonly confirm?: number }
  readonly terminal: Terminal
}

/** Who runs the command, for the audit log. */
export function actorOf({ options, terminal }: Audited): string {
  const actor = options.approver ?? terminal.env['USER']
  if (actor === undefined)
    throw new UsageError('expected --approver, found none: it is written to the audit log')
  return actor
}

/** Who approves a change, and why. `purpose` tells an operator who has given no reason what it is for. */
export function approvalOf(
  command: Audited,
  purpose = 'it is written to the audit log',
): { actor: string; reason: string } {
  const { reason } = command.options
  if (reason === undefined) throw new UsageError(`expected --reason, found none: ${purpose}`)
  return { actor: actorOf(command), reason }
}

/** Requires a count to be typed, unless `--confirm` has given it. */
export async function confirmCount(
  { terminal, options }: Audited,
  count: number,
  purpose = 'confirm',
): Promise<void> {
  const answer = options.confirm ?? (await terminal.ask(`Type ${String(count)} to ${purpose}: `))?.trim()
  const typed = answer === '' ? Number.NaN : Number(answer)
  if (typed === count) return
  throw new UsageError(
    `expected ${String(count)} to be typed, or --confirm ${String(count)}, found ${Number.isNaN(typed) ? 'nothing' : String(typed)}: nothing was changed`,
  )
}
