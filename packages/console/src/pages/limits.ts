import type { LimitOverride, LimitPatch, LimitRequest, LimitStatus } from '@litebus/operations'
import { describeLimits } from '@litebus/operations/internal'
import { HttpError } from '../http/errors.ts'
import { signatureOf } from '../http/form.ts'
import {
  actionForm,
  actionLink,
  badge,
  buttons,
  card,
  detail,
  facts,
  inputField,
  reasonField,
  relativeTime,
  urlOf,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted } from '../ui/format.ts'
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

export function limitsPage(visit: Visit): Promise<View> {
  return formPage(visit, 'Change limits', (group, { concurrency, globalConcurrency, rateLimit }) => {
    const rate = rateLimit === false ? undefined : rateLimit
    return [
      tag(
        'p',
        'All instances apply these limits within a few seconds, and keep them after a restart. Running handlers finish. An empty field keeps the value in the code.',
      ),
      actionForm(
        urlOf('limits', { group }),
        'Change limits',
        field('concurrency', concurrency),
        field('globalConcurrency', globalConcurrency, 'A number, or “none” for no limit.'),
        field('max', rateLimit && rateLimit.max, 'In all instances. A number, or “none” for no limit.'),
        field('seconds', secondsOf(rateLimit)),
        field('burst', rate?.burst, 'Starts at once after an idle time. If empty, those of 100 ms.'),
        reasonField(visit),
      ),
    ]
  })
}

/** The period with which the form begins. */
function secondsOf(rate: LimitOverride['rateLimit']): number {
  return rate ? rate.perMs / 1000 : 1
}

export function resetLimitsPage(visit: Visit): Promise<View> {
  return formPage(visit, 'Reset limits', (group) => [
    tag('p', 'All instances return to the limits in their code within a few seconds.'),
    actionForm(urlOf('reset-limits', { group }), 'Reset limits', reasonField(visit)),
  ])
}

async function formPage(
  visit: Visit,
  heading: string,
  form: (group: string, override: LimitOverride) => Content,
): Promise<View> {
  const group = visit.query.get('group') ?? ''
  const status = await visit.operations.limits(group)
  return {
    heading,
    section: 'groups',
    content: card(
      scopeOf(group),
      facts(limitFacts(status, visit)),
      form(group, status.limitChange?.override ?? {}),
    ),
  }
}

function field(name: Field, value: number | false | undefined, hint?: string): Content {
  return inputField(labels[name], { name, value: value === false ? 'none' : value }, hint)
}

export async function changeLimits(visit: Visit, form: URLSearchParams): Promise<string> {
  const request = requestOf(visit, form)
  const patch = patchOf(form)
  const { rateLimit } = (await visit.operations.limits(request.group)).limitChange?.override ?? {}
  const seconds = form.get('seconds')?.trim()
  if (patch.rateLimit === null && seconds && Number(seconds) !== secondsOf(rateLimit))
    throw new HttpError(
      400,
      `A period applies only together with “${labels.max}”. Fill in both. Nothing was changed.`,
    )
  await visit.operations.setLimits({ ...request, ...patch })
  return urlOf('groups')
}

export async function resetLimits(visit: Visit, form: URLSearchParams): Promise<string> {
  await visit.operations.resetLimits(requestOf(visit, form))
  return urlOf('groups')
}

function requestOf(visit: Visit, form: URLSearchParams): LimitRequest {
  return { group: visit.query.get('group') ?? '', ...signatureOf(visit, form) }
}

/** An empty field returns to the value in the code, and a missing one changes nothing. */
function patchOf(form: URLSearchParams): LimitPatch {
  const textOf = (name: Field): string | undefined => form.get(name)?.trim().toLowerCase()
  const required = (name: Field): number => {
    const text = textOf(name) ?? ''
    // In many countries, 1.000 is a thousand.
    const pattern = name === 'seconds' ? /^(?![1-9]\d{0,2}\.\d{3}$)\d+(?:\.\d+)?$/u : /^\d+$/u
    if (pattern.test(text) && Number(text) > 0) return Number(text)
    throw new HttpError(
      400,
      `Give a number above 0 for “${labels[name]}”, without thousands separators. Nothing was changed.`,
    )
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
