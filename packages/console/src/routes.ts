import { auditPage } from './pages/audit.ts'
import { blockedKeysPage } from './pages/blocked-keys.ts'
import { causePage, deadLettersPage } from './pages/dead-letters.ts'
import { messagePage, payloadPage } from './pages/message.ts'
import { overviewPage } from './pages/overview.ts'
import { changePause, pausePage } from './pages/pause.ts'
import { schedulesPage } from './pages/schedules.ts'
import { searchPage } from './pages/search.ts'
import { workersPage } from './pages/workers.ts'
import { approveRedrive, planPage } from './redrive/plan.ts'
import { progressPage, stopRedrive } from './redrive/progress.ts'
import type { Permission } from './types.ts'
import type { View, Visit } from './visit.ts'

interface PageRoute {
  readonly permission: Permission
  readonly render: (visit: Visit) => View | Promise<View>
}

/** Makes a change, and returns the URL to show next. */
type Action = (visit: Visit, form: URLSearchParams) => Promise<string>

/** GET routes by the `page` parameter. None of them changes anything. */
export const pages: ReadonlyMap<string, PageRoute> = new Map<string, PageRoute>([
  ['overview', { permission: 'view', render: overviewPage }],
  ['search', { permission: 'view', render: searchPage }],
  ['dead-letters', { permission: 'view', render: deadLettersPage }],
  ['cause', { permission: 'view', render: causePage }],
  ['message', { permission: 'view', render: messagePage }],
  ['payload', { permission: 'payloads', render: payloadPage }],
  ['blocked-keys', { permission: 'view', render: blockedKeysPage }],
  ['workers', { permission: 'view', render: workersPage }],
  ['schedules', { permission: 'view', render: schedulesPage }],
  ['audit', { permission: 'view', render: auditPage }],
  ['progress', { permission: 'view', render: progressPage }],
  ['redrive', { permission: 'act', render: planPage }],
  ['pause', { permission: 'act', render: (visit) => pausePage('pause', visit) }],
  ['resume', { permission: 'act', render: (visit) => pausePage('resume', visit) }],
])

/** POST routes by the `page` parameter. All need the `act` permission. */
export const actions: ReadonlyMap<string, Action> = new Map<string, Action>([
  ['redrive', approveRedrive],
  ['stop', stopRedrive],
  ['pause', (visit, form) => changePause('pause', visit, form)],
  ['resume', (visit, form) => changePause('resume', visit, form)],
])
