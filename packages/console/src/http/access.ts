import { ArgumentError, isLiteBusError, type Logger } from '@litebus/core'
import type { Access, DataPermission, Permission } from '../types.ts'
import { HttpError } from './errors.ts'

/** Permissions of all kinds. */
export type Permissions = readonly (Permission | DataPermission | 'rerun' | 'signal' | 'pauseContracts')[]

/** What a user may do in one service. */
export interface ServiceAccess {
  readonly actor: string
  readonly permissions: Permissions
}

const general: Permissions = ['view', 'payloads', 'act']
const onData: Permissions = ['edit', 'purge']

/** @throws ArgumentError unless the value names an actor and lists known permissions. */
export function checkAccess(given: Partial<Record<keyof Access, unknown>>): Access {
  const { actor, permissions, dataPermissions = [], permissionsByService = {} } = given
  if (typeof actor !== 'string' || actor.trim() === '') {
    throw new ArgumentError('expected actor to be the name of the user, found no name')
  }
  checkList('permissions', permissions, general)
  checkList('dataPermissions', dataPermissions, onData)
  // A Map would look empty, and so lift every restriction.
  if (Object.prototype.toString.call(permissionsByService) !== '[object Object]')
    throw new ArgumentError('expected permissionsByService to be a plain object, found something else')
  for (const list of Object.values(permissionsByService as object))
    checkList('each of permissionsByService', list, [...general, ...onData])
  return given as Access
}

function checkList(name: string, list: unknown, known: readonly unknown[]): void {
  if (!Array.isArray(list) || !list.every((one) => known.includes(one)))
    throw new ArgumentError(`expected ${name} to be a list of ${known.join(', ')}, found something else`)
}

export function accessTo(user: Access, service: string | undefined): ServiceAccess {
  const { actor, permissions, dataPermissions = [], permissionsByService = {} } = user
  const own = Object.entries(permissionsByService).find(([name]) => name === service)?.[1]
  const granted: Permissions[number][] = [...(own ?? [...permissions, ...dataPermissions])]
  if (user.mayRerun === true) granted.push('rerun')
  if (user.maySignal === true) granted.push('signal')
  if (user.mayPauseContracts === true) granted.push('pauseContracts')
  return { actor, permissions: granted }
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
export function requirePermissions({ permissions }: ServiceAccess, needed: Permissions): void {
  const missing = needed.find((one) => !permissions.includes(one))
  if (missing !== undefined) throw new HttpError(403, `You need the "${missing}" permission for this.`)
}
