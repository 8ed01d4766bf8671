import type { RedrivePlan } from '@litebus/redrive'
import { maxLimit } from '@litebus/redrive/internal'
import { plain, json as toJson, type Terminal } from '../terminal.ts'
import { groupTable, tellErrors } from './tables.ts'
import type { LetterCommand } from './tool.ts'

/**
 * Returns whether a plan covers all selected dead letters. Prints advice for each place that was not read completely.
 */
export function coversAll(
  { cutOff, uncertain = [], refusedCount, omittedCount = 0, request }: RedrivePlan,
  terminal: Terminal,
): boolean {
  const orRaise = request.limit === maxLimit ? '' : ', or raise --limit'
  for (const place of cutOff)
    terminal.err(
      uncertain.includes(place)
        ? `${plain(place)} may have others behind those that were read: repeat this command until it finds none; --up-to COUNT repeats it up to that total`
        : `${plain(place)} has more dead letters than were read: repeat this command${orRaise}; --up-to COUNT repeats it up to that total`,
    )
  if (omittedCount > 0)
    terminal.err(
      `At least ${String(omittedCount)} dead letters remain, because the total of --up-to is reached`,
    )
  return cutOff.length + refusedCount + omittedCount === 0
}

/** Prints a plan. With `--json`, it is the output only if the command ends there. */
export function tellLetterPlan(plan: RedrivePlan, { terminal, json, options }: LetterCommand): void {
  const { dryRun = false, confirm = 0 } = options
  const { forPurge = false, redriveId: resume } = plan.request
  const none = forPurge ? 'Nothing would be deleted.' : 'Nothing would move.'
  for (const note of plan.notes) terminal.err(plain(note))
  if (!json)
    terminal.out(plan.count === 0 ? none : groupTable(plan.groups, terminal, { withTargets: !forPurge }))
  else if (dryRun || plan.count === 0) terminal.out(toJson(plan))
  tellErrors(plan.groups, terminal)
  tellRefused(plan, terminal)
  const foundNothing = plan.count + plan.refusedCount + (plan.skippedCount ?? 0) + plan.cutOff.length === 0
  if (foundNothing && !json && !forPurge && resume === undefined)
    terminal.err('A redrive moves only dead letters. To run succeeded messages again, use litebus rerun.')
  if (foundNothing && confirm > 0 && !dryRun && resume === undefined) {
    // Not an error, since a script may repeat a command that has finished.
    terminal.err(
      `Warning: expected ${String(confirm)} dead letters as confirmed, found none: check the filter, and repeat an option to give several values`,
    )
  }
}

/** Prints the dead letters that the plan excludes, grouped by reason. */
export function tellRefused({ refused, refusedCount }: RedrivePlan, terminal: Terminal): void {
  for (const [reason, [first, ...others]] of Map.groupBy(refused, (one) => one.reason)) {
    const who = plain(first?.letter.messageId ?? '')
    terminal.err(
      others.length === 0
        ? `${who} stays: ${plain(reason)}`
        : `${who} and ${String(others.length)} others stay: ${plain(reason)}`,
    )
  }
  const untold = refusedCount - refused.length
  if (untold > 0) terminal.err(`${String(untold)} more stay where they are`)
}
