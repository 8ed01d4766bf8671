import { ArgumentError, isLiteBusError, type Logger } from '@litebus/core'
import type { Access, Permission } from '../types.ts'
import { HttpError } from './errors.ts'

const known: readonly unknown[] = ['view', 'payloads', 'act'] satisfies Permission[]

/** @throws ArgumentError unless the value names an actor and lists known permissions. */
export function checkAccess(given: Partial<Record<keyof Access, unknown>>): Access {
  const { actor, permissions } = given
  if (typeof actor !== 'string' || actor.trim() === '') {
    throw new ArgumentError('expected actor to be the name of the user, found no name')
  }
  if (!Array.isArray(permissions) || !permissions.every((one) => known.includes(one))) {
    throw new ArgumentError(`expected permissions to be a list of ${known.join(', ')}, found something else`)
  }
  return given as Access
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

/** @throws HttpError if the user lacks the permission. */
export function requirePermission({ permissions }: Access, permission: Permission): void {
  if (!permissions.includes(permission))
    throw new HttpError(403, `You need the "${permission}" permission for this.`)
}
