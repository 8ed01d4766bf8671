import { actionPermissions, type Action } from '@litebus/operations'
import type { Permissions } from '../http/access.ts'

/** The name of an action, which is also that of its route. */
export type ActionName = Exclude<Action['action'], 'signal' | 'send'>

interface Wording {
  readonly label: string
  /** What it counts. */
  readonly noun: string
  /** What happens to those, as a participle. */
  readonly effect: string
  /** Explains a count of 0. */
  readonly appliesTo?: string
  /** Set if it discards work or data. */
  readonly isDestructive?: true
}

export const catalog: Readonly<Record<ActionName, Wording>> = {
  runNow: {
    label: 'Run now',
    noun: 'message',
    effect: 'made due',
    appliesTo: 'messages that are not due yet. Succeeded messages need a rerun',
  },
  cancel: {
    label: 'Cancel',
    noun: 'message',
    effect: 'cancelled',
    isDestructive: true,
    appliesTo: 'waiting and running messages',
  },
  skip: {
    label: 'Skip',
    noun: 'dead letter',
    effect: 'skipped',
    isDestructive: true,
    appliesTo: 'dead letters that block an ordering key',
  },
  purge: {
    label: 'Purge',
    noun: 'message',
    effect: 'deleted',
    isDestructive: true,
    appliesTo: 'stored messages that are not running',
  },
  rerun: {
    label: 'Rerun',
    noun: 'message',
    effect: 'queued again',
    appliesTo: 'succeeded messages. Dead letters need a redrive',
  },
  correct: { label: 'Correct payload', noun: 'message', effect: 'corrected' },
  moveTimer: { label: 'Move timer', noun: 'timer', effect: 'moved' },
  cancelTimer: { label: 'Cancel timer', noun: 'timer', effect: 'deleted', isDestructive: true },
  endSaga: { label: 'End saga', noun: 'instance', effect: 'ended', isDestructive: true },
  runSchedule: { label: 'Run schedule', noun: 'extra run', effect: 'requested' },
  unsubscribe: {
    label: 'Unsubscribe',
    noun: 'message',
    effect: 'set aside, and the subscription removed',
    isDestructive: true,
  },
}

export const actionNames = Object.keys(catalog) as readonly ActionName[]

/** The form of a correction shows the payload. */
export function permissionsFor(name: ActionName): Permissions {
  if (name === 'rerun') return ['act', name]
  return name === 'correct' ? [actionPermissions[name], 'payloads'] : [actionPermissions[name]]
}

/** The name of an audited action. The console lists erasures, but does not offer them. */
export function labelOf(action: keyof typeof catalog | 'erase' | 'signal' | 'send'): string {
  if (action === 'send') return 'Send'
  if (action === 'signal') return 'Signal'
  return action === 'erase' ? 'Erase' : catalog[action].label
}
