/* Links and forms get the service of their page when they are rendered, so that none can lead to another by omission. */
import { createContext, h, type ComponentChildren, type VNode } from 'preact'

const current = createContext<string | undefined>(undefined)

/** Adds a service to the URL of a page, unless it names one. */
export function inService(url: string, service: string | undefined): string {
  if (service === undefined || !url.startsWith('?') || new URLSearchParams(url).has('service')) return url
  return `${url}&${new URLSearchParams({ service }).toString()}`
}

/** Makes the links and forms of some content lead to a service. */
export function serviceScope(service: string | undefined, content: ComponentChildren): VNode<never> {
  return h(current.Provider, { value: service }, content) as VNode<never>
}

/** Creates a link or a form for the service of its scope. */
export function scoped(
  name: string,
  attributes: Readonly<Record<string, unknown>>,
  content: unknown[],
): VNode<never> {
  const target = name === 'form' ? 'action' : 'href'
  const url = attributes[target]
  const children = (service: string | undefined): ComponentChildren =>
    typeof url === 'string'
      ? h(name, { ...attributes, [target]: inService(url, service) }, content)
      : h(
          name,
          attributes,
          content,
          service && h('input', { type: 'hidden', name: 'service', value: service }),
        )
  return h(current.Consumer, { children }) as VNode<never>
}
