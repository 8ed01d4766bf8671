import type { MessageDetails, MessageSummary, StepSummary, MessageAction } from '@litebus/operations'
import { mayPerform } from '../actions/links.ts'
import {
  buttons,
  card,
  detail,
  link,
  linkToMessage,
  unavailable,
  urlOf,
  type Tone,
} from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { counted, formatCount, formatElapsed, formatTime } from '../ui/format.ts'
import { stateBadge, unknownHandlerName } from '../ui/messages.ts'
import { formatPayload } from '../ui/payload.ts'
import { scaleOf, timeAxisOf, trackOf, type Bar, type TimeAxis } from '../ui/time-axis.ts'
import { withReadableTimes } from '../ui/words.ts'
import type { Visit } from '../visit.ts'

/** A long workflow shows this many steps at each end, and of those between that have not finished. */
const excerpt = { atEachEnd: 4, unfinished: 20, from: 40 }

/** How many characters of a value are shown beside its step. */
const maxValueLength = 100

const tones: Record<NonNullable<StepSummary['state']>, Tone> = {
  finished: 'good',
  running: 'info',
  waiting: 'info',
  failed: 'bad',
  abandoned: 'warning',
  unreceived: 'warning',
}

/** The part of the message page that draws the steps of a workflow on a time axis, beside their values. */
export async function stepsSection(
  { message, steps, assumesHandlerName, allowedActions }: MessageDetails,
  visit: Visit,
): Promise<Content> {
  if (steps === undefined) return undefined
  const hasValues = visit.access.permissions.includes('payloads') && steps.some(({ hasValue }) => hasValue)
  const [stored] = await Promise.allSettled([hasValues ? visit.operations.stepValues(message.id) : []])
  const values = new Map(
    stored.status === 'fulfilled' ? stored.value.map(({ step, text }) => [step, text]) : [],
  )
  const end = message.endedAt?.getTime() ?? visit.now
  const bars = steps.flatMap((step) => [
    ...barsOf(step, end),
    ...(step.children ?? []).map((child) => barOfChild(child, end)),
  ])
  const axis = timeAxisOf(bars)
  const shown = new Set(visit.query.has('all-steps') ? steps : excerptOf(steps, message))
  const rows = steps.map((step, index) => {
    if (shown.has(step))
      return [
        stepRow(
          step,
          axis,
          end,
          valueLink(message, step, values.get(step.name)),
          linksOf(step, message.id, allowedActions, visit),
        ),
        step.children?.map((child) => childRow(child, axis, end)),
        moreChildren(step, message),
      ]
    if (!shown.has(steps[index - 1] ?? step)) return undefined
    const omitted = steps.slice(index).findIndex((one) => shown.has(one))
    const url = urlOf('message', { axis: message.axis, id: message.id, 'all-steps': '' })
    return tag('li', link(url, `Show ${counted(omitted, 'more step')}`))
  })
  return card(
    'Steps',
    stored.status === 'rejected' && unavailable('The values', stored.reason),
    assumesHandlerName && unknownHandlerName(),
    tag(
      hasValues ? 'ol.steps.with-values' : 'ol.steps',
      steps.some(({ isStartUnknown }) => isStartUnknown !== true) &&
        tag(
          'li',
          detail(`From ${formatTime(new Date(axis.from))}`),
          scaleOf(axis),
          hasValues && tag('small.value', 'Value'),
        ),
      rows,
    ),
    axis.isShortened && detail('Long waits are drawn shorter than they were.'),
  )
}

function excerptOf(steps: readonly StepSummary[], { step }: MessageSummary): readonly StepSummary[] {
  if (steps.length < excerpt.from) return steps
  return [
    ...steps.slice(0, excerpt.atEachEnd),
    ...steps.filter(({ state }) => state !== 'finished').slice(-excerpt.unfinished),
    ...steps.filter(({ name }) => name === step?.name),
    ...steps.slice(-excerpt.atEachEnd),
  ]
}

/** The whole step, and then its attempts. */
function barsOf(
  { kind, state = 'finished', startedAt, endedAt, attempts = [], isStartUnknown }: StepSummary,
  end: number,
): [Bar, ...Bar[]] {
  const isOver = state === 'failed' || state === 'unreceived'
  const last = endedAt ?? (isOver ? (attempts.at(-1)?.endedAt ?? startedAt) : end)
  // Only the end of such a bar is known.
  const from = isStartUnknown ? Number(last) : startedAt.getTime()
  return [
    {
      from,
      to: Math.max(from, Number(last)),
      tone: tones[state],
      label: state,
      isWait: kind !== 'step' || attempts.length > 0,
    },
    ...attempts.map(({ failureCode, ...times }): Bar => ({
      from: times.startedAt.getTime(),
      to: times.endedAt.getTime(),
      tone: failureCode === undefined ? 'good' : 'bad',
      label: failureCode ?? 'attempt',
      isWait: false,
    })),
  ]
}

function barOfChild({ state, createdAt, endedAt, contractName: label }: MessageSummary, end: number): Bar {
  const tone = state === 'succeeded' ? 'good' : state === 'parked' ? 'bad' : 'info'
  return {
    from: createdAt.getTime(),
    to: endedAt?.getTime() ?? end,
    tone,
    label,
    isWait: endedAt === undefined && state !== 'leased',
  }
}

function stepRow(
  step: StepSummary,
  axis: TimeAxis,
  end: number,
  value: Content,
  links: readonly Content[],
): Content {
  const { name, text, state = 'finished', stepId, error, attempts = [], runningSince, isStartUnknown } = step
  const failures = attempts.flatMap(({ failureCode }) => failureCode ?? [])
  const bars = barsOf(step, end)
  return tag(
    'li',
    tag(
      `div.name.${tones[state]}`,
      buttons(tag('strong', name), links),
      tag(
        state === 'failed' ? 'small.bad' : 'small',
        withReadableTimes(text),
        runningSince
          ? ` for ${formatElapsed(Math.max(0, end - runningSince.getTime()))}, since ${formatTime(runningSince)}`
          : !isStartUnknown && ` · ${formatElapsed(bars[0].to - bars[0].from)}`,
      ),
      failures.length > 0 && tag('small', 'Failed attempts: ', failures.join(', ')),
      stepId && tag('small', 'stepId ', tag('code', stepId)),
    ),
    trackOf(axis, bars),
    value,
    earlierErrors(step),
    error && tag('div.notice.bad', error),
  )
}

/** The errors of the attempts, except the last one of an unfinished step, which is its `error`. */
function earlierErrors({ attempts = [], error }: StepSummary): Content {
  const lines = attempts
    .slice(0, error ? -1 : undefined)
    .flatMap((attempt) => (attempt.error ? tag('p', `${formatTime(attempt.endedAt)}: ${attempt.error}`) : []))
  return lines.length > 0 && tag('div.notice.warning', lines)
}

/** The start of a value, which leads to all of it. */
function valueLink(
  { id }: MessageSummary,
  { name: step, error }: StepSummary,
  value: string | undefined,
): Content {
  if (value === undefined) return undefined
  const text =
    error === undefined ? formatPayload(Buffer.from(value)).replaceAll(/\n */gu, ' ') : 'Stored error'
  const start = text.length > maxValueLength ? `${text.slice(0, maxValueLength).toWellFormed()}…` : text
  return element('a.value', { href: urlOf('step-value', { id, step }) }, tag('code', start))
}

function childRow(child: MessageSummary, axis: TimeAxis, end: number): Content {
  const { contractName, failures, step } = child
  const note = failures.at(-1)?.code ?? step?.name
  const bar = barOfChild(child, end)
  return tag(
    'li.child',
    buttons(
      linkToMessage(child, contractName),
      stateBadge(child),
      detail(note && `${note} · `, formatElapsed(Math.max(0, bar.to - bar.from))),
    ),
    trackOf(axis, [bar]),
  )
}

function moreChildren({ children = [], childCount = 0 }: StepSummary, { id }: MessageSummary): Content {
  return (
    childCount > children.length &&
    tag(
      'li.child',
      buttons(
        detail(`${formatCount(children.length)} of ${counted(childCount, 'child job')} are listed.`),
        link(urlOf('search', { q: children[0]?.causationId ?? id, caused: '' }), 'Show all'),
      ),
    )
  )
}

function linksOf(
  { name: step, state, signals = [] }: StepSummary,
  id: string,
  offered: readonly MessageAction[],
  visit: Visit,
): Content[] {
  const mayRerun = offered.includes('rerunFromStep') && mayPerform(visit, 'rerun')
  return [
    mayRerun &&
      (state === 'finished' || state === 'failed') &&
      link(urlOf('rerun', { id, 'from-step': step, again: 'on' }), 'Rerun from here…'),
    // A branch can wait for a signal beside the current step. A dead letter takes one only for its redrive.
    offered.includes('cancel') &&
      mayPerform(visit, 'signal') &&
      signals.map((signal) => link(urlOf('signal', { id, step, signal }), `Send ${signal}…`)),
  ]
}
