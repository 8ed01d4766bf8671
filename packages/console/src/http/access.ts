import { ArgumentError, isLiteBusError, type Logger } from '@litebus/core'
import type { Access, Permission } from '../types.ts'
import { HttpError } from './errors.ts'

const known: readonly unknown[] = ['view', 'payloads', 'act', 'edit', 'purge'] satisfies Permission[]

const isKnown = (list: unknown): boolean => Array.isArray(list) && list.every((one) => known.includes(one))

/** @throws ArgumentError unless the value names an actor and lists known permissions. */
export function checkAccess(given: Partial<Record<keyof Access, unknown>>): Access {
  const { actor, permissions, permissionsByService = {} } = given
  if (typeof actor !== 'string' || actor.trim() === '') {
    throw new ArgumentError('expected actor to be the name of the user, found no name')
  }
  if (!isKnown(permissions)) {
    throw new ArgumentError(`expected permissions to be a list of ${known.join(', ')}, found something else`)
  }
  // A Map would look empty, and so lift every restriction.
  if (
    Object.prototype.toString.call(permissionsByService) !== '[object Object]' ||
    !Object.values(permissionsByService as object).every(isKnown)
  )
    throw new ArgumentError(
      'expected permissionsByService to be an object with lists of permissions, found something else',
    )
  return given as Access
}

/** What a user may do in one service. */
export function accessTo(
  { actor, permissions, permissionsByService = {} }: Access,
  service: string | undefined,
): Access {
  return {
    actor,
    permissions: Object.entries(permissionsByService).find(([name]) => name === service)?.[1] ?? permissions,
  }
}

/** Calls the application's `authorize`. If that fails, the request is refused. */
export async function authenticate(authorize: () => unknown, logger: Logger): Promise<Access> {
  try {
    const given = await authorize()
    if (given) return checkAccess(given)
  } catch (error) {
    // The message of an application's error may quote a credential.
    const kind = error instanceof Error ? error.name : typeof error
    logger.error('the authorize callback of the console failed', {
      error: isLiteBusError(error) ? error.message : kind,
    })
    throw new HttpError(500, 'Authorization failed. See the log of the application.')
  }
  throw new HttpError(
    403,
    'Access denied. Sign in to the application, or open the full URL that "litebus console" printed.',
  )
}

/** @throws HttpError if the user lacks one of the permissions. */
export function requirePermissions({ permissions }: Access, needed: readonly Permission[]): void {
  const missing = needed.find((one) => !permissions.includes(one))
  if (missing !== undefined) throw new HttpError(403, `You need the "${missing}" permission for this.`)
}
