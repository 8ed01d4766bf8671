import { actionNames, permissionsFor } from './actions/catalog.ts'
import { confirmAction, previewPage } from './actions/confirm.ts'
import { confirmCorrection, correctionPage, maxCorrectionBytes } from './actions/correct.ts'
import { confirmSend, sendPage } from './actions/send.ts'
import { confirmSignal, confirmSignals, signalPage, signalsPage } from './actions/signal.ts'
import { acknowledge, acknowledgePage } from './pages/acknowledge.ts'
import { auditPage } from './pages/audit.ts'
import { blockedKeysPage } from './pages/blocked-keys.ts'
import { deadLettersPage } from './pages/dead-letters.ts'
import { groupsPage } from './pages/groups.ts'
import { historyPage } from './pages/history.ts'
import { changeLimits, limitsPage, resetLimits, resetLimitsPage } from './pages/limits.ts'
import { messagePage } from './pages/message.ts'
import { messagesPage } from './pages/messages.ts'
import { payloadSlot, payloadStartSlots } from './pages/payload-slots.ts'
import { tabCountSlots } from './pages/state-tabs.ts'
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

const previewed = actionNames.filter((name) => name !== 'correct')

/** Whether this console has a route that is in the lists below. */
export function exists(name: string, { allowSend }: Visit): boolean {
  return name !== 'send' || allowSend
}

/** GET routes by the `page` parameter. None of them changes anything. */
export const pages: ReadonlyMap<string, PageRoute> = new Map<string, PageRoute>([
  ['overview', { needs: ['view'], render: overviewPage }],
  ['services', { needs: ['view'], render: servicesPage }],
  ['stalls', { needs: ['view'], render: stallsPage }],
  ['workflows', { needs: ['view'], render: workflowsPage }],
  ['messages', { needs: ['view'], render: messagesPage }],
  ['groups', { needs: ['view'], render: groupsPage }],
  ['history', { needs: ['view'], render: historyPage }],
  ['search', { needs: ['view'], render: searchPage }],
  ['dead-letters', { needs: ['view'], render: deadLettersPage }],
  ['message', { needs: ['view'], render: messagePage }],
  ['payload', { needs: ['payloads'], render: payloadPage }],
  ['step-value', { needs: ['payloads'], render: stepValuePage }],
  ['signal', { needs: permissionsFor('signal'), render: signalPage }],
  ['signals', { needs: permissionsFor('signal'), render: signalsPage }],
  ['blocked-keys', { needs: ['view'], render: blockedKeysPage }],
  ['workers', { needs: ['view'], render: workersPage }],
  ['schedules', { needs: ['view'], render: schedulesPage }],
  ['sagas', { needs: ['view'], render: sagasPage }],
  ['saga', { needs: ['view'], render: sagaPage }],
  ['audit', { needs: ['view'], render: auditPage }],
  ['progress', { needs: ['view'], render: progressPage }],
  ['send', { needs: ['act'], render: sendPage }],
  [stepChoiceRoute, { needs: permissionsFor('rerun'), render: stepChoicePage }],
  ['pause', { needs: ['act'], render: (visit) => pausePage('pause', visit) }],
  ['resume', { needs: ['act'], render: (visit) => pausePage('resume', visit) }],
  ['limits', { needs: ['act'], render: limitsPage }],
  ['reset-limits', { needs: ['act'], render: resetLimitsPage }],
  ['replays', { needs: ['view'], render: replaysPage }],
  ['replay', { needs: ['act'], render: replayPage }],
  ['resume-replay', { needs: ['act'], render: resumeReplayPage }],
  ['acknowledge', { needs: ['act'], render: acknowledgePage }],
  ['correct', { needs: permissionsFor('correct'), render: correctionPage }],
  ...previewed.map((name): [string, PageRoute] => [
    name,
    { needs: permissionsFor(name), render: (visit) => previewPage(name, visit) },
  ]),
])

/** GET routes by the `slots` parameter. They fill in parts of a page after it has loaded. */
export const slotRoutes: ReadonlyMap<string, SlotRoute> = new Map<string, SlotRoute>([
  ['counts', { needs: ['view'], render: tabCountSlots }],
  ['payload', { needs: ['payloads'], render: payloadSlot }],
  ['payload-starts', { needs: ['payloads'], render: payloadStartSlots }],
])

/** POST routes by the `page` parameter. */
export const actions: ReadonlyMap<string, ActionRoute> = new Map<string, ActionRoute>([
  ['signal', { needs: permissionsFor('signal'), maxBodyBytes: maxCorrectionBytes, perform: confirmSignal }],
  ['signals', { needs: permissionsFor('signal'), maxBodyBytes: maxCorrectionBytes, perform: confirmSignals }],
  ['send', { needs: ['act'], maxBodyBytes: maxCorrectionBytes, perform: confirmSend }],
  ['stop', { needs: ['act'], perform: stopRedrive }],
  ['pause', { needs: ['act'], perform: (visit, form) => changePause('pause', visit, form) }],
  ['resume', { needs: ['act'], perform: (visit, form) => changePause('resume', visit, form) }],
  ['limits', { needs: ['act'], perform: changeLimits }],
  ['reset-limits', { needs: ['act'], perform: resetLimits }],
  ['stop-replay', { needs: ['act'], perform: stopReplay }],
  ['replay', { needs: ['act'], perform: startReplay }],
  ['resume-replay', { needs: ['act'], perform: resumeReplay }],
  ['acknowledge', { needs: ['act'], perform: acknowledge }],
  [
    'correct',
    { needs: permissionsFor('correct'), maxBodyBytes: maxCorrectionBytes, perform: confirmCorrection },
  ],
  ...previewed.map((name): [string, ActionRoute] => [
    name,
    { needs: permissionsFor(name), perform: (visit, form) => confirmAction(name, visit, form) },
  ]),
])
