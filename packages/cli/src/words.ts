import { describeNote, type ActionPlan, type Note, type Words, type ActionResult } from '@litebus/operations'
import { apiWords, choices, dashed } from '@litebus/operations/internal'

/** How the CLI names choices and options in the sentences of the operations API. */
export const cliWords: Words = {
  choices: {
    ...(Object.fromEntries(
      Object.keys(choices).map((name) => [name, `pass --${dashed(name)}`]),
    ) as Words['choices']),
    delayed: 'pass --why delayed',
    stepRetry: 'pass --why step-retry',
    moreRedrives: 'raise --max-redrives',
    toAll: 'pass --all',
  },
  options: {
    fromStep: '--from-step',
    keepSteps: '--keep-step',
    renew: '--renew',
    sends: '--send CONTRACT',
    group: '--handler-group',
    to: '--to',
    newestOnly: '--newest-only',
    contractVersion: '--contract-version',
    signalVersion: '--signal-version',
    contracts: '--contracts',
    bus: '--bus MODULE, the module that exports the bus',
    encryption: '--encryption MODULE',
    application: '--application',
    storage: '--storage MODULE',
  },
  time: apiWords.time,
}

/** A note in the words of the CLI. */
export function said(note: Note): string {
  return describeNote(note, cliWords)
}

/** The line of a dry run about its refusal. */
export function describeRefusal(refusal: Note): string {
  return `It would be refused: ${said(refusal).replace(/\.?$/u, '.')}`
}

/** A plan or a result for `--json`, with its notes and its refusal as sentences. */
export function inSentences({
  notes,
  omitted,
  refusal,
  unfinished = [],
  ...others
}: (ActionPlan | ActionResult) & Pick<ActionPlan, 'refusal'> & Pick<ActionResult, 'unfinished'>): object {
  return {
    ...others,
    notes: [...notes, ...omitted].map(said),
    ...(refusal && { refusal: said(refusal) }),
    ...(unfinished.length > 0 && { unfinished: unfinished.map(said) }),
  }
}
