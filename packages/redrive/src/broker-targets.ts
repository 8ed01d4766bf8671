import type { Transport } from '@litebus/core'
import type { OpenPlace } from './place.ts'

/** The given target, or else the origin of a dead letter. */
export const targetOf: OpenPlace['targetOf'] = ({ origin }, target = origin) =>
  target === '' ? undefined : target

/** Creates the check whether a target is another name for `source`. */
export function isItselfFor(transport: Transport, source: string): OpenPlace['isItself'] {
  const readerOf = (name: string): string => transport.readerOf?.(name) ?? name
  return (target) => isSameQueue(target, source) || readerOf(target) === readerOf(source)
}

/**
 * SQS accepts a queue name, or a URL whose host may vary and whose path is account and name. A bare name has no
 * account, so it matches the queue of that name in any account.
 */
function isSameQueue(one: string, other: string): boolean {
  const [first, second] = [pathOf(one), pathOf(other)]
  const shared = Math.min(first.length, second.length)
  return first.slice(-shared).join('/') === second.slice(-shared).join('/')
}

function pathOf(name: string): readonly string[] {
  if (!/^https?:\/\//iu.test(name) || !URL.canParse(name)) return [name]
  // Decodes only ASCII escapes: queue names are ASCII, and other escapes could throw.
  const path = new URL(name).pathname.replaceAll(/%[0-7][\da-f]/giu, (code) => decodeURIComponent(code))
  const parts = path.split('/').filter((part) => part !== '')
  return parts.length === 0 ? [name] : parts
}
