import { renderToString } from 'preact-render-to-string'
import { messageOf, statusOf } from '../http/errors.ts'
import { refreshMs, type View, type Visit } from '../visit.ts'
import { detail, notice, searchForm, unavailable, urlOf } from './components.ts'
import { element, tag, type Content } from './elements.ts'
import { formatTimeOfDay } from './format.ts'
import { serviceScope } from './service-scope.ts'

interface Frame extends Visit {
  readonly title: string | undefined
  readonly section: string
}

const sections = {
  overview: 'Overview',
  stalls: 'Problems',
  messages: 'Messages',
  'dead-letters': 'Dead letters',
  'blocked-keys': 'Blocked keys',
  groups: 'Groups',
  workers: 'Workers',
  schedules: 'Schedules',
  sagas: 'Sagas',
  replays: 'Replays',
  history: 'History',
  audit: 'Audit',
}

/** The sections that need a storage with `operations.work`. */
const workSections = new Set(['stalls', 'messages', 'groups', 'sagas', 'replays', 'history'])

/** Renders a page with its navigation. */
export function renderDocument(view: View, frame: Frame): string {
  const head = tag(
    'head',
    element('meta', { name: 'viewport', content: 'width=device-width, initial-scale=1' }),
    tag('title', [view.heading, frame.name, frame.title ?? 'LiteBus'].filter(Boolean).join(' · ')),
    element('link', { rel: 'icon', href: '?asset=icon' }),
    element('link', { rel: 'stylesheet', href: '?asset=styles' }),
    element('script', { defer: true, src: '?asset=script' }),
  )
  const body = tag(
    'body',
    element('a.skip.button', { href: '#content' }, 'Skip to content'),
    header(view, frame),
    element('div.notice.warning', { id: 'stale', role: 'status' }),
    element(
      'main',
      { id: 'content', 'data-refresh-ms': view.refreshMs },
      tag(
        'div.heading',
        tag('h1', view.heading),
        detail(`as of ${formatTimeOfDay(new Date(frame.now))} UTC`),
        tag('div.tools', view.tools),
      ),
      view.content,
    ),
  )
  return `<!doctype html>${renderToString(element('html', { lang: 'en' }, head, serviceScope(frame.name, body)))}`
}

function header(view: View, frame: Frame): Content {
  const { title, access, section, work, name } = frame
  const logo = element('img', { src: '?asset=icon', alt: '', width: 26, height: 26 })
  const links = Object.entries(sections)
    .filter(([page]) => work !== undefined || !workSections.has(page))
    .map(([page, label]) =>
      element(
        'a',
        { href: urlOf(page), 'aria-current': page === (view.section ?? section) ? 'page' : undefined },
        label,
      ),
    )
  return tag(
    'header',
    tag(
      'div.bar',
      element('a.brand', { href: urlOf('overview') }, logo, tag('strong', 'LiteBus'), title),
      searchForm('search', 'Message id, ordering key or correlation id', view.search),
      detail(access.actor),
    ),
    name !== undefined && serviceLinks(frame),
    tag(
      'div.bar',
      tag('nav', links),
      tag('label.live', element('input', { type: 'checkbox', id: 'live', checked: true }), 'Auto-refresh'),
    ),
  )
}

function serviceLinks({ services, name, section }: Frame): Content {
  const to = (href: string, label: Content, isCurrent: boolean): Content =>
    element('a.button', { href, 'aria-current': isCurrent ? 'true' : undefined }, label)
  return tag(
    'div.bar',
    tag(
      'div.buttons',
      to(urlOf('services'), 'All services', section === 'services'),
      services.map((one) =>
        to(urlOf('overview', { service: one.name }), one.name, one.name === name && section !== 'services'),
      ),
    ),
  )
}

/** The page for an error. While the storage is unavailable, it keeps trying. */
export function errorView(error: unknown): View {
  const status = statusOf(error)
  if (status === 503)
    return { heading: 'Storage unavailable', refreshMs, content: unavailable('This page', error) }
  return {
    heading: status === 404 ? 'Not found' : 'Request refused',
    content: notice('warning', messageOf(error)),
  }
}
