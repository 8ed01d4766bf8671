import { actionPermissions, type Action, type ChoiceName } from '@litebus/operations'
import type { Permissions } from '../http/access.ts'

/** These are planned on pages of their own, which begin with a form. */
export const ownPages = ['replay', 'setLimits', 'resetLimits'] as const
type OwnPage = (typeof ownPages)[number]

/** The name of an action with a plan page, which is also that of its route. */
export type ActionName = Exclude<Action['action'], 'signal' | 'send' | OwnPage>

interface Entry {
  readonly label: string
  /** Explains a count of 0. */
  readonly appliesTo?: string
  /** The choices that its URL can make. */
  readonly switches?: readonly ChoiceName[]
  /** Set if it discards work or data. */
  readonly isDestructive?: true
}

export const catalog: Readonly<Record<ActionName, Entry>> = {
  redrive: {
    label: 'Redrive',
    appliesTo: 'dead letters and cancelled messages',
    switches: ['alone', 'moreRedrives'],
  },
  runNow: { label: 'Run now', appliesTo: 'messages that are not due yet. Succeeded messages need a rerun' },
  cancel: {
    label: 'Cancel',
    isDestructive: true,
    appliesTo: 'waiting and running messages',
    switches: ['noCleanup'],
  },
  skip: { label: 'Skip', isDestructive: true, appliesTo: 'dead letters that block an ordering key' },
  purge: { label: 'Purge', isDestructive: true, appliesTo: 'stored messages that are not running' },
  rerun: {
    label: 'Rerun',
    appliesTo: 'succeeded messages. Dead letters need a redrive',
    switches: ['overtaken', 'again'],
  },
  correct: { label: 'Correct payload' },
  moveTimer: { label: 'Move timer' },
  cancelTimer: { label: 'Cancel timer', isDestructive: true },
  endSaga: { label: 'End saga', isDestructive: true },
  runSchedule: { label: 'Run schedule', switches: ['again'] },
  unsubscribe: { label: 'Unsubscribe', isDestructive: true },
}

export const actionNames = Object.keys(catalog) as readonly ActionName[]

/** The form of a correction shows the payload. */
export function permissionsFor(name: ActionName | 'signal'): Permissions {
  if (name === 'rerun' || name === 'signal') return ['act', name]
  return name === 'correct' ? [actionPermissions[name], 'payloads'] : [actionPermissions[name]]
}

/** The name of an audited action. The console lists erasures, but does not offer them. */
export function labelOf(action: Exclude<Action['action'], OwnPage> | 'erase'): string {
  if (action === 'send') return 'Send'
  if (action === 'signal') return 'Signal'
  return action === 'erase' ? 'Erase' : catalog[action].label
}
