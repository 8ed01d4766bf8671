import type { WorkCount } from '@litebus/core/adapter'
import { isDead, isQueued } from '@litebus/processing/internal'
import { note, noteOn, noteOnIds, noteOnSteps, tally, type Note, noteOnCodes } from '../notes/note.ts'
import {
  noteOnRepeatedWrites,
  warnOfRenewedFailures,
  warnOfRepeatedEffects,
} from '../families/uncertain-steps.ts'
import { collect, sumBy } from '../partitions/merge.ts'
import { noteOnUnseen } from '../rerun-sends.ts'
import { noteOnUnselected } from '../selection/select-messages.ts'
import { isRenewed } from './rewind.ts'
import type { StorePlan } from './select.ts'
import type { PlannedStep, StepRerunRequest } from './types.ts'
import type { ActionPlan } from '../actions/plan-types.ts'
import { listed } from '../notes/describe.ts'

/** Sums up the plans of all stores, and explains those consequences that apply. */
export function summarize(
  plans: readonly StorePlan[],
  request: StepRerunRequest,
): Required<Pick<ActionPlan, 'steps' | 'sent' | 'notes' | 'omitted'>> {
  const { sends = [] } = request
  const rewinds = collect(plans, 'rewinds')
  const sources = rewinds.map(({ rewind }) => rewind.source)
  const steps = collect(rewinds, 'steps')
  const removed = collect(rewinds, 'removed')
  const sent = sumBy([collect(plans, 'sent')], ['name'], ['count'])
  const having = (fate: PlannedStep['fate'], kind?: PlannedStep['kind']) =>
    steps.filter((one) => one.fate === fate && one.kind === (kind ?? one.kind))
  const withId = <T extends { readonly name: string }>(isNew: boolean, some: readonly T[]): T[] =>
    some.filter(({ name }) => isRenewed(request, name) === isNew)
  const states = tally(
    sources.map((one) => (isQueued(one) ? 'waiting' : isDead(one) ? 'dead letters' : 'finished')),
  )
  const ofSends: Note[] = [
    note('stepRerun', { states: listed(states) }),
    sent.length === 0 ? note('nothingSentSoFar') : { code: 'sentSoFar', contracts: sent },
    sends.length === 0 ? note('stepsSendNothing') : note('stepsSendOnly', { contracts: sends.join(', ') }),
    ...noteOnUnseen(sends, sent),
  ]
  return {
    steps: sumBy([steps.map((one) => ({ ...one, count: 1 }))], ['name', 'kind', 'fate'], ['count']),
    sent,
    notes: [
      ...(rewinds.length > 0 ? ofSends : []),
      ...[true, false].flatMap((isNew) => [
        ...noteOnSteps(
          isNew ? 'stepsWithNewId' : 'stepsWithSameId',
          withId(isNew, having('repeats', 'step')),
        ),
        ...warnOfRepeatedEffects(withId(isNew, removed), isNew),
      ]),
      ...noteOnSteps(
        'stepsNotRenewed',
        withId(true, having('repeats', 'step')).length > 0 ? withId(false, having('repeats', 'step')) : [],
      ),
      ...noteOnRepeatedWrites(removed),
      ...warnOfRenewedFailures(withId(true, removed)),
      ...noteOnSteps('deletedStepsRenewed', collect(rewinds, 'renewedAgain')),
      ...noteOnSteps('compensations', collect(rewinds, 'compensations')),
      ...warnOfWithheldCompensations(rewinds, sent, sends),
      ...noteOn(
        'cancellationUndone',
        sources.filter(({ hasCancellation, state }) => hasCancellation === true || state === 'setAside'),
      ),
      ...noteOnSteps('sleepsRepeated', having('repeats', 'sleep')),
      ...noteOnSteps('signalsDiscarded', withId(true, having('repeats', 'signal'))),
      ...noteOnSteps('signalsKept', withId(false, having('repeats', 'signal'))),
      ...noteOnSteps('newChildren', having('repeats', 'children')),
      ...noteOnSteps('childrenReread', having('rereads')),
      ...noteOnSteps('stepsStay', having('stays')),
      ...noteOn('childrenRedriven', collect(rewinds, 'revived')),
      ...noteOn('childrenEnded', collect(rewinds, 'cancelled')),
      ...noteOn('parentsKeepOutcome', collect(plans, 'parents')),
      ...noteOn(
        'workflowsAfterNewer',
        rewinds.flatMap(({ isOvertaken, rewind }) => (isOvertaken ? rewind.source : [])),
      ),
    ],
    omitted: [
      ...noteOnCodes(collect(plans, 'omitted')),
      ...(['repeated', 'partlyRenewed'] as const).flatMap((code) =>
        noteOnIds(code, collect(collect(plans, 'repeatedIds'), code)),
      ),
      ...noteOnUnselected(collect(plans, 'unselected')),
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
): Note[] {
  const withheld = sent.map(({ name }) => name).filter((name) => !sends.includes(name))
  const repeated = rewinds.flatMap(({ compensations, rewind }) => {
    const removed = new Set(rewind.removed)
    return compensations.filter(({ name, kind }) => kind === 'step' && removed.has(name))
  })
  return noteOnSteps('compensationsWithheld', withheld.length === 0 ? [] : repeated, {
    contracts: withheld.join(', '),
  })
}
