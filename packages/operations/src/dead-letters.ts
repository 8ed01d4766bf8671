import { InvalidOperationError } from '@litebus/core'
import { contractOfScope, defaultGroup, pauseOf } from '@litebus/core/internal'
import { describePause } from '@litebus/processing/internal'
import { createRedrive, storePlace, type Redrive, type RedrivePlan } from '@litebus/redrive'
import { axes } from './arguments.ts'
import { withFamilies } from './families/redrive.ts'
import type { Context } from './options.ts'
import type { Operations } from './operations-type.ts'
import { instanceUsers } from './workers.ts'
import { withSkips } from './skipped-letters.ts'
import { withSelection } from './audit.ts'

/** The users that the redrive guard compares. */
interface Users {
  readonly principal?: string | undefined
  readonly application: readonly string[]
}

/** Creates the redrive of a storage. It looks up the users for the guard before each change. */
export function createDeadLetters(context: Context): Pick<Operations, 'deadLetters' | 'redriveRefusal'> {
  const { storage, places, credentials, audit, logger, clock } = context
  const open = ({ principal, application }: Users): Redrive => {
    const stores = axes.map((axis) =>
      withSkips(
        context,
        axis,
        storePlace({ store: storage[axis], ...(principal === undefined ? {} : { principal }) }),
      ),
    )
    return createRedrive({
      places: [
        ...stores.map((place) => (place.name === 'inbox' ? withFamilies(context, place) : place)),
        ...places,
      ],
      credentials: { application },
      audit,
      logger,
      clock,
    })
  }
  const openToChange = async ({ groups }: RedrivePlan): Promise<Redrive> => {
    const onBroker = groups.filter(({ place }) => places.some(({ name }) => name === place))
    if (onBroker.length > 0 && credentials === undefined)
      throw new InvalidOperationError(
        "expected the application's broker user, found none: set credentials.application. Nothing of this plan was changed",
      )
    const users = await readUsers(context)
    const refusal = onBroker.length < groups.length ? refusalOf(users) : undefined
    if (refusal !== undefined) throw new InvalidOperationError(`${refusal}. Nothing of this plan was changed`)
    return open(users)
  }
  const reading = open({ application: [] })
  return {
    deadLetters: {
      ...reading,
      async plan(request) {
        const plan = await reading.plan(request)
        return { ...plan, notes: [...plan.notes, ...(await pauseNotes(context, plan))] }
      },
      execute: async (plan, options) =>
        (await openToChange(plan)).execute(plan, withSelection(options, plan)),
      purge: async (plan, options) => (await openToChange(plan)).purge(plan, withSelection(options, plan)),
    },
    redriveRefusal: async () => refusalOf(await readUsers(context)),
  }
}

/** Each partition has its own users, and the guard must pass in all. */
async function readUsers(context: Context): Promise<Users> {
  const { store, credentials, partitioned } = context
  if (partitioned !== undefined)
    return (await partitioned.each.read(readUsers)).reduce((a, b) => (refusalOf(a) === undefined ? b : a))
  return {
    principal: (await store.user?.()) ?? context.principal,
    application: credentials?.application ?? (await instanceUsers(context)),
  }
}

async function pauseNotes(
  { control }: Context,
  { groups, request }: RedrivePlan,
): Promise<readonly string[]> {
  const inInbox = groups.filter(({ place }) => place === 'inbox')
  if (request.forPurge === true || inInbox.length === 0) return []
  // A role that was created for an earlier schema may redrive, but cannot read the pauses.
  const pauses = await control.pauses().catch(() => [])
  const applying = new Set(
    inInbox.flatMap(
      ({ handlerGroup = defaultGroup, contract }) =>
        pauseOf(pauses, handlerGroup) ?? pauses.filter(({ group }) => contractOfScope(group) === contract),
    ),
  )
  return [...applying].map((pause) => `inbox: redriven messages will wait, because ${describePause(pause)}`)
}

function refusalOf({ principal, application }: Users): string | undefined {
  if (principal === undefined)
    return 'expected the user of the storage, found none: set principal and credentials'
  if (application.length === 0)
    return "expected the application's database user, found no running instance that reports it: start the service, or set credentials.application (--application)"
  return application.includes(principal)
    ? `expected a database role for operators, found the application's role ${principal}: connect as a separate role with the same permissions`
    : undefined
}
