import { h, type VNode } from 'preact'
import { scoped } from './service-scope.ts'

/** What an element can contain. Strings are always text, never markup. */
export type Content = VNode<never> | string | false | undefined | readonly Content[]

type Attributes = Readonly<Record<string, string | number | boolean | undefined>>

/** Characters that are invisible, break a line or change the text direction. Joiners stay, since some scripts need them. */
const hidden = /([\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}\u00ad\u200b\u2060\ufeff])/u

const maxTextLength = 2000

/** Creates an element from a selector such as `p.note`. Its texts show hidden characters, and are truncated except in `pre`. */
export function element(selector: string, attributes: Attributes, ...children: Content[]): VNode<never> {
  const [name = 'div', ...classes] = selector.split('.')
  const shown = (child: Content): unknown => {
    if (typeof child === 'string') return reveal(child, name === 'pre')
    return Array.isArray(child) ? child.map(shown) : child
  }
  const all = { class: classes.join(' ') || undefined, ...attributes }
  // The text of a field is submitted again, so it is escaped but not altered.
  const content = name === 'textarea' ? children : children.map(shown)
  return name === 'a' || name === 'form'
    ? scoped(name, all, content)
    : (h(name, all, content) as VNode<never>)
}

/** Creates an element without attributes. */
export function tag(selector: string, ...children: Content[]): VNode<never> {
  return element(selector, {}, ...children)
}

/** The text of a tooltip, in which hidden characters are shown as in an element. */
export function tooltip(text: string): string {
  return text
    .slice(0, maxTextLength)
    .split(hidden)
    .map((part, index) => (index % 2 === 0 ? part : codePointOf(part)))
    .join('')
}

function codePointOf(character: string): string {
  return `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
}

function reveal(text: string, isPreformatted: boolean): unknown {
  const bounded =
    isPreformatted || text.length <= maxTextLength ? text : `${text.slice(0, maxTextLength)}… (truncated)`
  return bounded.split(hidden).map((part, index) => {
    if (index % 2 === 0 || (isPreformatted && '\n\t'.includes(part))) return part
    return h('mark', null, codePointOf(part))
  })
}
