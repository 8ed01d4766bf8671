import { actionNames, permissionsFor } from './actions/catalog.ts'
import { confirmAction, previewPage } from './actions/confirm.ts'
import { confirmCorrection, correctionPage } from './actions/correct.ts'
import { confirmSend, sendPage } from './actions/send.ts'
import { confirmSignal, confirmSignals, signalPage, signalsPage } from './actions/signal.ts'
import { acknowledge, acknowledgePage } from './pages/acknowledge.ts'
import { auditPage } from './pages/audit.ts'
import { blockedKeysPage } from './pages/blocked-keys.ts'
import { deadLettersPage } from './pages/dead-letters.ts'
import { groupsPage } from './pages/groups.ts'
import { historyPage } from './pages/history.ts'
import { confirmLimits, limitsPage, resetLimitsPage } from './pages/limits.ts'
import { messagePage } from './pages/message.ts'
import { messagesPage } from './pages/messages.ts'
import { payloadSlot, payloadStartSlots } from './pages/payload-slots.ts'
import { tabCountSlots } from './pages/state-tabs.ts'
import { outputPage } from './pages/output.ts'
import { overviewPage } from './pages/overview.ts'
import { changePause, pausePage } from './pages/pause.ts'
import { payloadPage } from './pages/payload.ts'
import { sagaPage, sagasPage } from './pages/sagas.ts'
import { schedulesPage } from './pages/schedules.ts'
import { searchPage } from './pages/search.ts'
import { servicesPage } from './pages/services.ts'
import { stallsPage } from './pages/stalls.ts'
import { stepValuePage } from './pages/step-value.ts'
import { workersPage } from './pages/workers.ts'
import { workflowsPage } from './pages/workflows.ts'
import { progressPage, stopRedrive } from './redrive/progress.ts'
import { replaysPage, resumeReplay, resumeReplayPage, stopReplay } from './replay/list.ts'
import { replayPage, startReplay } from './replay/plan.ts'
import type { Permissions } from './http/access.ts'
import { maxPayloadBytes } from './ui/payload.ts'
import type { Redirect, Slots, View, Visit } from './visit.ts'
import { stepChoicePage, stepChoiceRoute } from './actions/step-choice.ts'

interface PageRoute {
  readonly needs: Permissions
  readonly render: (visit: Visit) => View | Promise<View | Redirect>
}

interface SlotRoute {
  readonly needs: Permissions
  readonly render: (visit: Visit) => Promise<Slots>
}

interface ActionRoute {
  readonly needs: Permissions
  readonly maxBodyBytes?: number
  /** Makes a change, and returns the URL to show next. */
  readonly perform: (visit: Visit, form: URLSearchParams) => Promise<string>
}

/** For the forms that have a payload. In a URL-encoded form, one byte of it can take six. */
const maxBodyBytes = 8 * maxPayloadBytes

const previewed = actionNames.filter((name) => name !== 'correct')

/** Whether this console has a route that is in the lists below. */
export function exists(name: string, { allowSend }: Visit): boolean {
  return name !== 'send' || allowSend
}

const signalling = { needs: permissionsFor('signal'), maxBodyBytes }

/** The form of a change and its confirmation share their name and their permissions. */
const routes = Object.entries<Pick<PageRoute, 'needs'> & Partial<PageRoute & ActionRoute>>({
  overview: { needs: ['view'], render: overviewPage },
  services: { needs: ['view'], render: servicesPage },
  stalls: { needs: ['view'], render: stallsPage },
  workflows: { needs: ['view'], render: workflowsPage },
  messages: { needs: ['view'], render: messagesPage },
  groups: { needs: ['view'], render: groupsPage },
  history: { needs: ['view'], render: historyPage },
  search: { needs: ['view'], render: searchPage },
  'dead-letters': { needs: ['view'], render: deadLettersPage },
  message: { needs: ['view'], render: messagePage },
  payload: { needs: ['payloads'], render: payloadPage },
  output: { needs: ['payloads'], render: outputPage },
  'step-value': { needs: ['payloads'], render: stepValuePage },
  signal: { ...signalling, render: signalPage, perform: confirmSignal },
  signals: { ...signalling, render: signalsPage, perform: confirmSignals },
  'blocked-keys': { needs: ['view'], render: blockedKeysPage },
  workers: { needs: ['view'], render: workersPage },
  schedules: { needs: ['view'], render: schedulesPage },
  sagas: { needs: ['view'], render: sagasPage },
  saga: { needs: ['view'], render: sagaPage },
  audit: { needs: ['view'], render: auditPage },
  progress: { needs: ['view'], render: progressPage },
  send: { needs: ['act'], maxBodyBytes, render: sendPage, perform: confirmSend },
  [stepChoiceRoute]: { needs: permissionsFor('rerun'), render: stepChoicePage },
  stop: { needs: ['act'], perform: stopRedrive },
  pause: routeOf('pause', ['act'], pausePage, changePause),
  resume: routeOf('resume', ['act'], pausePage, changePause),
  limits: { needs: ['act'], render: limitsPage, perform: confirmLimits.bind(undefined, 'setLimits') },
  'reset-limits': {
    needs: ['act'],
    render: resetLimitsPage,
    perform: confirmLimits.bind(undefined, 'resetLimits'),
  },
  replays: { needs: ['view'], render: replaysPage },
  'stop-replay': { needs: ['act'], perform: stopReplay },
  replay: { needs: ['act'], render: replayPage, perform: startReplay },
  'resume-replay': { needs: ['act'], render: resumeReplayPage, perform: resumeReplay },
  acknowledge: { needs: ['act'], render: acknowledgePage, perform: acknowledge },
  correct: {
    needs: permissionsFor('correct'),
    maxBodyBytes,
    render: correctionPage,
    perform: confirmCorrection,
  },
  ...Object.fromEntries(
    previewed.map((name) => [name, routeOf(name, permissionsFor(name), previewPage, confirmAction)]),
  ),
})

/** The route of a page and an action that serve several names. */
function routeOf<Name>(
  name: Name,
  needs: Permissions,
  render: (name: Name, visit: Visit) => View | Promise<View>,
  perform: (name: Name, visit: Visit, form: URLSearchParams) => Promise<string>,
): PageRoute & ActionRoute {
  return { needs, render: render.bind(undefined, name), perform: perform.bind(undefined, name) }
}

/** GET routes by the `page` parameter. None of them changes anything. */
export const pages = new Map(routes.filter(([, { render }]) => render)) as ReadonlyMap<string, PageRoute>

/** GET routes by the `slots` parameter. They fill in parts of a page after it has loaded. */
export const slotRoutes: ReadonlyMap<string, SlotRoute> = new Map<string, SlotRoute>([
  ['counts', { needs: ['view'], render: tabCountSlots }],
  ['payload', { needs: ['payloads'], render: payloadSlot }],
  ['payload-starts', { needs: ['payloads'], render: payloadStartSlots }],
])

/** POST routes by the `page` parameter. */
export const actions = new Map(routes.filter(([, { perform }]) => perform)) as ReadonlyMap<
  string,
  ActionRoute
>
