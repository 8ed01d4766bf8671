import type { HostedPart } from './host-options.ts'

/**
 * The stop budget of the next part in milliseconds: its own budget if it has one, otherwise its share of the time
 * left after reserving the other parts' budgets. So a hung part cannot use up the others' time, and time that a quick
 * part saves goes to the rest.
 */
export function stopShareMs(
  part: HostedPart,
  { leftMs, after }: { readonly leftMs: number; readonly after: readonly HostedPart[] },
): number {
  if (part.stopBudgetMs !== undefined) return Math.min(part.stopBudgetMs, leftMs)
  const stopping = after.filter(({ stop }) => stop !== undefined)
  const kept = stopping.reduce((sum, { stopBudgetMs = 0 }) => sum + stopBudgetMs, 0)
  const sharing = 1 + stopping.filter(({ stopBudgetMs }) => stopBudgetMs === undefined).length
  const freeMs = Math.max(0, leftMs - kept)
  return part.stopShare === undefined ? freeMs / sharing : freeMs * part.stopShare
}
