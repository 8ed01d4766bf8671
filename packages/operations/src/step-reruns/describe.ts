import type { WorkCount } from '@litebus/core/adapter'
import { isDead, isQueued } from '@litebus/processing/internal'
import { noteOn, noteOnOmitted, noteOnOmittedIds, noteOnSteps, tally } from '../families/notes.ts'
import {
  noteOnRepeatedWrites,
  warnOfRenewedFailures,
  warnOfRepeatedEffects,
} from '../families/uncertain-steps.ts'
import { mergeBy } from '../partitions/merge.ts'
import { describeUnseen } from '../rerun-sends.ts'
import { describeUnselected } from '../selection/select-messages.ts'
import { isRenewed } from './rewind.ts'
import { omissions, type StorePlan } from './select.ts'
import type { PlannedStep, StepRerunRequest } from './types.ts'
import type { ActionPlan } from '../actions/types.ts'

/** Sums up the plans of all stores, and explains those consequences that apply. */
export function describe(
  plans: readonly StorePlan[],
  request: StepRerunRequest,
): Required<Pick<ActionPlan, 'steps' | 'sent' | 'notes'>> {
  const { sends = [] } = request
  const rewinds = plans.flatMap((plan) => plan.rewinds)
  const sources = rewinds.map(({ rewind }) => rewind.source)
  const steps = rewinds.flatMap((one) => one.steps)
  const removed = rewinds.flatMap((one) => one.removed)
  const add = <T extends WorkCount>(a: T, b: T): T => ({ ...a, count: a.count + b.count })
  const sent = mergeBy(
    plans.map((plan) => plan.sent),
    ({ name }) => name,
    add,
  )
  const having = (fate: PlannedStep['fate'], kind?: PlannedStep['kind']) =>
    steps.filter((one) => one.fate === fate && one.kind === (kind ?? one.kind))
  const withId = <T extends { readonly name: string }>(isNew: boolean, some: readonly T[]): T[] =>
    some.filter(({ name }) => isRenewed(request, name) === isNew)
  const omitted = Map.groupBy(
    plans.flatMap((plan) => plan.omitted),
    (name) => name,
  )
  const ofSends = [
    `Workflows: ${tally(sources.map((one) => (isQueued(one) ? 'waiting' : isDead(one) ? 'dead letters' : 'finished')))}. Earlier steps do not run again, and no effect is undone.`,
    `Sent so far, by all steps: ${sent.map(({ name, count }) => `${name} (${String(count)})`).join(', ') || 'nothing that is retained'}.`,
    `Steps that had finished send ${describeLimit(sends)}. A step that has never finished sends as usual.`,
    ...describeUnseen(sends, sent),
  ]
  return {
    steps: mergeBy(
      [steps.map((one) => ({ ...one, count: 1 }))],
      ({ name, kind, fate }) => [name, kind, fate],
      add,
    ),
    sent,
    notes: [
      ...(rewinds.length > 0 ? ofSends : []),
      ...[true, false].flatMap((isNew) => [
        ...noteOnSteps(
          `Steps that run again, with ${isNew ? 'a new' : 'the same'} stepId`,
          withId(isNew, having('repeats', 'step')),
        ),
        ...warnOfRepeatedEffects(withId(isNew, removed), isNew),
      ]),
      ...noteOnSteps(
        'Warning: steps that keep their stepId, although others get a new one',
        withId(true, having('repeats', 'step')).length > 0 ? withId(false, having('repeats', 'step')) : [],
        'A provider returns its first answer, even if a cleanup has undone that since. After a refund, the order would go on unpaid: then renew that step too (--renew).',
      ),
      ...noteOnRepeatedWrites(removed),
      ...warnOfRenewedFailures(withId(true, removed)),
      ...noteOnSteps(
        'Warning: steps that an earlier rerun has deleted, and that get a new stepId too',
        rewinds.flatMap(({ renewedAgain }) => renewedAgain),
        'They have not run since, so they are no longer listed. If such a step had its effect before that rerun, a new stepId would repeat the effect.',
      ),
      ...noteOnSteps(
        'Warning: steps that began after a failure, and may have compensated it',
        rewinds.flatMap(({ compensations }) => compensations),
        'Their effects are not undone. Unless you keep these steps (--keep-step, --alone), they run again if the workflow reaches them.',
      ),
      ...warnOfWithheldCompensations(rewinds, sent, sends),
      ...noteOn(
        'Warning: workflows whose cancellation is undone',
        sources.filter(({ hasCancellation, state }) => hasCancellation === true || state === 'setAside'),
      ),
      ...noteOnSteps('Sleeps that start again', having('repeats', 'sleep')),
      ...[true, false].flatMap((isNew) =>
        noteOnSteps(
          `Waits that start again, and ${isNew ? 'discard' : 'get'} any signal that they had received`,
          withId(isNew, having('repeats', 'signal')),
        ),
      ),
      ...noteOnSteps(
        'Steps that send new child jobs',
        having('repeats', 'children'),
        'The new child jobs run from the start, and none of their sends is withheld.',
      ),
      ...noteOnSteps('Steps that read the outcomes of their former child jobs again', having('rereads')),
      ...noteOnSteps('Later steps that stay as they are', having('stays')),
      ...noteOn(
        'Child jobs that are redriven',
        rewinds.flatMap(({ revived }) => revived),
      ),
      ...noteOn(
        'Child jobs that are cancelled for good',
        rewinds.flatMap(({ cancelled }) => cancelled),
      ),
      ...noteOn(
        'Parents that keep the former outcome',
        plans.flatMap(({ parents }) => parents),
        'After this rerun, rerun each parent from the step that started its child.',
      ),
      ...noteOn(
        'Workflows that run after a newer message of their ordering key',
        rewinds.flatMap(({ isOvertaken, rewind }) => (isOvertaken ? rewind.source : [])),
        'If they overwrite data, the newer data is lost.',
      ),
      ...[...omitted].flatMap(([name, { length }]) => noteOnOmitted(length, omissions[name])),
      ...(['repeated', 'partlyRenewed'] as const).flatMap((name) =>
        noteOnOmittedIds(
          plans.flatMap(({ repeatedIds }) => repeatedIds[name]),
          omissions[name],
        ),
      ),
      ...describeUnselected(plans.flatMap(({ unselected }) => unselected)),
    ],
  }
}

/**
 * A rerun that sends `hold` again may fail again, and then has to send `release` too. The store does not record which step has
 * sent a message, so the warning names each contract that the workflows have sent and the limit leaves out.
 */
function warnOfWithheldCompensations(
  rewinds: StorePlan['rewinds'],
  sent: readonly WorkCount[],
  sends: readonly string[],
): string[] {
  const withheld = sent.map(({ name }) => name).filter((name) => !sends.includes(name))
  const repeated = rewinds.flatMap(({ compensations, rewind }) => {
    const removed = new Set(rewind.removed)
    return compensations.filter(({ name, kind }) => kind === 'step' && removed.has(name))
  })
  return noteOnSteps(
    'Warning: possible compensations whose sends would be withheld if they run again',
    withheld.length === 0 ? [] : repeated,
    `The rerun withholds these contracts, which the workflows have sent before: ${withheld.join(', ')}. If a compensation sends one of them, a second failure would not be undone. In that case, name that contract too (--send).`,
  )
}

function describeLimit(sends: readonly string[]): string {
  return sends.length === 0
    ? 'nothing, unless you name contracts (--send)'
    : `only ${sends.join(', ')}, as new messages`
}
