import type { Message } from 'rhea'
import type { Fields } from './wire.ts'

type AccessRight = 'Send' | 'Listen' | 'Manage'

/** Rights by the name of a shared access key; a key that is not listed has none. */
export type AccessKeys = Readonly<Record<string, readonly AccessRight[]>>

/** The tokens of one connection. */
export interface Authorization {
  /** Takes a request to `$cbs`; false where its token is none. */
  put(request: Message): boolean
  allows(path: string, right: AccessRight): boolean
}

/** Every entity needs a token of its own before it is attached to; without keys every token has all rights. */
export function createAuthorization(keys: AccessKeys | undefined): Authorization {
  const granted = new Map<string, readonly AccessRight[]>()
  return {
    put(request) {
      const { name } = request.application_properties as Fields
      const rights = rightsOf(request.body as string, keys)
      if (rights === undefined || typeof name !== 'string') return false
      granted.set(pathOf(name), rights)
      return true
    },
    allows(path, right) {
      const wanted = path.replace(/^\/+/, '').toLowerCase()
      return [...granted].some(
        ([of, rights]) => rights.includes(right) && (wanted === of || wanted.startsWith(`${of}/`)),
      )
    },
  }
}

/** The rights of a shared access signature; undefined for an unknown key. */
export function rightsOf(token: string, keys: AccessKeys | undefined): readonly AccessRight[] | undefined {
  const key = /[?& ]skn=([^&]*)/.exec(token)?.[1] ?? ''
  return keys === undefined ? ['Send', 'Listen', 'Manage'] : keys[decodeURIComponent(key)]
}

/** `sb://host/entity/$management` → `entity`. */
function pathOf(audience: string): string {
  const path = audience.replace(/^[a-z]+:\/\/[^/]*\//i, '')
  return decodeURIComponent(path)
    .replace(/\/\$management$/i, '')
    .toLowerCase()
}
