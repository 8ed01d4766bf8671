import { inspect } from 'node:util'

/** The alternatives that a note can name. To make a choice, preview the action again with its fields. */
export const choices = {
  again: { again: true },
  overtaken: { overtaken: true },
  noCleanup: { cleanup: false },
  keepIfFailed: { keepIfFailed: true },
  delayed: { why: 'delayed' },
  stepRetry: { activity: 'retry' },
  alone: { alone: true },
  moreRedrives: { maxRedrives: 1_000_000 },
  sendNothing: { sends: [] },
  toAll: { toAll: true },
  asTyped: { asTyped: true },
} as const

/** The name of a choice. */
export type ChoiceName = keyof typeof choices

/** An alternative that would change a plan. */
export interface Choice {
  /** Its name. */
  readonly name: ChoiceName
  /** What to add to the action. */
  readonly fields: object
}

/** How sentences name the options to which they refer. */
const options = {
  fromStep: 'fromStep',
  keepSteps: 'keepSteps',
  renew: 'renew',
  sends: 'sends',
  group: 'group',
  to: 'to',
  newestOnly: 'newestOnly',
  contractVersion: 'version',
  signalVersion: 'version',
  contracts: 'contracts',
  bus: 'bus',
  encryption: 'encryption',
  application: 'credentials.application',
  storage: 'storage',
} as const

/** How a tool names choices, options and times in the sentences of LiteBus. */
export interface Words {
  /** For each choice, an instruction that completes a sentence such as "To include them, …". */
  readonly choices: Readonly<Record<ChoiceName, string>>
  /** The name of each option, which a sentence adds in parentheses. */
  readonly options: Readonly<Partial<Record<keyof typeof options, string>>>
  /** Formats a time. */
  readonly time: (at: Date) => string
}

/** The words of this API. */
export const apiWords: Words = {
  choices: {
    ...(Object.fromEntries(
      Object.entries(choices).map(([name, fields]) => [name, `pass ${inspect(fields).slice(2, -2)}`]),
    ) as Words['choices']),
    moreRedrives: 'raise maxRedrives',
  },
  options,
  time: (at) => at.toISOString().replace(/\.\d+/u, ''),
}

/** The name of an option in parentheses, after a space. Empty if the tool has no name for it. */
export function optionIn(words: Words, name: keyof Words['options']): string {
  return words.options[name] === undefined ? '' : ` (${words.options[name]})`
}
