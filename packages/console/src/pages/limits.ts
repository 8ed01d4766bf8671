import type { ActionPlan, LimitAction, LimitPatch, LimitStatus } from '@litebus/operations'
import { describeLimitChange, describeLimits } from '@litebus/operations/internal'
import { approvalFields, approvalOf, confirmationUrl } from '../actions/approval.ts'
import { resultQuery } from '../actions/result.ts'
import { HttpError, messageOf, statusOf } from '../http/errors.ts'
import {
  actionForm,
  actionLink,
  badge,
  buttons,
  card,
  detail,
  facts,
  hiddenField,
  inputField,
  notice,
  relativeTime,
  urlOf,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted } from '../ui/format.ts'
import { planCard, planLayout } from '../ui/plan.ts'
import type { View, Visit } from '../visit.ts'
import { scopeOf } from './pause.ts'

const labels = {
  concurrency: 'Concurrency per instance',
  globalConcurrency: 'Concurrency in all instances',
  max: 'Starts per period',
  seconds: 'Period in seconds',
  burst: 'Burst',
}

type Field = keyof typeof labels

const fields = Object.keys(labels) as Field[]

/** The limits of a group, and who has overridden them. */
export function limitFacts(
  { limits, configuredLimits, limitChange: change, pendingInstances = 0 }: LimitStatus,
  visit: Visit,
): Record<string, Content> {
  return {
    Limits: limits && [
      describeLimits(limits),
      pendingInstances > 0 &&
        buttons(badge('warning', `Pending on ${counted(pendingInstances, 'instance')}`)),
    ],
    Override: change?.override && [
      describeLimits(change.override),
      detail(tag('bdi', change.actor), ', ', relativeTime(change.at, visit), ': ', change.reason),
    ],
    'In the code': change && configuredLimits && describeLimits(configuredLimits),
  }
}

export function limitLinks(visit: Visit, group: string, { limitChange }: LimitStatus): Content {
  return [
    actionLink(visit, urlOf('limits', { group }), 'Change limits…'),
    limitChange && actionLink(visit, urlOf('reset-limits', { group }), 'Reset limits…'),
  ]
}

/** Asks for new limits, and then shows their plan with the form that confirms it. */
export async function limitsPage(visit: Visit): Promise<View> {
  const { query, operations } = visit
  const status = await operations.limits(groupOf(visit))
  const planned = async (): Promise<Content> => {
    const change = changeOf(visit)
    const seconds = query.get('seconds')?.trim()
    if (change.rateLimit === null && seconds && Number(seconds) !== secondsOf(status))
      throw new HttpError(400, `A period applies only together with “${labels.max}”. Fill in both.`)
    return planCards('Change limits', await operations.preview(change), visit)
  }
  const plan =
    fields.some((name) => query.has(name)) &&
    (await planned().catch((error: unknown) => {
      if (statusOf(error) >= 500) throw error
      return notice('bad', messageOf(error))
    }))
  return {
    heading: 'Change limits',
    section: 'groups',
    content: [
      plan,
      card(scopeOf(groupOf(visit)), facts(limitFacts(status, visit)), limitForm(visit, status)),
    ],
  }
}

/** The period of the override's rate, or else of the rate in the code. */
function secondsOf({ limitChange, configuredLimits }: LimitStatus): number | undefined {
  const rate = limitChange?.override?.rateLimit || configuredLimits?.rateLimit
  return rate && rate.perMs / 1000
}

/** It begins with the override. */
function limitForm(visit: Visit, status: LimitStatus): Content {
  const { limitChange, hasOnlySteps } = status
  const { concurrency, globalConcurrency, rateLimit } = limitChange?.override ?? {}
  const field = (name: Field, value: number | false | undefined, hint?: string): Content =>
    inputField(
      labels[name],
      { name, value: visit.query.get(name) ?? (value === false ? 'none' : value) },
      hint,
    )
  return tag(
    'form.action',
    hiddenField('page', 'limits'),
    hiddenField('group', groupOf(visit)),
    tag('p', 'An empty concurrency, or an empty number of starts, keeps the value in the code.'),
    hasOnlySteps !== true && field('concurrency', concurrency),
    field('globalConcurrency', globalConcurrency, 'A number, or “none” for no limit.'),
    field('max', rateLimit && rateLimit.max, 'In all instances. A number, or “none” for no limit.'),
    field('seconds', secondsOf(status)),
    field(
      'burst',
      rateLimit ? rateLimit.burst : undefined,
      'Starts at once after an idle time. If empty, those of 100 ms.',
    ),
    tag('button.primary', 'Show the plan'),
  )
}

export async function resetLimitsPage(visit: Visit): Promise<View> {
  const plan = await visit.operations.preview({ action: 'resetLimits', group: groupOf(visit) })
  return { heading: 'Reset limits', section: 'groups', content: planCards('Reset limits', plan, visit) }
}

function planCards(label: string, plan: ActionPlan, visit: Visit): Content {
  const subjects = { ...labels, rateLimit: 'Rate' }
  const rows = (plan.limits ? describeLimitChange(plan.limits) : []).map(
    ({ name, before, after }) =>
      [
        subjects[name],
        before === after ? `${before}, unchanged` : ['from ', before, ' to ', tag('strong', after)],
      ] as const,
  )
  return planLayout(
    planCard(`The group “${groupOf(visit)}” would have these limits.`, Object.fromEntries(rows), plan.notes),
    actionForm(confirmationUrl(visit, plan), label, approvalFields('setLimits', visit, plan)),
  )
}

/** Changes or resets limits within the bounds of their plan. */
export async function confirmLimits(
  name: LimitAction['action'],
  visit: Visit,
  form: URLSearchParams,
): Promise<string> {
  const approval = approvalOf(name, visit, form)
  const action = name === 'setLimits' ? changeOf(visit) : { action: name, group: groupOf(visit) }
  return urlOf('groups', resultQuery(name, await visit.operations.act(action, approval)))
}

function groupOf({ query }: Visit): string {
  return query.get('group') ?? ''
}

function changeOf(visit: Visit): Extract<LimitAction, { action: 'setLimits' }> {
  return { action: 'setLimits', group: groupOf(visit), ...patchOf(visit.query) }
}

/** An empty field returns to the value in the code, and a missing one changes nothing. */
function patchOf(form: URLSearchParams): LimitPatch {
  const textOf = (name: Field): string | undefined => form.get(name)?.trim().toLowerCase()
  const required = (name: Field): number => {
    const text = textOf(name) ?? ''
    // In many countries, 1.000 is a thousand.
    const pattern = name === 'seconds' ? /^(?![1-9]\d{0,2}\.\d{3}$)\d+(?:\.\d+)?$/u : /^\d+$/u
    if (pattern.test(text) && Number(text) > 0) return Number(text)
    throw new HttpError(400, `Give a number above 0 for “${labels[name]}”, without thousands separators.`)
  }
  const optional = (name: Field): number | null | undefined => {
    if (!form.has(name)) return undefined
    return textOf(name) === '' ? null : required(name)
  }
  const liftable = (name: Field) => (textOf(name) === 'none' ? false : optional(name))
  const burst = optional('burst')
  const max = burst ? required('max') : liftable('max')
  return {
    concurrency: optional('concurrency'),
    globalConcurrency: liftable('globalConcurrency'),
    rateLimit:
      typeof max === 'number'
        ? { max, perMs: Math.round(required('seconds') * 1000), ...(burst && { burst }) }
        : max,
  }
}
