/* A slot is a place of a page that the browser fills with a later request, so that the page does not wait for its content. */
import { renderToString } from 'preact-render-to-string'
import type { Slots } from '../visit.ts'
import { element, type Content } from './elements.ts'
import { serviceScope } from './service-scope.ts'

/** An element whose content is replaced by the slot of this name. */
export function slot(selector: string, name: string, ...content: Content[]): Content {
  return element(selector, { 'data-slot': name }, content)
}

/** Makes the browser fill slots from a URL. It asks for payloads only while the switch "Show payloads" is on. */
export function slotSource(href: string, kind: 'counts' | 'payloads'): Content {
  return element('a', { hidden: true, 'data-source': kind, href })
}

/** Renders the answer to such a request. */
export function renderSlots(slots: Slots, service: string | undefined): string {
  const all = [...slots].map(([name, content]) => slot('div', name, content))
  return renderToString(serviceScope(service, element('div', { id: 'slots' }, all)))
}
