/* Keeps the application's own database role from repeating or deleting work, unless `allowApplicationRole` is set. */
import { note, type Note } from '../notes/note.ts'
import type { Context } from '../options.ts'

/** The users that the guard compares. */
export interface Users {
  readonly principal: string | undefined
  readonly application: readonly string[]
  readonly refusal: Note | undefined
}

/** Reads the users. Each partition has its own, and the guard must pass in all. */
export async function readUsers(context: Context): Promise<Users> {
  const { store, credentials, partitioned } = context
  if (context.allowApplicationRole === true)
    return { principal: 'application', application: [], refusal: undefined }
  if (partitioned !== undefined)
    return (await partitioned.each.read(readUsers)).reduce((a, b) => (a.refusal === undefined ? b : a))
  const principal = (await store.user?.()) ?? context.principal
  const application = credentials?.application ?? (await store.instances()).flatMap(({ user }) => user ?? [])
  return { principal, application, refusal: refusalOf(principal, application) }
}

/** Why the guard refuses the role of the storage; undefined if it does not. */
export async function refusalOfRole(context: Context): Promise<Note | undefined> {
  return (await readUsers(context)).refusal
}

function refusalOf(principal: string | undefined, application: readonly string[]): Note | undefined {
  if (principal === undefined) return note('noPrincipal')
  if (application.length === 0) return note('unknownApplication')
  return application.includes(principal) ? note('applicationRole', { principal }) : undefined
}
