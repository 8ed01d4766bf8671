import { quoted } from './command-line.ts'
import type { Terminal } from './terminal.ts'

/** Names the ids that select nothing, which a damaged list would otherwise hide. Returns whether there are none. */
export function tellUnmatched(ids: readonly string[] | undefined, terminal: Terminal): boolean {
  if (ids === undefined || ids.length === 0) return true
  terminal.err(`These ids select nothing that this command applies to: ${ids.map(quoted).join(' ')}`)
  return false
}
