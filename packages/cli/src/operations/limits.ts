import type { RateLimit } from '@litebus/core'
import type { LimitAction, LimitPatch, LimitStatus } from '@litebus/operations'
import { describeLimitChange, describeLimits } from '@litebus/operations/internal'
import { json as toJson, table, type Column } from '../terminal.ts'
import { durationOf } from '../times.ts'
import { UsageError } from '../usage-error.ts'
import { inSentences } from '../words.ts'
import { timeOf, type Invocation } from './invocation.ts'
import { untilConfirmed, type ControlOptions } from './workers.ts'
import { actorOf, approvalOf } from '../confirmation.ts'

interface LimitOptions extends ControlOptions {
  readonly concurrency?: string
  readonly globalConcurrency?: string
  readonly rate?: string
  readonly burst?: number
  readonly dryRun?: boolean
}

/** The columns that show the limits of a group, and who has overridden them. */
export const limitColumns: readonly Column<LimitStatus>[] = [
  { title: 'limits', value: ({ limits }) => (limits === undefined ? '-' : describeLimits(limits)) },
  { title: 'override', value: overrideOf },
]

function overrideOf({ limitChange, pendingInstances = 0 }: LimitStatus): string {
  if (limitChange?.override === undefined) return ''
  const { override, actor, at } = limitChange
  return `${describeLimits(override)} by ${actor} at ${timeOf(at)}${pendingInstances > 0 ? `, pending on ${String(pendingInstances)}` : ''}`
}

/** Overrides limits of a group, and returns whether all instances have confirmed it. */
export async function setLimits(invocation: Invocation<LimitOptions>): Promise<boolean> {
  const { argument: group = '', options } = invocation
  return change(invocation, { action: 'setLimits', group, ...patchOf(options) }, () =>
    approvalOf(invocation, 'it tells other operators when they can reset the limits'),
  )
}

/** Returns a group to the limits in its code, and returns whether all instances have confirmed it. */
export async function resetLimits(invocation: Invocation<LimitOptions>): Promise<boolean> {
  const { argument: group = '', options } = invocation
  return change(invocation, { action: 'resetLimits', group }, () => ({
    actor: actorOf(invocation),
    reason: options.reason ?? 'none given',
  }))
}

/** Prints the plan of a change, and makes it unless this is a dry run. */
async function change(
  invocation: Invocation<LimitOptions>,
  action: LimitAction,
  approve: () => { actor: string; reason: string },
): Promise<boolean> {
  const { operations, terminal, json, options } = invocation
  const approval = options.dryRun === true ? undefined : approve()
  const plan = await operations.preview(action)
  const text = (plan.limits ? describeLimitChange(plan.limits) : [])
    .map(
      ({ name, before, after }) =>
        `${name}: ${before === after ? `${before}, unchanged` : `from ${before} to ${after}`}`,
    )
    .join('\n')
  if (approval === undefined) {
    terminal.out(json ? toJson(inSentences(plan)) : text)
    return true
  }
  if (!json) terminal.err(text)
  await operations.act(action, { ...plan.bounds, ...approval })
  return confirm(invocation)
}

function patchOf({ concurrency, globalConcurrency, rate, burst }: LimitOptions): LimitPatch {
  const rateLimit = rate === 'none' ? false : valueOf(rate, rateOf)
  if (burst !== undefined && !rateLimit)
    throw new UsageError('expected a --rate such as 100/1m with --burst, found none')
  if ((concurrency ?? globalConcurrency ?? rate) === undefined)
    throw new UsageError('expected --concurrency, --global-concurrency or --rate, found none')
  return {
    concurrency: valueOf(concurrency, (text) => countOf('--concurrency', text)),
    globalConcurrency:
      globalConcurrency === 'none'
        ? false
        : valueOf(globalConcurrency, (text) => countOf('--global-concurrency', text)),
    rateLimit: rateLimit && { ...rateLimit, ...(burst !== undefined && { burst }) },
  }
}

function valueOf<T>(text: string | undefined, parse: (text: string) => T): T | null | undefined {
  if (text === undefined) return undefined
  return text === 'code' ? null : parse(text)
}

function countOf(option: string, text: string): number {
  if (/^[1-9]\d*$/u.test(text)) return Number(text)
  throw new UsageError(
    `expected ${option} to be a whole number above 0, found ${text}; to stop the handlers, use litebus pause`,
  )
}

function rateOf(text: string): RateLimit {
  const [, max, period = ''] = /^(\d+)\/(.+)$/u.exec(text) ?? []
  const perMs = durationOf(period) ?? durationOf(`1${period}`)
  if (perMs !== undefined) return { max: Number(max), perMs }
  throw new UsageError(`expected --rate to be a count per duration such as 100/1m, found ${text}`)
}

async function confirm(invocation: Invocation<ControlOptions>): Promise<boolean> {
  const { operations, terminal, json, argument: group = '' } = invocation
  const { status, isConfirmed } = await untilConfirmed(
    invocation,
    () => operations.limits(group),
    ({ pendingInstances }) => pendingInstances === 0,
  )
  terminal.out(
    json
      ? toJson({ group, ...status })
      : table([status], [{ title: 'group', value: () => group }, ...limitColumns], terminal),
  )
  if (!isConfirmed) terminal.err('Some instances have not confirmed the change yet.')
  else if (status.limits === undefined)
    terminal.err('No running instance has this group. The change applies when one starts.')
  return isConfirmed
}
